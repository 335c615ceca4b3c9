package verdict

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/engine/measure"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft"
)

const noRoles = "its nodes do not report their roles"

// byOrDuring runs a check at a deadline or, if to is not 0, at from and after every later event before to.
func (x *expectations) byOrDuring(by script.Deadline, from, to time.Duration, check func()) {
	if to == 0 {
		x.by(by, check)
		return
	}
	x.at(from, check)
	check = x.bind(check)
	x.r.play.AfterEvent(func() {
		if now := x.r.Now(); from < now && now < to {
			check()
		}
	})
}

// leaderIs checks that a majority follows a particular node.
func (x *expectations) leaderIs(named *script.LeaderIs) {
	r, want := x.r, cmp.Or(named.Node, x.r.play.AwaitedNode(named.Await))
	switch leader := r.play.ReachableLeader(); {
	case r.watch.Hidden():
		r.cannotTell(script.LeaderPresent, noRoles)
	case want == raft.None:
		r.lacksEvidence(script.LeaderPresent, "the await "+named.Await+" had not completed, so it names no leader")
	case leader == raft.None:
		r.miss(failure.NamedLeaderMissing, failure.Fields{Node: want})
	case leader != want:
		term := r.watch.Node(leader).Seen.Term
		r.miss(failure.OtherLeader, failure.Fields{Node: leader, Term: term, Peer: want})
	default:
		x.met()
	}
}

// timing schedules the check of a bound on a measurement.
func (x *expectations) timing(want *script.Timing) {
	x.r.play.KeepLeaderships()
	if want.Measure == script.FirstLeader {
		x.by(script.Deadline{End: true}, func() { x.checkFirstLeader(want.Limits[0]) })
		return
	}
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
	// A request of the window may be given up at any later time.
	by := script.Deadline{At: at, End: want.To == 0 || at > x.r.scenario.Duration || want.Measure == script.Abandoned}
	x.by(by, func() {
		w := meter.Read(tracked, x.r.Now())
		x.checkTiming(want, &w)
	})
}

func (x *expectations) checkFirstLeader(limit script.TimeLimit) {
	r := x.r
	switch m := r.measure(); {
	case r.watch.Hidden():
		r.cannotTell(script.TimingHolds, noRoles)
	case m.FirstLeader > limit.Longest():
		r.miss(failure.FirstLeader, periodFields(measure.Period{Length: m.FirstLeader}, limit))
	case m.NeverLed && x.liveness == nil:
		r.miss(failure.EndsLeaderless, failure.Fields{Name: string(script.FirstLeader), Text: limit.String()})
	case m.NeverLed:
		r.lacksEvidence(script.TimingHolds,
			"there was no leader, but the limit on first_leader exceeds the time measured")
	default:
		x.met()
	}
}

func (x *expectations) checkTiming(want *script.Timing, w *measure.Window) {
	r := x.r
	byClients := want.Measure == script.Latency || want.Measure == script.Downtime || want.Measure == script.Abandoned
	// An outage that never ends exceeds every limit, however little of it the run has seen.
	m := r.measure()
	endless := want.To == 0 && x.liveness == nil && m.NoLeader &&
		(!byClients || want.Measure == script.Downtime && m.Down)
	switch kind, fields := exceeded(want, w); {
	case !byClients && r.watch.Hidden():
		r.cannotTell(script.TimingHolds, noRoles)
	case endless:
		r.miss(failure.EndsLeaderless, failure.Fields{Name: string(want.Measure), Text: want.Limits[0].String()})
	case kind != nil:
		r.miss(kind, fields)
	case byClients && w.Requests == 0:
		r.cannotTell(script.TimingHolds, fmt.Sprintf("no client request to measure %s with", want.Measure))
	case byClients && w.Answered == 0:
		r.lacksEvidence(script.TimingHolds, fmt.Sprintf("no request was answered to measure %s with", want.Measure))
	case !byClients && (want.To == 0 && m.NeverLed || want.To != 0 && w.Leaderless == want.To-want.From):
		r.lacksEvidence(script.TimingHolds,
			fmt.Sprintf("there was no leader, but the limit on %s exceeds the time measured", want.Measure))
	default:
		x.met()
		if want.Measure == script.Failover && want.Limits[0].Longest() > 0 {
			r.noteFailover(w.Failover.Length > 0 && m.Failover > 0) // the first election is none
		}
		x.warnOfUnmeasuredStart(want, w.From)
	}
}

// exceeded describes the first limit that a window exceeds. The kind is nil if there is none.
func exceeded(want *script.Timing, w *measure.Window) (*failure.Kind, failure.Fields) {
	if want.Measure == script.Abandoned && !want.Count.Holds(w.Abandoned) {
		f := periodFields(w.Slowest, script.TimeLimit{})
		f.Count, f.Limit, f.Text = w.Abandoned, w.Requests, fmt.Sprintf("%v %d", want.Count.Op, want.Count.Value)
		return failure.Abandoned, f
	}
	for i, l := range want.Limits {
		during := func(p measure.Period) failure.Fields { return periodFields(p, l) }
		switch m := want.Measure; {
		case m == script.Leaderless && w.Leaderless > l.Longest():
			f := during(w.Failover)
			f.Duration = w.Leaderless.Round(time.Microsecond)
			return failure.Leaderless, f
		case m == script.Failover && w.Failover.Length > l.Longest():
			return failure.Failover, during(w.Failover)
		case m == script.Downtime && w.Downtime.Length > l.Longest():
			return failure.Downtime, during(w.Downtime)
		case m == script.Latency && w.Requests-w.Over[i] < w.Rank(uint32(l.Quantile)):
			f := during(w.Slowest)
			f.Count, f.Limit, f.Name = w.Over[i], w.Requests, l.Percentile()
			return failure.Latency, f
		}
	}
	return nil, failure.Fields{}
}

// periodFields describes a period that has exceeded a limit.
func periodFields(p measure.Period, l script.TimeLimit) failure.Fields {
	length := p.Length.Round(time.Microsecond)
	return failure.Fields{
		From: p.Start, To: p.Start + p.Length, Duration: length, Bound: l.Value, Text: l.String(),
		OtherText: fmt.Sprintf("%v from t=%s", length, seconds(p.Start)),
	}
}
