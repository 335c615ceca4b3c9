// Package capability describes what a subject can do, and derives which checks, actions, events and expectations apply
// to it. Other packages ask a [Set] instead of testing the kind of subject.
//
// A verdict has three sources of evidence: node state, messages between nodes, and a key-value client. A subject
// declares the most that it can offer of each. A run may find less, because a program need not send state reports.
package capability

import (
	"slices"

	"raftsim/internal/model/template"
)

// Capability is a set of flags.
type Capability uint32

// Evidence from node state.
const (
	// Roles: nodes report when they lead.
	Roles Capability = 1 << iota
	// Candidates: nodes report when they campaign.
	Candidates
	// Terms: nodes report their terms.
	Terms
	// Indexes: nodes report their vote, commit index and applied index.
	Indexes
	// Logs: nodes report their log entries and their configuration.
	Logs
	// Durability: nodes report which part of their state is on disk, and the disk's incarnation.
	Durability
	// Store: nodes report a hash of their state machine.
	Store
	// StateMachine: raftsim itself applies the committed entries.
	StateMachine
	// Internals: the nodes are the built-in Raft, whose limits and policies raftsim knows.
	Internals

	// Evidence from messages.

	// RPCs: each message names its Raft RPC, and is sent in the event that built it.
	RPCs
	// Sizes: messages have their real size.
	Sizes
	// WireElections: votes and heartbeats are decoded from the wire, which shows roles, terms and votes.
	WireElections
	// WireLogs: the positions and entries of appends are decoded.
	WireLogs
	// WireCommits: the leader's commit index is decoded.
	WireCommits
	// WireSnapshots: snapshot transfers are decoded.
	WireSnapshots

	// Evidence from a key-value client.

	// Writes: clients can put.
	Writes
	// Reads: clients can get. Without LeaderReads, any read may be stale.
	Reads
	// LeaderReads: a read is linearizable if the leader answers it.
	LeaderReads
	// FollowerReads: a read is linearizable whichever node answers it.
	FollowerReads
	// CAS: clients can compare and swap.
	CAS
	// Sessions: the store deduplicates requests, so clients may retry writes. It also has append and delete.
	Sessions

	// Traits describe how nodes run. They decide how scenarios are fitted and how many run by default.

	// Streams: nodes talk over TCP, whose retransmission timers need longer election timeouts.
	Streams
	// Founders: a cluster forms only from three or more nodes that are all up, and raftsim does not choose its replicas.
	Founders
	// Costly: a run takes seconds of CPU time, and a boot is a large part of it.
	Costly
	// Sandboxed: raftsim's kernel makes the nodes deterministic, so two runs that differ are not the subject's bug.
	Sandboxed
	// Operated: raftsim can stop the nodes, run commands on them, and see their log lines and files; see [Set].Operator.
	Operated
	// Digests: a command reports a hash of a node's data on request.
	Digests
)

// Groups of capabilities.
const (
	// NodeState is all state that a Raft other than the built-in one can report.
	NodeState = Roles | Candidates | Terms | Indexes | Logs | Durability | Store
	// Wire is all that can be decoded from the wire.
	Wire = WireElections | WireLogs | WireCommits | WireSnapshots
	// FreshReads is a client whose reads are linearizable at every node.
	FreshReads = Reads | LeaderReads | FollowerReads
	// KeyValue is the complete key-value client.
	KeyValue = Writes | FreshReads | CAS | Sessions
	// Native are the traits of a server that runs as a native process.
	Native = Streams | Founders | Costly | Sandboxed
)

// Set describes a subject. Its slices and maps are shared between runs, and are not modified.
type Set struct {
	Have Capability
	// WireChecks has an entry for each invariant that messages alone can verify. The Gap is zero if the fields that the
	// check needs are understood, and otherwise names the missing field.
	WireChecks map[string]Gap
	// Hints explain missing capabilities in the subject's own terms. The first match wins over the general wording.
	Hints []Hint
	// Waived lists the checks, or parts such as "promises/pre-vote", that the subject does not guarantee.
	Waived []string
	// MaxVoters, unless it is 0, limits how many members vote. The subject chooses which.
	MaxVoters int
	// Commands is the workload of executables that runs beside the clients, or nil.
	Commands *template.Plan
	// Operator is set if the subject has the capability Operated.
	Operator *Operator
	// Activities are the parts of the workload that the subject brings for its own API, if it has one.
	Activities []Activity
	// Cluster holds the size, names and pace that the subject fixes.
	Cluster Cluster
	// Features reports the optional features of the Raft. The subject fills it in.
	Features interface{ Has(feature string) bool }
}

// Hint explains why a subject lacks the capabilities in For. An empty Reason or Remedy keeps the general wording.
type Hint struct {
	For Capability
	Gap
}

// Has reports whether the subject has all of the capabilities.
func (s Set) Has(c Capability) bool { return s.Have&c == c }

// HasAny reports whether the subject has at least one of the capabilities.
func (s Set) HasAny(c Capability) bool { return s.Have&c != 0 }

// Without returns the set less some capabilities.
func (s Set) Without(c Capability) Set {
	s.Have &^= c
	return s
}

// Waives reports whether the subject does not guarantee a check.
func (s Set) Waives(check string) bool { return slices.Contains(s.Waived, check) }
