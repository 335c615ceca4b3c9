package sweep

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// Goal is what the runs of one combination have shown of one limit.
type Goal struct {
	scenarios.Goal
	// figure decides the outcome: it is the worst reading, apart from those that may miss. It needs Examined > 0.
	best, figure, worst scenarios.Reading
}

// summarize keeps the three readings that outputs show. It sorts readings.
func (g *Goal) summarize(readings []scenarios.Reading) {
	if len(readings) == 0 {
		return
	}
	slices.SortFunc(readings, func(a, b scenarios.Reading) int {
		switch {
		case a.Missed && !b.Missed:
			return 1
		case b.Missed && !a.Missed:
			return -1
		case script.IsLowerBound(g.Op):
			return cmp.Compare(b.Value, a.Value)
		}
		return cmp.Compare(a.Value, b.Value)
	})
	last := uint64(len(readings) - 1)
	g.best, g.figure, g.worst = readings[0], readings[last-g.Allowed()], readings[last]
	// The figure would rise if a lower bound below it did.
	g.figure.LowerBound = slices.ContainsFunc(readings[:last-g.Allowed()+1], func(r scenarios.Reading) bool {
		return r.LowerBound
	})
	if g.Seeds == script.Pooled {
		g.figure, _ = g.Pooled()
	}
}

// inUnit converts a figure or a bound to seconds if it is a time.
func inUnit(g script.Goal, value uint64) float64 {
	if g.Unit == script.Nanoseconds {
		return time.Duration(value).Seconds()
	}
	return float64(value)
}

// FigureOf returns the figure of a reading for JSON, or nil if the goal has none. Times are in seconds.
func FigureOf(g script.Goal, r scenarios.Reading) *float64 {
	if g.Unit == script.NoFigure {
		return nil
	}
	return new(rounded(inUnit(g, r.Value)))
}

func (g *Goal) hasFigure() bool { return g.Unit != script.NoFigure && g.Examined > 0 }

func formatIn(unit script.Unit, v float64) string {
	if unit == script.Nanoseconds {
		return Failover.Format(v)
	}
	return Elections.Format(v)
}

// value formats the figure. A goal without one has the number of runs that met it.
func (g *Goal) value() string {
	if !g.hasFigure() {
		return fmt.Sprintf("%d of %d", g.Examined-g.Missed, g.Examined)
	}
	text := formatIn(g.Unit, inUnit(g.Goal.Goal, g.figure.Value))
	if g.figure.LowerBound {
		return ">" + text
	}
	return text
}

// cell formats the figure, after whatever is wrong with it.
func (g *Goal) cell() string {
	switch outcome := g.Outcome(); {
	case g.Examined == 0:
		return obligation.NotShown.String()
	case outcome == scenarios.GoalMissed && g.Seeds == script.Pooled:
		return "missed: " + g.value()
	case outcome == scenarios.GoalMissed:
		return fmt.Sprintf("%d missed: %s", g.Missed, g.value())
	case outcome == scenarios.GoalUndecided && g.Undecided > 0:
		return fmt.Sprintf("%d undecided: %s", g.Undecided, g.value())
	case outcome == scenarios.GoalUndecided:
		return "too few seeds: " + g.value()
	case triage.IsClose(&g.Goal):
		return "close: " + g.value()
	}
	return g.value()
}

// unmet reports whether the goal keeps its setting from passing. Whether a limit for every run may lack evidence is for
// the combination's assessment to say.
func (g *Goal) unmet() bool {
	return g.Outcome() != scenarios.GoalMet && (g.Seeds != 0 || g.Missed+g.Undecided > 0)
}

// distance ranks the goals that were missed: by how far the figure is from the limit, or else by the share of misses.
func (g *Goal) distance() float64 {
	if g.hasFigure() && g.Bound > 0 {
		return float64(max(g.figure.Value, g.Bound)-min(g.figure.Value, g.Bound)) / float64(g.Bound)
	}
	return float64(g.Missed) / float64(max(g.Examined, 1))
}

func (g *Goal) json(p Program) map[string]any {
	_, line := triage.GoalLine(&g.Goal)
	object := map[string]any{
		"line": line, "goal": g.String(), "outcome": g.Outcome(), "close": triage.IsClose(&g.Goal),
		"examined": g.Examined, "missed": g.Missed, "allowed": g.Allowed(),
		"undecided": g.Undecided, "lower_bound": g.figure.LowerBound,
	}
	if g.hasFigure() {
		object["limit"], object["figure"] = rounded(inUnit(g.Goal.Goal, g.Bound)), FigureOf(g.Goal.Goal, g.figure)
	}
	if g.Missed > 0 {
		object["replay"] = p.Replay(triage.MissedRun(&g.Goal))
	}
	return object
}

// withSoftGoals returns a scenario that has the same events and goals, and in which no missed deadline ends a run.
func withSoftGoals(sc script.Scenario) *script.Scenario {
	sc.Expect = slices.Clone(sc.Expect)
	for i, e := range sc.Expect {
		switch e.Want.(type) {
		case script.Always, script.Liveness, script.UncheckedHistory:
		default:
			if script.IsGoal(e.Want) {
				sc.Expect[i].Seeds = cmp.Or(e.Seeds, 1) // with any share, a miss is only recorded
			} else {
				sc.Expect[i].Want = script.Always{} // keeps the indexes of the goals
			}
		}
	}
	return &sc
}
