package narrative

import (
	"cmp"
	"time"

	"raftsim/raft/raftdef"
)

// Onset says where a stall began.
type Onset struct {
	// Node is the stuck node: the follower that lags, or else the leader. It is [raftdef.None] if no leader is known.
	Node raftdef.NodeID
	// Leader is the leader at the end of the stall, or [raftdef.None].
	Leader raftdef.NodeID
	// Event is the ID of the last progress, and At its time.
	Event uint64
	At    time.Duration
	// Settled is the ID of an event by which the stall is established, and SettledAt its time. A repetition that
	// inspects or changes the stuck cluster need not run further.
	Settled   uint64
	SettledAt time.Duration
}

// OnsetOf returns the onset of the stall that a diagnosis is about, or nil for any other failure.
func OnsetOf(d *Diagnosis) *Onset { return d.onset }

func findOnset(q query, v *Violation) *Onset {
	first, last := &q.Events[v.since], &q.Events[v.at]
	return &Onset{
		Node: cmp.Or(v.behind, v.leader), Leader: v.leader,
		Event: first.ID, At: first.At, Settled: last.ID, SettledAt: last.At,
	}
}
