package verdict

import (
	"slices"
	"time"

	"raftsim/internal/engine/workload"
	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file follows the outages and requests that are open at the end of the duration. A wait that is cut short proves
// no upper limit, and leaving its run out would favor the slowest settings.

func isTiming(e script.Expectation) bool {
	_, is := script.Unwrap(e.Want).(script.Timing)
	return is
}

// finishDuration ends the scenario's time. The run continues for as long as its expectations need: up to the last
// moment of those with `after`, and then while an upper limit depends on an open wait. It returns false if the run is
// over.
func (r *Run) finishDuration() bool {
	r.endCounts()
	x, duration, before := &r.expect, r.now(), r.load()
	if x.lastRelative > duration && !r.playUntil(x.lastRelative) {
		return false
	}
	r.play.EndDuration()
	if !r.followWaits() {
		return false
	}
	if r.now() > duration {
		r.scenario.Duration = r.now()
		for i, count := range r.load() {
			x.addedLoad[i] = count - before[i]
		}
	}
	// The settling follows an election as a longer run would, unless it ends a fault early. The clients do not retry.
	for _, b := range x.bounds {
		for i := range b.limits() {
			b.cutOff[i] = b.unfinished(i) && (b.byClients() || r.faultIsEnding())
		}
	}
	return true
}

// loadMetrics grow with time alone, so their totals leave out the time that [Run.finishDuration] adds.
var loadMetrics = [...]script.Metric{script.Commits, script.RPCs, script.Bytes, script.Gets}

func (r *Run) load() (counts [len(loadMetrics)]uint64) {
	for i, m := range loadMetrics {
		counts[i] = r.watch.Metric(m)
	}
	return counts
}

// followWaits keeps the clients running while an upper limit depends on an open wait. No entry starts in that time, and
// those in effect stay until their own end. It returns false if the run is over.
func (r *Run) followWaits() bool {
	end, bounds, meter := r.now(), r.expect.bounds, r.play.Meter()
	for _, b := range bounds {
		b.heldSoFar = !b.exceeded()
	}
	noticed := end
	if slices.ContainsFunc(bounds, (*bound).awaitsRequests) {
		noticed = r.outageNoticedBy()
	}
	// A request that meets a cluster without a leader belongs to that outage, however briefly it waits.
	if !r.runWhile(func() bool { return r.now() < noticed && r.lacksLeader() }) {
		return false
	}
	meter.Close(r.now())
	if noticed > r.now() && !r.playUntil(noticed) {
		return false
	}
	waits := func(b *bound) bool { return !b.decided && b.isOpen() && r.now() < end+b.overtime() }
	waiting := func() bool { return slices.ContainsFunc(bounds, waits) }
	if !waiting() || (!r.play.QuorumConnected() && !r.faultIsEnding()) {
		return true
	}
	r.watch.Note("the duration has ended; the run continues until the clients are served")
	// The run ends just after the last wait, which would otherwise look as if the end had cut it short.
	return r.runWhile(waiting) && r.playUntil(r.now()+time.Microsecond)
}

func (r *Run) lacksLeader() bool {
	led, _ := r.play.Meter().Led()
	return !led && r.showsLeaders()
}

// awaitsRequests reports whether a request that starts after the duration can still exceed a limit.
func (b *bound) awaitsRequests() bool {
	return b.byClients() && b.tracked.To == 0 && b.x.r.scenario.Clients.Every > 0 && b.overtime() > 0
}

// outageNoticedBy returns the time by which the clients would show an outage that has begun. They may all have been
// idle since the last fault. Their next request follows within two intervals, and is overdue after their timeout.
func (r *Run) outageNoticedBy() time.Duration {
	var last time.Duration
	for _, f := range r.play.World.Faults().All() {
		if f.Origin == fault.Timeline || f.Origin == fault.Code {
			last = max(last, f.Start.At)
		}
	}
	if r.lacksLeader() {
		last = r.now()
	}
	if last == 0 {
		return 0
	}
	return last + 2*r.scenario.Clients.Every + r.scenario.Clients.Timeout
}

// faultIsEnding reports whether some fault ends now or later by itself.
func (r *Run) faultIsEnding() bool {
	return slices.ContainsFunc(r.play.World.Faults().All(), func(f *fault.Fault) bool {
		return f.Bounded && (f.Open() || f.End.At == r.now())
	})
}

// overtime returns how long the run may continue for a bound: twice its longest upper limit. A percentile and a count
// of abandoned requests depend on the whole wait. None gets more time than a working cluster and its clients need.
func (b *bound) overtime() (longest time.Duration) {
	r := b.x.r
	patience := r.patience() + workload.MostTries*r.scenario.Clients.Timeout
	for i := range b.limits() {
		switch _, lower := b.limit(i); {
		case lower:
		case b.Measure == script.Abandoned:
			return patience
		case !b.Limits[i].IsPercentile():
			longest = max(longest, 2*b.Limits[i].Value)
		case !b.servesOnlySome():
			return patience
		}
	}
	return min(longest, patience)
}

// servesOnlySome reports whether some clients are served while others cannot reach the leader. To follow only the wait
// of the latter would distort a percentile.
func (b *bound) servesOnlySome() bool {
	leader := b.x.r.play.ReachableLeader()
	return leader != raftdef.None && !b.read().StillDown && len(b.x.r.strandedClients(leader)) > 0
}

// isOpen reports whether a wait of the window is in progress.
func (b *bound) isOpen() bool {
	if !b.ofRequests() {
		return b.unfinished(0)
	}
	w := b.read()
	return w.Pending > 0 || (w.StillBlocked && slices.ContainsFunc(b.Limits, script.TimeLimit.IsPercentile))
}

// exceeded reports whether the measurement so far is above some limit.
func (b *bound) exceeded() bool {
	for i := range b.limits() {
		if kind, _ := b.above(i, b.read()); kind != nil {
			return true
		}
	}
	return false
}
