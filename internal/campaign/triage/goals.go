package triage

import (
	"fmt"
	"math"
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/script"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file describes the goals that a share of the seeds must meet.

// closeChance is the probability above which a count could be chance.
const closeChance = 0.05

// IsClose reports whether a cluster that misses a limit exactly as often as it may would give the goal's count, or one
// further from its bound, more than one time in 20. It only advises, so floating point changes no verdict.
func IsClose(g *scenarios.Goal) bool {
	if g.Seeds == 0 || g.Seeds == script.Pooled || g.Outcome() == scenarios.GoalUndecided {
		return false
	}
	logFactorial := func(k float64) float64 {
		v, _ := math.Lgamma(k + 1)
		return v
	}
	n, p := float64(g.Examined), 1-float64(g.Seeds)/1e6
	var fewer, exactly float64
	for k := 0.0; k <= float64(g.Missed); k++ {
		fewer += exactly
		exactly = math.Exp(logFactorial(n) - logFactorial(k) - logFactorial(n-k) + k*math.Log(p) + (n-k)*math.Log1p(-p))
	}
	return fewer+exactly > closeChance && 1-fewer > closeChance
}

// GoalLine returns the file and the line of a goal's expectation. The line is 0 if a setting has moved it.
func GoalLine(g *scenarios.Goal) (file string, line int) {
	return verdict.Locate(g.File.Path, g.File.Scenario, &g.File.Scenario.Expect[g.Index])
}

// CitedGoal describes a goal after its file and line, with a word such as "expected " between them.
func CitedGoal(g *scenarios.Goal, word string) string {
	file, line := GoalLine(g)
	if line > 0 {
		file += fmt.Sprint(":", line)
	}
	return fmt.Sprintf("%s: %s%v", file, word, g.Goal)
}

// GoalCount compares the misses of a goal with its share.
func GoalCount(g *scenarios.Goal) string {
	text := fmt.Sprintf("%s of %s missed it", phrase.Grouped(g.Missed), phrase.Grouped(g.Examined))
	switch {
	case g.Examined == 0:
		return "no run had anything to measure"
	case g.Seeds == script.Pooled:
		text = describePool(g)
	case g.Examined < g.Needs() && g.Outcome() == scenarios.GoalUndecided:
		text += fmt.Sprintf(", and it takes %s to tell", phrase.Grouped(g.Needs()))
	default:
		text += fmt.Sprintf(", and %s may", phrase.Grouped(g.Allowed()))
	}
	if g.Undecided > 0 {
		text += fmt.Sprintf("; in %s, %s", phrase.Count(g.Undecided, "run"), g.Gap)
	}
	if IsClose(g) {
		text += "; that is close, so other seeds could change the verdict"
	}
	if g.IsMaximum {
		text += "; " + PercentileIsMaximum
	}
	return text
}

func describePool(g *scenarios.Goal) string {
	figure, requests := g.Pooled()
	value := time.Duration(figure.Value).Round(time.Microsecond).String()
	if figure.LowerBound {
		value = ">" + value
	}
	return fmt.Sprintf("it was %s for the %s of %s", value, phrase.Count(requests, "request"),
		phrase.Count(g.Examined, "run"))
}

// PercentileIsMaximum describes [scenarios.Goal].IsMaximum.
const PercentileIsMaximum = "some runs had so few requests that this percentile is their maximum"

// GoalRemedy returns the advice for an undecided goal.
func GoalRemedy(g *scenarios.Goal) string {
	switch seeds := g.File.Scenario.Seeds; {
	case g.Examined == 0:
		return "make the timeline cause what it measures"
	case g.Undecided > 0:
		return g.Remedy
	case seeds.Len() == 1 && seeds[0].First >= g.Needs():
		return fmt.Sprintf("run more seeds: seeds: %v is one seed, so write 1..%[1]v", seeds)
	}
	return "run more seeds"
}

// MissedRun identifies a run that has missed a goal. Its name has the setting that makes the miss an ordinary
// failure, which can be explained and shrunk.
func MissedRun(g *scenarios.Goal) *scenarios.Result {
	path := g.File.Path
	if g.Seeds != 0 {
		key := "expect.seeds"
		if item := g.File.Scenario.Expect[g.Index].Item; item != script.NoItem {
			key = fmt.Sprintf("expect.%d.seeds", item)
		}
		path = testname.Name{Source: path, Settings: []script.Setting{{Key: key, Value: "100%"}}}.String()
	}
	return &scenarios.Result{File: path, Scenario: g.File.Scenario.Name, Seed: g.Seed, Verdict: scenarios.Violation}
}
