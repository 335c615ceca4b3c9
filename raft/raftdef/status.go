package raftdef

import (
	"errors"
	"math"
	"time"
)

// Status summarizes a core's state.
type Status struct {
	ID     NodeID
	Role   Role
	Term   Term
	Vote   NodeID
	Leader NodeID // the known leader of Term, or None

	// Base and BaseTerm identify the last compacted entry, or are 0.
	Base      Index
	BaseTerm  Term
	LastIndex Index
	LastTerm  Term
	Commit    Index
	Applied   Index

	// ConfigurationIndex is the index of the entry or snapshot that holds [raftsim/raft.Core.Configuration], or 0 for the bootstrap
	// configuration.
	ConfigurationIndex Index

	// DurableIndex is the last persisted log index, and DurableHard the persisted hard state.
	DurableIndex Index
	DurableHard  HardState
}

// Timeouts are the intervals of a node (Raft paper §5.2, §5.6). A working cluster has
// message delay << Heartbeat < ElectionMin <= ElectionMax, but any positive values are safe.
type Timeouts struct {
	// ElectionMin and ElectionMax are the inclusive bounds of the randomized election timeout.
	ElectionMin, ElectionMax time.Duration
	// Heartbeat is the interval between a leader's heartbeats.
	Heartbeat time.Duration
}

// Never is the deadline of a timer that is not set.
const Never time.Duration = math.MaxInt64

// ErrNotLeader is returned for a request that only the leader can handle.
var ErrNotLeader = errors.New("raft: not the leader")

// ErrTransferring is returned for proposals during a leadership transfer.
var ErrTransferring = errors.New("raft: a leadership transfer is in progress; retry")
