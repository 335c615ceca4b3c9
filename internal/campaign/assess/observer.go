package assess

import (
	"raftsim/scenarios"
)

// Observer follows a [Runner]. Its methods are called one at a time.
type Observer interface {
	// Planned reports a change of the plan.
	Planned(Outlook)
	// Reduced reports that the subject is so expensive that each scenario gets fewer seeds than usual.
	Reduced(seeds, usual uint64)
	// Ran reports a run, as it ended and as [Assessment.Add] has counted it. Runs arrive in the order of the plan.
	Ran(run, counted *scenarios.Result)
}

// Outlook says how much a [Runner] has to do.
type Outlook struct {
	// Runs counts the runs that are planned so far. Expected adds an estimate of those that will follow from them.
	Runs, Expected uint64
	// Stage numbers the stage in progress from 1 to Stages.
	Stage, Stages int
}

// Each is an [Observer] of runs alone. It may be nil.
type Each func(run, counted *scenarios.Result)

func (Each) Planned(Outlook)     {}
func (Each) Reduced(_, _ uint64) {}

func (e Each) Ran(run, counted *scenarios.Result) {
	if e != nil {
		e(run, counted)
	}
}

func (r *Runner) outlook() Outlook {
	o := Outlook{Runs: r.total, Expected: r.total, Stage: r.rank + 1, Stages: len(r.order)}
	for _, st := range r.order[min(r.rank, len(r.order)):] {
		estimate := r.estimatedRuns(st)
		for _, row := range r.rowsOf(st) {
			estimate -= min(estimate, row.planned)
		}
		o.Expected += estimate
	}
	return o
}
