package sweep

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/model/script"
)

// A run's measurements begin with its first leader. Taken alone, they would favor a setting that elects nobody until
// the faults are over, so those of such a run are lower bounds. `start: ready` avoids that.

// firstAction returns the first time after 0 at which the timeline acts, or 0. The scenario assumes a working cluster
// by then.
func firstAction(sc *script.Scenario) (first time.Duration) {
	for _, e := range sc.Timeline {
		if at := e.Trigger.From; at > 0 {
			first = min(cmp.Or(first, at), at)
		}
	}
	return first
}

// startsSlowly reports whether the mean wait for the first leader exceeds every outage that the overview shows.
func (c *Combination) startsSlowly() bool {
	first := c.Distribution(FirstLeader)
	return first != nil && !slices.ContainsFunc([]Metric{Failover, Downtime}, func(m Metric) bool {
		d := c.Distribution(m)
		return d != nil && d.Mean().Number >= first.Mean().Number
	})
}
