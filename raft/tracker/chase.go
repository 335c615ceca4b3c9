package tracker

import (
	"time"

	"raftsim/raft/quorum"
)

// Chase tracks a learner's catch-up in rounds. Each round replicates up to the commit index at its start. The learner
// has caught up once a round takes less than an election timeout (Raft dissertation §4.2.1).
type Chase struct {
	// target is the commit index as of since, when the round began; 0 before the first.
	target quorum.Index
	since  time.Duration
	// quick says that the last round took no longer than it may.
	quick bool
}

// CaughtUp records the learner's progress and reports whether it has caught up.
func (c *Chase) CaughtUp(now time.Duration, match, commit quorum.Index, within time.Duration) bool {
	if c.target == 0 {
		c.target, c.since = commit, now
		return false
	}
	if match < c.target {
		return false
	}
	c.quick = now-c.since < within && now >= c.since
	c.target, c.since = commit, now
	return c.quick
}

// Keeps reports whether a caught-up learner is keeping up: neither its last round nor the current one exceeded the
// limit.
func (c *Chase) Keeps(now time.Duration, within time.Duration) bool {
	return c.quick && now-c.since < within && now >= c.since
}
