package assess

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"raftsim/internal/engine/compaction"
	"raftsim/internal/generate"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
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
	// run, if set, replaces a single sweep of the jobs. It calls [Runner.sweep] as often as it needs.
	run func(ctx context.Context, r *Runner, jobs []scenarios.Job) error
}

// laterStages returns the stages in their usual order.
func (r *Runner) laterStages() []*stage {
	all := []*stage{
		{
			title: "the state machine and snapshots", seeds: amount{normal: 1, thorough: 4}, run: runStateMachineStage,
			paths: []string{cases.RuleGroup + "/" + rule.IdenticalReplicas, cases.RuleGroup + "/" + rule.SnapshotRecovery},
		},
		{title: "members and leases", paths: r.memberRulePaths(), seeds: amount{normal: 1, thorough: 4}},
		{title: "unequal nodes", paths: []string{shape.Group}, seeds: amount{normal: 1, thorough: 5}, run: runShapeStage},
		{
			title: "crash points", paths: []string{cases.RuleGroup + "/" + rule.CrashRecovery},
			seeds: amount{normal: 1, thorough: 8},
		},
		{
			title: "interruptions", paths: cases.InterruptPaths(), seeds: amount{normal: 1, thorough: 1},
			run: runInterruptStage,
		},
		{
			title: "generated runs", paths: []string{scenarios.Fuzz}, seeds: amount{normal: 20, thorough: 500},
			passed: "no check failed under random and aimed faults", run: runSearch,
		},
	}
	return slices.DeleteFunc(all, func(st *stage) bool { return len(st.paths) == 0 })
}

// runStateMachineStage compares the replicas, and then tests snapshots. A small load may miss a situation by being
// short, so a longer one follows if it has.
func runStateMachineStage(ctx context.Context, r *Runner, jobs []scenarios.Job) error {
	goesOn := func() bool { return !r.stopped && !r.blocked && ctx.Err() == nil }
	r.sweep(ctx, jobs[:1])
	if goesOn() {
		r.sweep(ctx, jobs[1:])
	}
	row := r.index[jobs[1].File.Path]
	if e := &row.Evidence; goesOn() && e.Count(rule.SnapshotOverState) > 0 && e.NeedsMoreSeeds() &&
		r.snapshotLoad().Writes < cases.RepeatableWrites {
		longer := fmt.Sprintf("%s-%d-writes", row.Case.Path(), cases.RepeatableWrites)
		return r.sweepInstead(ctx, jobs[1], longer+r.Faults.Suffix())
	}
	return nil
}

// snapshotLoad returns the load under which the subject takes snapshots, or the zero load.
func (r *Runner) snapshotLoad() script.SnapshotLoad {
	return compaction.For(rule.SnapshotRecovery, r.subject(), r.Faults).Load
}

// runSearch runs the generated scenarios. Their most expensive part are the writes that lead to a snapshot, so those
// are left out if the survey has shown that they would not reach one.
func runSearch(ctx context.Context, r *Runner, jobs []scenarios.Job) error {
	faults, load := r.Faults, r.snapshotLoad()
	reachable := load.Writes > 0 && load.Writes <= generate.MaxSnapshotWrites && load.ValueSize == 0
	caps := r.subject().Capabilities()
	if !reachable && caps.Has(capability.WireLogs|capability.Writes) && !r.subject().Has(subject.Snapshots) {
		faults.Skip = slices.Compact(slices.Sorted(slices.Values(append(slices.Clip(faults.Skip), subject.FaultSnapshot))))
	}
	return r.sweepInstead(ctx, jobs[0], scenarios.Fuzz+faults.Suffix())
}

// sweepInstead runs a variant of a job's scenario, with the job's seeds and in its row.
func (r *Runner) sweepInstead(ctx context.Context, job scenarios.Job, path string) error {
	row := r.index[job.File.Path]
	file, err := scenarios.LoadFor(r.subject(), path)
	if err != nil {
		return err
	}
	row.File, r.index[file.Path] = file, row
	r.sweep(ctx, []scenarios.Job{{File: file, Seeds: job.Seeds}})
	return nil
}

// Skip is the reason why a scenario did not start. The zero value stands for an interruption.
type Skip string

func (s Skip) String() string { return cmp.Or(string(s), "interrupted") }

// The reasons why a scenario of the default run did not start.
const (
	FaultFreeFailed Skip = "the fault-free run failed"
	FailedEarlier   Skip = "skipped after a failure"
	FailedAgain     Skip = "skipped, because a run of the last result fails again"
	TooLittleEffort Skip = "this effort leaves it out; add --effort normal"
	OverLimit       Skip = "the default run reached its limit of system calls"
	firstRunFailed  Skip = "the first run ended with an error"
)

// firstStageSeeds returns the seeds with which a case or a rule starts.
func firstStageSeeds(usual script.Seeds, e Effort) script.Seeds {
	return seedSet(1, amount{1, usual.Len(), 4 * usual.Len()}.at(e))
}

// maxRuleSeeds bounds the seeds of a rule whose situations have not all occurred.
var maxRuleSeeds = amount{quick: 1, normal: 4, thorough: 20}

