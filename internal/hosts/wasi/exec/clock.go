package exec

import (
	"time"

	"raftsim/sim"
)

const (
	// begin is what the monotonic clock shows at first. Go's runtime takes 0 for a clock that does not work.
	begin = time.Second
	// wallBegin is the first day of 2026.
	wallBegin = 1_767_225_600 * time.Second
)

// clock is virtual: it goes on where a program waits or looks at it, and a little further than that, as seeds draw.
type clock struct {
	now time.Duration
	// looks counts how often the program has looked since it last waited.
	looks time.Duration
	// magnitude bounds the delays of this run: they are below 2^magnitude nanoseconds.
	magnitude uint64
	waking    *sim.Stream
	running   *sim.Stream
}

// Some runs know delays of microseconds only, others of up to 67 ms. Seed 0 knows none.
const leastMagnitude, magnitudes = 12, 15

func newClock(seed uint64) clock {
	c := clock{now: begin, waking: sim.NewStream(seed, "woken late"), running: sim.NewStream(seed, "held up")}
	if seed != 0 {
		c.magnitude = leastMagnitude + sim.NewStream(seed, "delays").Below(magnitudes)
	}
	return c
}

// A look at the clock takes a moment, and longer the more there are without a pause: a program that does nothing else is waiting.
const (
	aLook     = 50 * time.Nanosecond
	manyLooks = 1000
)

// look has the time pass that it takes to look at the clock. Now and then the program is held up there, as if another one had its turn.
func (c *clock) look() {
	c.now += aLook + aLook*c.looks/manyLooks
	c.looks++
	if c.running.Below(1024) >= 1023 {
		c.now += c.delay(c.running)
	}
}

// sleep has the program be woken at a time, or somewhat late.
func (c *clock) sleep(until time.Duration) {
	c.looks = 0
	c.now = max(c.now, until) + c.delay(c.waking)
}

// delay draws a short time: every order of magnitude is as likely as any other.
func (c *clock) delay(s *sim.Stream) time.Duration {
	return time.Duration(s.Below(1 << s.Below(c.magnitude)))
}
