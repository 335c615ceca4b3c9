package assess

import (
	"cmp"
	"context"
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// This file orders a default run by the subject's earlier results. No run is left out for having passed before.

// firstStage is the title of the cases and rules in a [History].
const firstStage = "cases and rules"

// History says how far earlier default runs have come. The zero value gives the usual order.
type History struct {
	// Failed is the title of the stage at which the last run failed. Passed lists the stages that some build has passed.
	Failed string
	Passed []string
	// Trials lists the interruptions that have passed since their stage was last completed.
	Trials []string
}

// RunID names a run.
type RunID struct {
	Path string
	Seed uint64
}

// IDOf names a run as its replay command does.
func IDOf(run *scenarios.Result) RunID { return RunID{verdict.ReplayCommand(run).Scenario, run.Seed} }

// Job returns the job that consists of the run.
func (id RunID) Job(file scenarios.File) scenarios.Job {
	return scenarios.Job{File: file, Seeds: script.Seeds{{First: id.Seed, Last: id.Seed}}}
}

func titleOf(st *stage) string {
	if st == nil {
		return firstStage
	}
	return st.title
}

// orderStages puts the stage that failed first, then those that have never passed, cheapest first, and then the rest.
func (r *Runner) orderStages(later []*stage) {
	r.order = append([]*stage{nil}, later...)
	if r.History.Failed == "" && len(r.History.Passed) == 0 {
		return
	}
	rank := func(st *stage) []uint64 {
		switch title := titleOf(st); {
		case title == r.History.Failed:
			return []uint64{0}
		case slices.Contains(r.History.Passed, title):
			return []uint64{2}
		case st == nil: // the others explain a basic bug poorly
			return []uint64{1}
		}
		return []uint64{1, r.estimatedRuns(st)}
	}
	slices.SortStableFunc(r.order, func(a, b *stage) int { return slices.Compare(rank(a), rank(b)) })
}

// estimatedRuns predicts the number of a stage's runs.
func (r *Runner) estimatedRuns(st *stage) (runs uint64) {
	trials, shaped := programTrials, shapedProgramTrials
	if r.stepped() {
		trials, shaped = stagedCoreTrials, shapedCoreTrials
	}
	for _, row := range r.rowsOf(st) {
		switch {
		case row.IsActivity():
			return trials.at(r.Effort)
		case row.IsShapes():
			return (uint64(len(shape.Pairs(shape.All))) + shaped.at(r.Effort)) * row.Seeds.Len()
		}
		runs += row.Seeds.Len()
	}
	return runs
}

// noteRun adds a run to the history.
func (r *Runner) noteRun(run *scenarios.Result) {
	h, row := &r.History, r.index[run.File]
	if r.blocks(run) && !slices.Contains(r.failedStages, row.stage) {
		r.failedStages = append(r.failedStages, row.stage)
		h.Failed = titleOf(r.failedStages[0])
	}
	if run.Verdict != scenarios.Pass {
		return
	}
	if id := IDOf(run); slices.Contains(r.Suspects, id) {
		r.Cleared = append(r.Cleared, id)
	}
	if in := run.Interruption; in != nil && in.Fault != "" && r.Default && row.IsActivity() && r.costly() {
		h.Trials = lists.AppendNew(h.Trials, in.Path())
	}
}

// notePassed adds a completed stage to the history.
func (r *Runner) notePassed(st *stage) {
	h := &r.History
	h.Passed = lists.AppendNew(h.Passed, titleOf(st))
	if h.Failed == titleOf(st) {
		h.Failed = ""
	}
	if slices.ContainsFunc(r.rowsOf(st), (*Row).IsActivity) {
		h.Trials = nil
	}
}

// repeatSuspects repeats the runs that failed last time, and ends the command at the first that fails again. The
// others are not counted, so a pass consists of the planned runs alone.
func (r *Runner) repeatSuspects(ctx context.Context) {
	for _, id := range r.Suspects {
		file, err := scenarios.LoadFor(r.subject(), id.Path)
		if err != nil || r.stopped {
			continue // an error means that the name is of another release, or of a deleted file
		}
		row := r.rowFor(file)
		if row == nil {
			continue
		}
		alone := NewRunner(Request{
			Tests: []Test{{File: file, Seeds: id.Job(file).Seeds}}, Sweep: r.Sweep, Known: r.Known, Exact: true,
		})
		alone.Observer = Each(func(run, _ *scenarios.Result) {
			if run.Verdict == scenarios.Pass {
				r.Cleared = append(r.Cleared, id)
			}
			if run.Verdict == scenarios.Violation && r.blocks(run) {
				r.plan(row.with(file, id.Seed))
				r.stopped = true
				r.record(*run)
				r.stop(FailedAgain)
			}
		})
		r.err = cmp.Or(r.err, alone.Run(ctx))
	}
}

// rowFor returns the row in which this default run would count a scenario, or nil if it would not run it.
func (r *Runner) rowFor(file scenarios.File) *Row {
	c := cmp.Or(cases.At(file.Path), &cases.Case{})
	name := testname.Of(file.Path)
	i := slices.IndexFunc(r.Rows, func(row *Row) bool {
		if name.Shape != (shape.Shape{}) {
			return row.IsShapes()
		}
		return row.File.Scenario.Name == file.Scenario.Name ||
			row.IsRule() && c.Rule != nil && c.Rule.Name == row.Case.Rule.Name
	})
	if i < 0 || file.Draw == nil || !name.HasModifiers(testname.Name{Faults: r.Faults}) || r.Rows[i].Skipped != "" {
		return nil
	}
	return r.Rows[i]
}

// tryNewFirst runs the trials that no earlier build has passed, and then the others. Each part may use up the stage's
// limit, so together they include every trial that the usual order reaches.
func (s *activitySweep) tryNewFirst(ctx context.Context, trials []interruption.Trial) {
	var untried, passed []interruption.Trial
	for _, t := range trials {
		if slices.Contains(s.History.Trials, t.Path()) {
			passed = append(passed, t)
		} else {
			untried = append(untried, t)
		}
	}
	spent := s.calls
	s.try(ctx, untried...)
	if len(passed) > 0 {
		s.calls = spent
		s.try(ctx, passed...)
	}
}
