package verdict

import (
	"slices"
	"time"

	"raftsim/internal/engine/availability"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// This file decides which outages a scenario expects.

// periodOf returns the time that an expectation is about, given the end of the scenario.
func periodOf(want script.Want, end time.Duration) (from, to time.Duration) {
	p := script.PeriodOf(want)
	switch {
	case p.To != 0:
		return p.From, p.To
	case p.By.End:
		return 0, end
	}
	return p.By.At, p.By.At
}

// demandsOutage reports whether an expectation asks for a cluster that is unavailable in its period.
func demandsOutage(want script.Want) bool {
	if script.OnOf(want) != nil {
		return false // the other nodes may serve
	}
	switch w := want.(type) {
	case script.Violates, script.NoLeader:
		return true
	case script.Counts:
		return slices.ContainsFunc(w.Comparisons, func(c script.Comparison) bool {
			// A stable leader needs no election after the first.
			first := w.From == 0 && (c.Metric == script.Elections || c.Metric == script.Terms)
			return (c.Metric == script.Commits || first) && c.Holds(0) && !c.Holds(1)
		})
	case script.Timing:
		return script.IsLowerBound(w.Count.Op) ||
			slices.ContainsFunc(w.Limits, func(l script.TimeLimit) bool { return script.IsLowerBound(l.Op) })
	}
	return false
}

// allows reports whether an expectation that has held accounts for a wait in its period.
func (r *Run) allows(want script.Want, wait availability.OpenWait) bool {
	switch w := want.(type) {
	case script.Lag:
		return wait.Service == availability.Replica && w.To != 0
	case script.Timing:
		if w.Measure == script.Latency {
			return wait.Service != availability.Replica && r.expectsUnanswered(w)
		}
		// An ordinary failover meets a short lower bound, which therefore says nothing about a long wait.
		long := demandedOutage(w) >= min(r.longWait(), (wait.To-wait.From)/2) || script.IsLowerBound(w.Count.Op)
		return long && demandsOutage(w) && w.Measure != script.FirstLeader
	}
	return demandsOutage(want)
}

// concerns reports whether a wait is among the nodes or the operations that an expectation selects.
func (r *Run) concerns(want script.Want, wait availability.OpenWait) bool {
	switch w := want.(type) {
	case script.Lag:
		if w.On != nil {
			nodes, _ := timeline.Select(r.play, *w.On)
			return slices.Contains(nodes, wait.Node)
		}
	case script.Timing:
		if w.Op == "get" {
			return wait.Service != availability.Writes
		}
		return w.Op == "" || wait.Service != availability.Reads
	}
	return true
}

// expectedUntil returns the end of the last period in which the scenario expects a wait, or 0. A deadline within a
// wait sets no end to it, unless the wait is that of the start-up.
func (r *Run) expectedUntil(wait availability.OpenWait) (until time.Duration) {
	for _, want := range r.absoluteWants() {
		if r.allows(want, wait) && r.concerns(want, wait) {
			from, to := periodOf(want, r.uptime.end)
			if from == to && wait.Start <= to && r.uptime.led {
				to = wait.To
			}
			until = max(until, to)
		}
	}
	return until
}

// expectsOutage reports whether an expectation demands an outage that reaches into a wait. A total of the whole
// run does not, because the time before may account for it.
func (r *Run) expectsOutage(wait availability.OpenWait) bool {
	return slices.ContainsFunc(r.absoluteWants(), func(want script.Want) bool {
		if total, ok := want.(script.Counts); ok && total.To == 0 || want.Key() == string(script.FirstLeader) {
			return false
		}
		_, to := periodOf(want, r.uptime.end)
		return to > wait.From && r.allows(want, wait)
	})
}

// ExpectsNoService reports whether a scenario expects a cluster that never works.
func ExpectsNoService(sc *script.Scenario, under *subject.Subject) bool {
	r := &Run{scenario: sc, opts: Options{Subject: under}}
	return r.findExpectation(r.expectsNoService) != nil
}

// expectsNoService reports whether an expectation demands an outage that lasts to the end. An outage that may follow a
// fault, or that ends early, implies that the cluster works at other times.
func (r *Run) expectsNoService(want script.Want) bool {
	sc := r.scenario
	from, to := periodOf(want, sc.Duration)
	if !demandsOutage(want) || sc.Duration-to > min(r.longWait(), sc.Duration/2) {
		return false
	}
	latestStart := from
	switch w := want.(type) {
	case script.NoLeader:
		if w.To == 0 {
			latestStart = to
		}
	case script.Timing:
		length := demandedOutage(w)
		if length <= (to-from)/2 && !r.expectsUnanswered(w) {
			return false
		}
		if w.To == 0 && w.Measure != script.FirstLeader {
			latestStart = to - length
		}
	}
	return !slices.ContainsFunc(sc.Timeline, func(e script.Entry) bool {
		return e.Trigger.From > sc.Cluster.ElectionTimeout.Max && e.Trigger.From <= latestStart
	})
}

// demandedOutage returns the longest lower bound on a time. A count of abandoned requests implies none.
func demandedOutage(want script.Timing) (length time.Duration) {
	for _, l := range want.Limits {
		if script.IsLowerBound(l.Op) {
			length = max(length, l.Value)
		}
	}
	return length
}

// expectsUnanswered reports whether a bound on latency demands a request that times out or has a long wait. It allows
// for the rounding of the bound that a result suggests.
func (r *Run) expectsUnanswered(want script.Timing) bool {
	return want.Measure == script.Latency && demandedOutage(want) > min(r.scenario.Clients.Timeout, r.longWait())*9/10
}
