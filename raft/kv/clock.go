package kv

import (
	"time"

	"raftsim/raft/raftdef"
)

// Clock timestamps a leader's proposals (Raft dissertation §6.3). It starts at the log's latest timestamp and advances
// by locally elapsed time, so nodes need not have synchronized clocks, and a backward jump does not stall it. Time
// without a leader is not counted, so sessions expire late rather than early.
type Clock struct {
	term raftdef.Term
	// now was the leader's clock when the node's own clock showed own.
	now Time
	own time.Duration
}

// Read returns the timestamp for the leader of a term, given its local clock, own, and its store's latest timestamp.
func (c *Clock) Read(term raftdef.Term, own time.Duration, log Time) Time {
	if c.term != term {
		*c = Clock{term: term, own: own}
	}
	c.own = min(c.own, own)
	passed := (own - c.own) / time.Millisecond
	c.own += passed * time.Millisecond
	c.now = max(c.now+Time(passed), log)
	return c.now
}
