package subject

import (
	"errors"
	"fmt"
	"time"
)

// Timing describes a subject whose timeouts a scenario cannot set. Generated and built-in scenarios are stretched to
// match it, and liveness bounds are computed from it. The zero value means that nodes use the scenario's timeouts.
type Timing struct {
	// ElectionMin and ElectionMax bound the election timeout. ElectionMax defaults to twice ElectionMin.
	ElectionMin, ElectionMax time.Duration
	// Heartbeat is the interval between heartbeats. It defaults to a third of ElectionMin.
	Heartbeat time.Duration
	// Startup is how long a node needs after boot before it takes part in elections. It may be set on its own.
	Startup time.Duration
}

// Fixed reports whether the subject has timeouts of its own.
func (t Timing) Fixed() bool { return t.ElectionMin > 0 }

func (t Timing) check() error {
	switch {
	case min(t.ElectionMin, t.ElectionMax, t.Heartbeat, t.Startup) < 0:
		return errors.New("durations must not be negative")
	case !t.Fixed() && (t.ElectionMax != 0 || t.Heartbeat != 0):
		return errors.New("a minimum election timeout is required when a maximum or a heartbeat is set")
	case t.ElectionMax != 0 && t.ElectionMax < t.ElectionMin:
		return fmt.Errorf("the maximum election timeout %v is below the minimum %v", t.ElectionMax, t.ElectionMin)
	case t.Fixed() && t.Heartbeat >= t.ElectionMin:
		return fmt.Errorf("the heartbeat %v must be shorter than the election timeout %v", t.Heartbeat, t.ElectionMin)
	}
	return nil
}
