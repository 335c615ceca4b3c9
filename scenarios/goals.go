package scenarios

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/measure"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Reading is a run's figure for one limit of an expectation.
type Reading = verdict.Reading

// Goal counts the runs of a file that have met one limit of an expectation about a leader, a count or a measurement.
// The order of the runs does not matter.
type Goal struct {
	script.Goal
	File File
	// Examined counts the runs that had something to examine, and Missed those among them that missed the limit.
	Examined, Missed uint64
	// Undecided counts the examined runs whose figure is only a lower bound within the limit. Gap and Remedy are those
	// of the first.
	Undecided   uint64
	Gap, Remedy string
	// Seed is the lowest seed that missed the limit or, if that is pooled, the one with the highest figure.
	Seed uint64
	// IsMaximum is set if the limit is on a percentile, and some run had so few requests that this was their maximum.
	IsMaximum bool

	// pool has the requests of all runs if the limit is pooled, and worst is then the figure of Seed.
	pool  measure.Sample
	worst uint64
}

// GoalOutcome is the verdict of all runs on a [Goal].
type GoalOutcome string

const (
	// GoalMet means that enough runs were examined, and that few enough have missed the limit.
	GoalMet GoalOutcome = "met"
	// GoalMissed means that too many have missed it.
	GoalMissed GoalOutcome = "missed"
	// GoalUndecided means that too few runs were examined or decided to tell. It is no pass.
	GoalUndecided GoalOutcome = "undecided"
)

// Goals returns an empty count for each of the file's goals that apply to a subject, which may be nil. A generated
// scenario has none, because each seed has other expectations.
func (f File) Goals(under *subject.Subject) (goals []Goal) {
	if f.Draw != nil {
		return nil
	}
	sc := f.For(under, 0)
	for _, g := range sc.Goals() {
		only := sc.Expect[g.Index].Subject
		if _, err := under.Plays(only); only == "" || err == nil {
			goals = append(goals, Goal{Goal: g, File: f})
		}
	}
	return goals
}

// Shares is like [File.Goals], for the expectations that have `seeds`.
func (f File) Shares(under *subject.Subject) []Goal {
	if !slices.ContainsFunc(f.Scenario.Expect, func(e script.Expectation) bool { return e.Seeds != 0 }) {
		return nil
	}
	return slices.DeleteFunc(f.Goals(under), func(g Goal) bool { return g.Seeds == 0 })
}

// Add counts a run of the goal's file. It returns the run's reading, and reports whether there is one.
func (g *Goal) Add(r *Result) (Reading, bool) {
	i := slices.IndexFunc(r.Readings, func(one Reading) bool { return one.Index == g.Index && one.Part == g.Part })
	if i < 0 {
		return Reading{}, false
	}
	one := r.Readings[i]
	g.Examined++
	g.IsMaximum = g.IsMaximum || one.IsMaximum
	pooled, figure := g.Seeds == script.Pooled, uint64(0)
	if pooled && one.Sample != nil {
		g.pool, figure = g.pool.With(one.Sample), one.Value
		g.IsMaximum = measure.IsMaximum(g.pool.Due(uint32(g.Quantile)), uint32(g.Quantile))
	}
	if one.Gap != "" && (pooled || !one.Missed) {
		g.Undecided++
		g.Gap, g.Remedy = cmp.Or(g.Gap, one.Gap), cmp.Or(g.Remedy, one.Remedy)
	}
	if one.Missed {
		g.Missed++
		if g.Missed == 1 || figure > g.worst || (figure == g.worst && r.Seed < g.Seed) {
			g.Seed, g.worst = r.Seed, figure
		}
	}
	return one, true
}

// Pooled returns the figure of a pooled limit, and the number of requests that it covers.
func (g *Goal) Pooled() (figure Reading, requests uint64) {
	quantile := uint32(g.Quantile)
	_, missed := g.pool.Exceeds(quantile)
	value := uint64(g.pool.Latency(quantile))
	if !missed { // a percentile is rounded up, but was compared exactly
		value = min(value, g.Bound)
	}
	// Requests that were given up can miss a limit that none of the waits exceeds.
	lowerBound := g.Undecided > 0 || g.pool.IsCutShort(quantile) || (missed && value < g.Bound)
	return Reading{Value: value, Missed: missed, LowerBound: lowerBound}, g.pool.Due(quantile)
}

// wholeShare is a share of 100%.
const wholeShare script.Share = 1_000_000

// Allowed returns how many of the examined runs may miss the limit.
func (g *Goal) Allowed() uint64 {
	if g.Seeds == 0 {
		return 0
	}
	return g.Examined * uint64(wholeShare-g.Seeds) / uint64(wholeShare)
}

// Needs returns the fewest examined runs that can meet the goal. For a share, one of so many may miss.
func (g *Goal) Needs() uint64 {
	if g.Seeds == 0 || g.Seeds == script.Pooled {
		return 1
	}
	return uint64((wholeShare-1)/(wholeShare-g.Seeds)) + 1
}

// Outcome compares the counts with the share. A single miss never refutes a share, however few runs were examined. The
// goal is met only if it would be with the undecided runs as misses.
func (g *Goal) Outcome() GoalOutcome {
	missed := g.Missed > g.Allowed() && (g.Seeds == 0 || g.Missed > 1)
	doubtful := g.Missed+g.Undecided > g.Allowed() && g.Undecided > 0
	if g.Seeds == script.Pooled {
		_, missed = g.pool.Exceeds(uint32(g.Quantile))
	}
	switch {
	case missed:
		return GoalMissed
	case doubtful || g.Examined < g.Needs():
		return GoalUndecided
	}
	return GoalMet
}
