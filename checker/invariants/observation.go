package invariants

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// Moment is an event number and its virtual time.
type Moment struct {
	// Event is the id of the event just handled.
	Event uint64
	// At is virtual time since the run began.
	At time.Duration
}

// Observation is a node's state after an event. The checker does not retain any data that it references.
type Observation struct {
	Node raftdef.NodeID
	// Boot counts the node's boots, starting at 1, so that restarts can be detected.
	Boot uint32
	// Incarnation is the node's incarnation, or 0 if it is not reported.
	Incarnation raftdef.Incarnation
	Role        raftdef.Role
	Term        raftdef.Term
	// Vote is the candidate the node voted for in Term, or raftdef.None.
	Vote raftdef.NodeID

	// Base and BaseTerm identify the last compacted entry, or are 0. A durable snapshot covers it.
	Base     raftdef.Index
	BaseTerm raftdef.Term
	// LastIndex is the index of the last entry of the node's log, Base when there is none.
	LastIndex raftdef.Index
	// Changed is the lowest index written or truncated since the previous observation, or 0. Compaction does not count.
	// After a boot, or after a snapshot replaced the log, it is Base+1.
	Changed raftdef.Index
	// Suffix holds the entries from Changed to LastIndex; it is empty when Changed is 0 or beyond LastIndex.
	Suffix []raftdef.Entry

	// DurableIndex is the last index up to which the current log is durable. It may be below Base, since the snapshot
	// covers those entries.
	DurableIndex raftdef.Index
	// DurableTerm and DurableVote are the hard state on its disk.
	DurableTerm raftdef.Term
	DurableVote raftdef.NodeID

	// Commit and Applied are the node's commit index and applied index.
	Commit  raftdef.Index
	Applied raftdef.Index

	// Configuration is the latest configuration in the log, committed or not, or the bootstrap configuration. It is
	// empty for a node waiting to join, nil if not reported, and must not be modified later. ConfigurationIndex is the
	// index of its entry or snapshot, or 0 for the bootstrap configuration.
	Configuration      *raftdef.Configuration
	ConfigurationIndex raftdef.Index
	// InForceWhenApplied declares that membership changes take effect when applied rather than when appended, as in
	// go.etcd.io/raft. Configuration is then the latest applied one, and the checker does not decode configuration
	// entries.
	InForceWhenApplied bool
	// ConfigurationOf is for a Raft that encodes configurations in its own way. It returns the configuration of such an
	// entry in Suffix, or nil if the entry changes nothing. Without it, [raftdef.DecodeConfiguration] must accept them.
	ConfigurationOf func(raftdef.Index) *raftdef.Configuration
	// ReadsUntold declares that messages do not identify the reads they confirm. Reads are then checked only through
	// the client history.
	ReadsUntold bool
	// FollowsVote reports that the node is a follower whose leader is Vote. If that leader has won the term, it may have
	// become the vote without a request.
	FollowsVote bool
}

// PromiseKind distinguishes votes from log acknowledgements.
type PromiseKind uint8

// Replies that require a durable write first (Raft paper Figure 2).
const (
	// VotePromise: a vote for To in Term.
	VotePromise PromiseKind = iota + 1
	// EntryPromise: an acknowledgement to To, the leader of Term, that the log or a snapshot matches up to Index.
	EntryPromise
)

// Promise is a vote or acknowledgement whose state must be durable before it is sent.
type Promise struct {
	Kind PromiseKind
	Node raftdef.NodeID
	To   raftdef.NodeID
	Term raftdef.Term
	// Incarnation is the sender's incarnation, or 0 if it is not reported.
	Incarnation raftdef.Incarnation
	// Index is the acknowledged index of an EntryPromise.
	Index raftdef.Index
}

// Violation is a property that did not hold.
type Violation struct {
	// Property is the property's name, as scenario files write it: "election-safety".
	Property string
	// Code names the way in which the property failed, such as "two-leaders". It is stable across releases. Fields
	// holds the nodes, terms and indexes that Detail is rendered from.
	Code   string
	Fields failure.Fields
	// Detail is a one-line description, such as "n2 and n4 both lead term 7".
	Detail string
	// Nodes lists the nodes involved.
	Nodes []raftdef.NodeID
	Moment
}

// Error puts property and detail in one line.
func (v *Violation) Error() string { return v.Property + ": " + v.Detail }
