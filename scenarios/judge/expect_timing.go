package judge

import (
	"fmt"
	"time"

	"raftsim/raft"
	"raftsim/scenarios/internal/engine/measure"
	"raftsim/scenarios/script"
)

const noRoles = "its nodes do not report their roles"

// byOrDuring runs a check at a deadline or, if to is not 0, at from and after every later event before to.
func (x *expectations) byOrDuring(by script.Deadline, from, to time.Duration, check func()) {
	if to == 0 {
		x.by(by, check)
		return
	}
	x.timed = append(x.timed, judgement{from, check})
	x.r.play.AfterEvent(func() {
		if now := x.r.Now(); from < now && now < to {
			check()
		}
	})
}

// leaderIs checks that a majority follows a particular node.
func (x *expectations) leaderIs(want raft.NodeID) {
	r := x.r
	switch leader := r.play.ReachableLeader(); {
	case r.watch.Hidden():
		r.cannotTell(script.LeaderPresent, noRoles)
	case leader == raft.None:
		r.unmet(script.LeaderPresent, fmt.Sprintf("no leader has a majority, expected %v to lead", want), want)
	case leader != want:
		term := r.watch.Node(leader).Seen.Term
		r.unmet(script.LeaderPresent, fmt.Sprintf("%v leads term %d, expected %v to lead", leader, term, want), leader)
	}
}

// timing schedules the check of a bound on a measured duration.
func (x *expectations) timing(want *script.Timing) {
	var limits []time.Duration
	at := want.To
	if want.Measure == script.Latency {
		for _, l := range want.Limits {
			limits = append(limits, l.Longest())
			// The window's last request needs this long to exceed the limit.
			at = max(at, want.To+l.Value)
		}
	}
	meter := x.r.play.Meter()
	tracked := meter.Track(want.From, want.To, limits...)
	by := script.Deadline{At: at, End: want.To == 0 || at > x.r.scenario.Duration}
	x.by(by, func() {
		w := meter.Read(tracked, x.r.Now())
		x.checkTiming(want, &w)
	})
}

func (x *expectations) checkTiming(want *script.Timing, w *measure.Window) {
	r := x.r
	byClients := want.Measure == script.Latency || want.Measure == script.Downtime
	// An outage that never ends exceeds every limit, however little of it the run has seen.
	m := r.measure()
	endless := want.To == 0 && x.liveness == nil && m.NoLeader &&
		(!byClients || want.Measure == script.Downtime && m.Down)
	switch detail := exceeded(want, w); {
	case !byClients && r.watch.Hidden():
		r.cannotTell(script.TimingHolds, noRoles)
	case endless:
		r.unmet(script.TimingHolds,
			fmt.Sprintf("the run ended without a leader, expected %s %v", want.Measure, want.Limits[0]))
	case detail != "":
		r.unmet(script.TimingHolds, detail)
	case byClients && w.Requests == 0:
		r.cannotTell(script.TimingHolds, fmt.Sprintf("no client request to measure %s with", want.Measure))
	}
}

// exceeded describes the first limit that a window exceeds, or returns "".
func exceeded(want *script.Timing, w *measure.Window) string {
	round := func(d time.Duration) time.Duration { return d.Round(time.Microsecond) }
	period := func(p measure.Period) string { return fmt.Sprintf("%v from t=%s", round(p.Length), seconds(p.Start)) }
	for i, l := range want.Limits {
		switch m := want.Measure; {
		case m == script.Leaderless && w.Leaderless > l.Longest():
			return fmt.Sprintf("no leader for %v in total (longest: %s), expected leaderless %v",
				round(w.Leaderless), period(w.Failover), l)
		case m == script.Failover && w.Failover.Length > l.Longest():
			return fmt.Sprintf("no leader for %s, expected failover %v", period(w.Failover), l)
		case m == script.Downtime && w.Downtime.Length > l.Longest():
			return fmt.Sprintf("no write was acknowledged for %s, expected downtime %v", period(w.Downtime), l)
		case m == script.Latency && w.Requests-w.Over[i] < w.Rank(uint32(l.Quantile)):
			return fmt.Sprintf("%d of %d requests were slow or unanswered (longest wait: %s), expected %s latency %v",
				w.Over[i], w.Requests, period(w.Slowest), l.Percentile(), l)
		}
	}
	return ""
}
