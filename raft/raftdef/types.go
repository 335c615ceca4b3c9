package raftdef

import (
	"strconv"

	"raftsim/raft/quorum"
)

// NodeID identifies a node. IDs start at 1.
type NodeID uint64

// None is the zero NodeID: no vote cast, or no leader known.
const None NodeID = 0

// String returns the name that scenario files and log lines use: "n1" for 1.
func (id NodeID) String() string {
	if id == None {
		return "none"
	}
	return "n" + strconv.FormatUint(uint64(id), 10)
}

// Term is a logical clock that numbers elections (Raft paper §5.1). Terms start
// at 1; 0 is the term of a node that has never heard of an election.
type Term uint64

// Index is a log position. The first entry has index 1.
type Index = quorum.Index

// Role is a node's role in its current term (Raft paper §5.1, Figure 4).
type Role uint8

// The roles of the paper.
const (
	Follower Role = iota
	// PreCandidate is collecting pre-votes and has not incremented its term (Raft dissertation §9.6).
	PreCandidate
	Candidate
	Leader
)

// String returns the role in lower case.
func (r Role) String() string {
	switch r {
	case Follower:
		return "follower"
	case PreCandidate:
		return "pre-candidate"
	case Candidate:
		return "candidate"
	case Leader:
		return "leader"
	}
	return "role(" + strconv.Itoa(int(r)) + ")"
}

// EntryKind is the type of a log entry.
type EntryKind uint8

// Kinds of entry.
const (
	// EntryNoop is the empty entry that a new leader appends in order to commit entries of earlier terms (Raft paper
	// §8).
	EntryNoop EntryKind = iota
	// EntryCommand carries a command for the state machine.
	EntryCommand
	// EntryConfiguration carries an encoded [Configuration], which takes effect when appended (Raft dissertation §4.1).
	EntryConfiguration
)

// Entry is an entry of the replicated log. The log, messages and the state machine share Data, so it must not be
// modified once proposed.
type Entry struct {
	Index Index
	Term  Term
	Kind  EntryKind
	Data  []byte
}

// Size returns the entry's size for flow control: its data plus a fixed overhead.
func (e *Entry) Size() int { return entryOverhead + len(e.Data) }

const entryOverhead = 24

// HardState is the state, besides the log, that a node must persist before replying to RPCs (Raft paper Figure 2).
type HardState struct {
	// Term is the latest term the node has seen.
	Term Term
	// Vote is the candidate this node voted for in Term, or None.
	Vote NodeID
}

// Birth is the bootstrap record, the first record that a node persists.
type Birth struct {
	// Cluster is an arbitrary cluster ID, used to reject messages from other clusters.
	Cluster uint64
	// Incarnation is this node's incarnation.
	Incarnation Incarnation
	// Configuration is the cluster's initial configuration. It is empty for a node that joins later.
	Configuration Configuration
}

// Snapshot is the state machine's state after applying the entry at Index. It replaces the log up to that entry (Raft
// paper §7) and is immutable.
type Snapshot struct {
	// Index and Term identify the last entry that the snapshot covers.
	Index Index
	Term  Term
	// Configuration is the membership at Index.
	Configuration Configuration
	// Data is the serialized state machine.
	Data []byte
}

// Ticket is the sequence number of a write request. 0 means no request.
type Ticket uint64
