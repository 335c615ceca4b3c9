// Package await runs a simulation until a condition holds.
package await

import "time"

// Clock is the part of a simulation that a wait consults.
type Clock interface {
	Now() time.Duration
	// Next returns the time of the earliest pending event, and reports whether there is one.
	Next() (time.Duration, bool)
}

// Outcome says how a wait has ended.
type Outcome uint8

// The condition held, the deadline passed first, or the run was over first.
const (
	Met Outcome = iota
	Expired
	Ended
)

// EveryEvent is the poll interval that tests a condition after each instant that has an event.
const EveryEvent time.Duration = 0

// Until tests a condition at once, after each poll interval and at the deadline. runUntil advances the simulation to a
// time, and reports whether the run continues.
func Until(c Clock, runUntil func(time.Duration) bool, deadline, poll time.Duration, condition func() bool) Outcome {
	for last := false; !condition(); {
		if last || poll != EveryEvent && c.Now() >= deadline {
			return Expired
		}
		step := c.Now() + poll
		if poll == EveryEvent {
			next, pending := c.Next()
			step, last = max(next, c.Now()), !pending || next > deadline
		}
		if last || step > deadline {
			step = deadline
		}
		if !runUntil(step) {
			return Ended
		}
	}
	return Met
}