// addStages loads the scenarios of the later stages and gives them their rows.
func (r *Runner) addStages() error {
	r.stages = r.laterStages()
	for _, st := range r.stages {
		for _, path := range st.paths {
			file, err := scenarios.LoadFor(r.subject(), path+r.Faults.Suffix())
			if err != nil {
				return fmt.Errorf("%s: %w", st.title, err)
			}
			row := r.addRow(file, file.Scenario.Name)
			row.stage = st
			if row.Case == nil {
				row.Case = &cases.Case{Title: st.title, Happened: st.passed}
			}
		}
	}
	return nil
}

// repeatRules gives further seeds to the rules that lack a situation, one seed per round.
func (r *Runner) repeatRules(ctx context.Context) {
	for !r.stopped && !r.blocked && ctx.Err() == nil {
		var jobs []scenarios.Job
		for _, row := range r.Rules() {
			if row.stage == nil && row.NeedsMoreSeeds() && row.Runs < maxRuleSeeds.at(r.Effort) {
				jobs = append(jobs, scenarios.Job{File: row.File, Seeds: seedSet(row.Runs+1, 1)})
			}
		}
		if len(jobs) == 0 || r.calls-r.callsBefore >= 2*DefaultRunCalls*r.Effort.budgetScale() {
			return
		}
		r.sweep(ctx, jobs)
	}
}

// runStages runs all stages, or records why they do not run. first holds the jobs of the first stage.
func (r *Runner) runStages(ctx context.Context, first []scenarios.Job) error {
	for i, st := range r.orderedStages() {
		if r.stopped || i > 0 && ctx.Err() != nil {
			return nil // the rows have the reason
		}
		if reason := r.skipReason(st); reason != "" {
			for _, row := range r.rowsOf(st) {
				row.Skipped = reason
			}
			continue
		}
		r.stage, r.callsBefore = st, r.calls
		if err := r.runStage(ctx, st, first); err != nil {
			return err
		}
		if !r.stopped && ctx.Err() == nil && !slices.Contains(r.failedStages, st) {
			r.notePassed(st)
		}
	}
	return nil
}

func (r *Runner) rowsOf(st *stage) []*Row {
	return slices.DeleteFunc(slices.Clone(r.Rows), func(row *Row) bool { return row.stage != st })
}

func (r *Runner) runStage(ctx context.Context, st *stage, first []scenarios.Job) error {
	if st == nil {
		return r.runFirstStage(ctx, first)
	}
	var jobs []scenarios.Job
	for _, row := range r.rowsOf(st) {
		jobs = append(jobs, scenarios.Job{File: row.File, Seeds: r.stageSeeds(st.seeds.at(r.Effort))})
	}
	if st.run == nil {
		r.sweep(ctx, jobs)
	} else if err := st.run(ctx, r, jobs); err != nil {
		return fmt.Errorf("%s: %w", st.title, err)
	}
	r.repeatAfterLibraryBugs(ctx, r.rowsOf(st))
	return nil
}

// repeatAfterLibraryBugs gives further seeds to the rules of a stage whose tests a library's bug has cut short.
func (r *Runner) repeatAfterLibraryBugs(ctx context.Context, rows []*Row) {
	for _, row := range rows {
		for range maxRuleSeeds.at(r.Effort) {
			cutShort := row.Runs > 0 && r.libraryFailures(row.File.Path) >= row.Runs && row.Evidence.NeedsMoreSeeds()
			if !cutShort || r.stopped || r.blocked || ctx.Err() != nil {
				break
			}
			next := r.stageSeeds(1)[0].First + row.Runs
			r.sweep(ctx, []scenarios.Job{{File: row.File, Seeds: seedSet(next, 1)}})
		}
	}
}

func (r *Runner) skipReason(st *stage) Skip {
	switch {
	case r.blocked:
		return FailedEarlier
	case st != nil && st.seeds.at(r.Effort) == 0:
		return TooLittleEffort
	}
	return ""
}

// stageSeeds returns count seeds for a later stage. The first seed that the user has given selects the set.
func (r *Runner) stageSeeds(count uint64) script.Seeds {
	if len(r.Seeds) == 0 {
		return seedSet(1, count)
	}
	return seedSet(r.Seeds[0].First, count)
}

// endsStage reports whether a later stage ends before its remaining runs: after a failure, or at its limit of system
// calls once each of its scenarios has run.
func (r *Runner) endsStage() bool {
	waiting := func(row *Row) bool { return row.stage == r.stage && row.Runs == 0 }
	if r.blocked {
		r.endEarly(FailedEarlier)
		return true
	}
	if r.calls-r.callsBefore < StageCalls*r.Effort.budgetScale() || slices.ContainsFunc(r.Rows, waiting) {
		return false
	}
	for _, row := range r.Rows {
		row.limited = row.limited || row.stage == r.stage && row.Runs < row.planned
	}
	return true
}

// faultFreeFailure reports whether a result is the first run of the election case, and a failure ended it before any
// fault was injected. Every other run would only repeat that failure.
func (r *Runner) faultFreeFailure(result *scenarios.Result) bool {
	row := r.index[result.File]
	return r.done == 1 && r.blocks(result) && row.Case != nil && row.Case.Name == cases.FaultFree &&
		result.Verdict == scenarios.Violation && result.AuditAt == 0
}
