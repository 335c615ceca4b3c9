package sweep

import (
	"cmp"
	"slices"
	"time"

	"raftsim/internal/model/script"
)

// A run's measurements begin with its first leader. Taken alone, they would favor a setting that elects nobody until
// the faults are over.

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

// countLateStart adds the wait for the first leader to the outages, from the time at which a leader was due. It reports
// whether there was such a wait. A run without any leader is already measured from time 0.
func (r *run) countLateStart(due time.Duration, clients *script.Clients) bool {
	wait := r.FirstLeader - due
	if due == 0 || wait <= 0 || r.NeverLed {
		return false
	}
	r.Failover, r.Leaderless = max(r.Failover, wait), r.Leaderless+wait
	if clients.Every > 0 { // or else no client need have waited
		r.Downtime = max(r.Downtime, wait, r.FirstServed-due)
	}
	return true
}

// comparable returns a metric's samples for a comparison. After a late start, those of single requests are lower
// bounds, because they leave out the wait for the first leader.
func (c *Combination) comparable(d *Distribution) []sample {
	if c.LateStarts == 0 || !d.Metric.byClients() || d.Metric == Downtime {
		return d.samples
	}
	samples := slices.Clone(d.samples)
	for i := range samples {
		samples[i].LowerBound = true
	}
	return samples
}

// startsSlowly reports whether the mean wait for the first leader exceeds every outage that the overview shows.
func (c *Combination) startsSlowly() bool {
	first := c.Distribution(FirstLeader)
	return first != nil && !slices.ContainsFunc([]Metric{Failover, Downtime}, func(m Metric) bool {
		d := c.Distribution(m)
		return d != nil && d.Mean().Number >= first.Mean().Number
	})
}
