package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/engine/measure"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/util/phrase"
)

// row is the engine's row of an expectation of type W. Package script has its syntax.
type row[W script.Want] struct {
	// property is the check of the expectation's failures. The default is [script.CountsHold].
	property string
	// throughout is set if a window is checked at every moment, so that a failure names its moment.
	throughout bool
	// add schedules the checks, as with [expectations.byOrDuring]. They call [Run.miss] for a failure,
	// [expectations.met] once they have seen their evidence, [Run.cannotCheck] if the subject cannot give any, and
	// [Run.lacksEvidence] if another seed may. Without any of these calls, the run is inconclusive.
	add func(*expectations, W)
	// describe completes "expected". If the item has several limits, the fields select the one that was missed.
	describe func(W, *failure.Fields) string
}

// rows is set in init, because the checks refer to it. [Run.planExpectation] handles `always` and `sometimes`.
var rows []anyRow

func init() {
	rows = []anyRow{
		row[script.Linearizable]{
			property: script.Linearizability, add: func(x *expectations, _ script.Linearizable) { x.history = true },
		},
		row[script.UncheckedHistory]{property: script.Linearizability},
		row[script.LeaderElected]{
			property: script.LeaderPresent,
			add:      func(x *expectations, w script.LeaderElected) { x.by(w.By, func() { x.leaderElected(w.By) }) },
			describe: func(w script.LeaderElected, _ *failure.Fields) string { return "a leader by " + describeDeadline(w.By) },
		},
		row[script.LeaderWithin]{
			property: script.LeaderPresent, add: (*expectations).addLeaderWithin,
			describe: func(w script.LeaderWithin, _ *failure.Fields) string {
				return fmt.Sprintf("a leader within %s of the last %s", phrase.Count(w.Terms, "term"), w.Of)
			},
		},
		row[script.LeaderIs]{
			property: script.LeaderPresent, throughout: true,
			add: func(x *expectations, w script.LeaderIs) { x.byOrDuring(w.By, w.From, w.To, func() { x.leaderIs(&w) }) },
			describe: func(w script.LeaderIs, f *failure.Fields) string {
				if len(f.Group) > 0 {
					return "one of " + failure.List(f.Group) + " to lead" + describeTime(w.By, w.From, w.To)
				}
				return fmt.Sprintf("%v to lead%s", cmp.Or(f.Peer, f.Node), describeTime(w.By, w.From, w.To))
			},
		},
		row[script.NoLeader]{
			property: script.LeaderPresent, throughout: true, add: (*expectations).noLeader,
			describe: func(w script.NoLeader, _ *failure.Fields) string {
				if w.On != nil {
					return w.On.String() + " to have stepped down" + describeTime(w.By, w.From, w.To)
				}
				if w.SteppedDown {
					return "every leader to have stepped down" + describeTime(w.By, w.From, w.To)
				}
				return "no leader" + describeTime(w.By, w.From, w.To)
			},
		},
		row[script.Liveness]{
			property: script.Progress, add: (*expectations).addLiveness,
			describe: func(w script.Liveness, _ *failure.Fields) string {
				if w.Within == 0 {
					return "progress after healing"
				}
				return fmt.Sprintf("progress within %v of healing", w.Within)
			},
		},
		row[script.Members]{
			property: script.MembersAgree, add: (*expectations).addMembers,
			describe: func(w script.Members, _ *failure.Fields) string {
				return strings.NewReplacer("{", "", "}", "", ":", "", "], ", "] and ").Replace(w.String()) +
					" by " + describeDeadline(w.By)
			},
		},
		row[script.ReplicasIdentical]{
			property: script.ReplicasAgree, add: (*expectations).addReplicas,
			describe: func(_ script.ReplicasIdentical, _ *failure.Fields) string { return "identical replicas at the end" },
		},
		row[script.Lag]{
			throughout: true, add: (*expectations).lag,
			describe: func(w script.Lag, _ *failure.Fields) string {
				return fmt.Sprintf("a lag %v %d%s%s", w.Lag.Op, w.Lag.Value, describeOn(w.On), describeTime(w.By, w.From, w.To))
			},
		},
		row[script.Timing]{
			property: script.TimingHolds, add: func(x *expectations, w script.Timing) { x.timing(&w) },
			describe: describeTiming,
		},
		row[script.Counts]{
			add: (*expectations).counts,
			describe: func(w script.Counts, f *failure.Fields) string {
				return f.Expand("{reason} {name} {limit}") + describeOn(w.On) + describeWindow(w.From, w.To)
			},
		},
		row[script.Never]{
			throughout: true, add: (*expectations).never,
			describe: func(_ script.Never, f *failure.Fields) string { return "never to reach the state " + f.Reason },
		},
		row[script.Violates]{add: (*expectations).addViolates},
		row[script.Audit]{add: addTest[script.Audit]},
		row[script.Rule]{add: addTest[script.Rule]},
		row[script.Interrupt]{add: addTest[script.Interrupt]},
		row[script.After]{add: (*expectations).after},
	}
}

func describeTiming(w script.Timing, f *failure.Fields) string {
	name := string(w.Measure)
	percentile := strings.TrimSpace(strings.TrimSuffix(f.Name, name))
	if w.Measure == script.Latency {
		name = strings.TrimSpace(cmp.Or(percentile, w.Op) + " " + name)
	}
	text := name + " " + f.Text
	if on := w.Clients.String(); on != "" {
		text += " on " + on
	}
	text += describeWindow(w.From, w.To)
	for _, l := range w.Limits {
		if strings.TrimSpace(l.Percentile()+" "+w.Op) == percentile && measure.IsMaximum(f.Limit, uint32(l.Quantile)) {
			text += fmt.Sprintf(" (of only %s, %s is the maximum)", phrase.Count(f.Limit, "request"), l.Percentile())
		}
	}
	return text
}

// anyRow is a [row] of any type.
type anyRow interface {
	matches(script.Want) bool
	check() string
	schedule(*expectations, script.Want)
	expected(script.Want, *failure.Fields) string
	holdsThroughout(script.Want) bool
}

// rowOf returns the row of an expectation, or one that checks nothing.
func rowOf(want script.Want) anyRow {
	if i := slices.IndexFunc(rows, func(r anyRow) bool { return r.matches(want) }); i >= 0 {
		return rows[i]
	}
	return row[script.Want]{}
}

// PropertyOf returns the property under which an unmet expectation is reported.
func PropertyOf(want script.Want) string { return rowOf(script.Unwrap(want)).check() }

func (x *expectations) add(want script.Want) { rowOf(want).schedule(x, want) }

func (r row[W]) check() string { return cmp.Or(r.property, script.CountsHold) }

func (row[W]) matches(want script.Want) bool {
	_, is := want.(W)
	return is
}

func (r row[W]) schedule(x *expectations, want script.Want) {
	if r.add != nil {
		r.add(x, want.(W))
	}
}

func (r row[W]) expected(want script.Want, f *failure.Fields) string {
	if r.describe == nil {
		return want.Key() + " to hold"
	}
	return r.describe(want.(W), f)
}

// holdsThroughout reports whether an expectation is checked at every moment of its window, or of the whole run.
func (r row[W]) holdsThroughout(want script.Want) bool {
	return r.throughout && (script.PeriodOf(want).To != 0 || !script.CheckOf(want).Takes("by"))
}
