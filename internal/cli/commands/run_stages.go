package commands

import (
	"context"
	"fmt"
	"slices"

	"raftsim/internal/generate"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// stage is a part of the default run that follows the cases and rules. It starts only if nothing has failed, so a user
// with a bug hears of it early, and the cost is paid only where a pass is about to be claimed.
type stage struct {
	// title names the stage in results.
	title string
	// paths lists the names of its scenarios. Each gets a line: that of its [cases.Case] if it has one, and otherwise
	// one with the stage's title and the text passed.
	paths  []string
	passed string
	// seeds is the number of seeds for each scenario. At 0, the stage does not run.
	seeds amount
	// run, if set, replaces a single sweep of the jobs. It calls [runner.sweep] as often as it needs.
	run func(ctx context.Context, r *runner, jobs []scenarios.Job) error
}

// laterStages returns the stages in the order in which they run.
func laterStages() []*stage {
	return []*stage{
		stateMachineStage(),
		{
			title: "crash points", paths: []string{cases.RuleGroup + "/" + rule.CrashRecovery},
			seeds: amount{normal: 1, thorough: 8}, run: runCrashPoints,
		},
		{
			title: "generated runs", paths: []string{scenarios.Fuzz}, seeds: amount{normal: 50, thorough: 500},
			passed: "no check failed under random and aimed faults", run: runSearch,
		},
	}
}

// runCrashPoints selects the scenario whose writes reach the threshold that the previous stage has found.
func runCrashPoints(ctx context.Context, r *runner, jobs []scenarios.Job) error {
	return r.sweepInstead(ctx, jobs[0], cases.CrashPath(r.snapshotLoad)+r.f.faults.selection().Suffix())
}

// runSearch runs the generated scenarios. Their most expensive part are the writes that lead to a snapshot, so those
// are left out if an earlier stage has shown that they would not reach one.
func runSearch(ctx context.Context, r *runner, jobs []scenarios.Job) error {
	faults, load := r.f.faults.selection(), r.snapshotLoad
	reachable := load.Writes > 0 && load.Writes <= generate.MaxSnapshotWrites && load.ValueSize == 0
	caps := r.s.Subject.Capabilities()
	if !reachable && caps.Has(capability.WireLogs|capability.Writes) && !r.s.Subject.Has(subject.Snapshots) {
		faults.Skip = slices.Compact(slices.Sorted(slices.Values(append(slices.Clip(faults.Skip), subject.FaultSnapshot))))
	}
	return r.sweepInstead(ctx, jobs[0], scenarios.Fuzz+faults.Suffix())
}

// sweepInstead runs a variant of a job's scenario, with the job's seeds and in its row.
func (r *runner) sweepInstead(ctx context.Context, job scenarios.Job, path string) error {
	row := r.table.index[job.File.Path]
	file, err := scenarios.LoadFor(r.s.Subject, path)
	if err != nil {
		return err
	}
	row.file, r.table.index[file.Path] = file, row
	r.sweep(ctx, []scenarios.Job{{File: file, Seeds: job.Seeds}})
	return nil
}

// The reasons why a scenario of the default run did not start.
const (
	faultFreeFailed = "the fault-free run failed"
	failedEarlier   = "skipped after a failure"
	tooLittleEffort = "add --effort normal"
)

// firstStageSeeds returns the seeds with which a case or a rule starts.
func firstStageSeeds(usual script.Seeds, e effort) script.Seeds {
	return seedSet(1, amount{1, usual.Len(), 4 * usual.Len()}.at(e))
}

// maxRuleSeeds bounds the seeds of a rule whose situations have not all occurred.
var maxRuleSeeds = amount{quick: 1, normal: 4, thorough: 20}

// addStages loads the scenarios of the later stages and gives them their rows.
func (r *runner) addStages() error {
	r.stages = laterStages()
	for _, st := range r.stages {
		for _, path := range st.paths {
			file, err := scenarios.LoadFor(r.s.Subject, path+r.f.faults.selection().Suffix())
			if err != nil {
				return fmt.Errorf("%s: %w", st.title, err)
			}
			row := r.table.addRow(file, file.Scenario.Name)
			row.stage = st
			if row.basic == nil {
				row.basic = &caseTally{Case: &cases.Case{Title: st.title, Happened: st.passed}}
			}
		}
	}
	return nil
}

// repeatRules gives further seeds to the rules that lack a situation, one seed per round.
func (r *runner) repeatRules(ctx context.Context) {
	for !r.stopped && !r.blocked && ctx.Err() == nil {
		var jobs []scenarios.Job
		for _, row := range r.table.rules() {
			if row.needsMoreSeeds() && row.runs < maxRuleSeeds.at(r.effort) {
				jobs = append(jobs, scenarios.Job{File: row.file, Seeds: seedSet(row.runs+1, 1)})
			}
		}
		if len(jobs) == 0 || r.calls() >= 2*defaultRunCalls*r.effort.budgetScale() {
			return
		}
		r.sweep(ctx, jobs)
	}
}

// needsMoreSeeds reports whether another seed could complete the test of a rule.
func (r *row) needsMoreSeeds() bool {
	outcome, _, _ := r.ruleOutcome()
	return r.runs > 0 && r.basic.evidence.NeedsMoreSeeds() && (outcome == rule.Partly || outcome == rule.NotProvoked)
}

// runStages runs the later stages, or records why they do not run.
func (r *runner) runStages(ctx context.Context) error {
	for _, st := range r.stages {
		rows := slices.DeleteFunc(slices.Clone(r.table.rows), func(row *row) bool { return row.stage != st })
		if r.stopped || ctx.Err() != nil {
			return nil // the rows have the reason
		}
		if reason := r.skipReason(st); reason != "" {
			for _, row := range rows {
				row.notRun = reason
			}
			continue
		}
		var jobs []scenarios.Job
		for _, row := range rows {
			jobs = append(jobs, scenarios.Job{File: row.file, Seeds: r.stageSeeds(st.seeds.at(r.effort))})
		}
		r.stage, r.callsBefore = st, r.calls()
		if st.run == nil {
			r.sweep(ctx, jobs)
		} else if err := st.run(ctx, r, jobs); err != nil {
			return fmt.Errorf("%s: %w", st.title, err)
		}
	}
	return nil
}

func (r *runner) skipReason(st *stage) string {
	switch {
	case r.blocked:
		return failedEarlier
	case st.seeds.at(r.effort) == 0:
		return tooLittleEffort
	}
	return ""
}

// stageSeeds returns count seeds for a later stage. The first seed that the user has given selects the set.
func (r *runner) stageSeeds(count uint64) script.Seeds {
	if len(r.seeds) == 0 {
		return seedSet(1, count)
	}
	return seedSet(r.seeds[0].First, count)
}

// endsStage reports whether a later stage ends before its remaining runs: after a failure, or at its limit of system
// calls once each of its scenarios has run.
func (r *runner) endsStage() bool {
	waiting := func(row *row) bool { return row.stage == r.stage && row.runs == 0 }
	if r.blocked {
		r.table.endEarly(failedEarlier)
		return true
	}
	if r.calls()-r.callsBefore < stageCalls*r.effort.budgetScale() || slices.ContainsFunc(r.table.rows, waiting) {
		return false
	}
	for _, row := range r.table.rows {
		row.limited = row.limited || row.stage == r.stage && row.runs < row.planned
	}
	return true
}

// faultFreeFailure reports whether a result is the first run of the election case, and a failure ended it before any
// fault was injected. Every other run would only repeat that failure.
func (r *runner) faultFreeFailure(result *scenarios.Result) bool {
	row := r.table.index[result.File]
	return r.blocked && r.progress.done == 1 && row.basic != nil && row.basic.Name == cases.FaultFree &&
		result.Verdict == scenarios.Violation && result.AuditAt == 0
}

// skippedStages returns the titles of the later stages without a run.
func (t *Table) skippedStages() (titles []string) {
	for _, r := range t.rows {
		ran := func(other *row) bool { return other.stage == r.stage && other.runs > 0 }
		if r.stage != nil && !slices.ContainsFunc(t.rows, ran) && !slices.Contains(titles, r.stage.title) {
			titles = append(titles, r.stage.title)
		}
	}
	return titles
}
