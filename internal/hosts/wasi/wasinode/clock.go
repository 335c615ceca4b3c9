package wasinode

import (
	"time"

	"raftsim/raft/nodeenv"
)

const (
	// clockBegin is what the monotonic clock shows at the world's beginning: Go's runtime takes 0 for a clock that does not work.
	clockBegin = time.Second
	// wallBegin is the first day of 2026.
	wallBegin = 1_767_225_600 * time.Second
	// mostAhead is by how much a program's clock may be ahead of the node's before it has to wait for that: within an event the node's stands
	// still, and the program's does not.
	mostAhead = time.Millisecond
)

// clock is what a program sees of its node's clock: one that goes back only where it tells the time of day.
type clock struct {
	env nodeenv.Env
	// spent is how long the program has worked since the node's clock showed since.
	since, spent time.Duration
	// back is how far steps have set the wall clock behind the monotonic clock.
	back time.Duration
	// skew offsets the wall clock, so that programs that seed their random numbers from it get different seeds.
	skew time.Duration
}

// update takes in that the node's clock has gone on.
func (c *clock) update() {
	now := c.env.Now()
	c.spent, c.since = max(c.spent-(now-c.since), 0), now
}

// WallClockStepped is called by the simulator after a step that only the program's wall clock follows.
func (p *process) WallClockStepped(by time.Duration) {
	p.clock.since += by
	p.clock.back -= by
}

func (c *clock) spend(d time.Duration) {
	c.update()
	c.spent += d
}

func (c *clock) ahead() time.Duration { return c.spent }

func (c *clock) read(wall bool) time.Duration {
	c.update()
	if wall {
		return wallBegin + c.skew + c.since + c.spent
	}
	return clockBegin + c.back + c.since + c.spent
}

// at is the node's time when the monotonic clock shows t.
func (c *clock) at(t time.Duration) time.Duration { return t - clockBegin - c.back }
