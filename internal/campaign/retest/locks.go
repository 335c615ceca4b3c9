package retest

import (
	"context"
	"slices"
	"strings"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// The usual fix of a race removes the lock at which the old build was stalled, and any edit can give the name of that
// step to another lock. The saved step therefore shows no fix, whether or not it recurs.

// stallAtEveryLock repeats a run of a stall at a lock with each lock of its activity, and returns the result that
// speaks most against a fix. It returns any other run as it is. It reports false if it was interrupted.
func (t *trial) stallAtEveryLock(
	ctx context.Context, saved scenarios.Result, o scenarios.SweepOptions,
) (scenarios.Result, bool) {
	if saved.Interruption == nil || !stallsAtLock(saved.Interruption.Trial) || t.severity(&saved) >= failedOtherwise {
		return saved, true
	}
	var results []scenarios.Result
	run := func(steps []string, fault string) {
		var jobs []scenarios.Job
		for _, step := range steps {
			job, ok := t.jobAt(saved.Seed, step, fault)
			if !ok {
				return
			}
			jobs = append(jobs, job)
		}
		scenarios.Sweep(ctx, jobs, o, func(r scenarios.Result) { results = append(results, r) })
	}
	run([]string{""}, "") // it records the steps
	if len(results) == 0 || results[0].Interruption == nil {
		return saved, ctx.Err() == nil
	}
	var locks []string
	for _, step := range results[0].Interruption.Steps {
		if step.Lock && slices.Contains(step.Faults, interruption.Stall) {
			locks = append(locks, step.Name)
		}
	}
	run(locks, interruption.Stall)
	t.stalls += len(results) - 1
	if len(results) == 1 {
		results = append(results, saved)
	}
	slices.Reverse(results) // among passes, prefer a run with a stall
	worst := slices.MaxFunc(results, func(a, b scenarios.Result) int { return t.severity(&a) - t.severity(&b) })
	return worst, ctx.Err() == nil
}

func stallsAtLock(t interruption.Trial) bool {
	return t.Fault == interruption.Stall && strings.Contains(t.Step, interruption.LockVerb)
}

// jobAt returns the example's trial with another step and fault. It reports false if the example is a file with
// conditions that the built-in trial lacks.
func (t *trial) jobAt(seed uint64, step, fault string) (scenarios.Job, bool) {
	under, example := t.o.Run.Subject, t.example.File
	scenario := example.For(under, seed)
	want, _ := scenario.Interrupt()
	other := want.Trial
	other.Step, other.Fault = step, fault
	settings, builtIn := strings.CutPrefix(example.Path, want.Path())
	if !builtIn {
		settings = ""
	}
	file, err := scenarios.LoadFor(under, other.Path()+settings)
	if err != nil {
		return scenarios.Job{}, false
	}
	derived := file.For(under, seed)
	got, _ := derived.Interrupt()
	minimal := scenario.Violates() != "" && len(scenario.Timeline) == 0 && slices.Equal(want.Without, got.Without) &&
		scenario.Cluster.Nodes <= derived.Cluster.Nodes
	return scenarios.Job{File: file, Seeds: script.Seeds{{First: seed, Last: seed}}}, builtIn || minimal
}

// The results of [trial.severity].
const (
	tested = iota
	untested
	failedOtherwise
	failedAgain
)

// severity ranks a run by how much it speaks against a fix. Accepted failures do not.
func (t *trial) severity(r *scenarios.Result) int {
	worst := tested
	if r.Interruption == nil || !r.Interruption.Tested {
		worst = untested
	}
	for _, one := range violationsOf(r) {
		switch {
		case t.failure.matches(&one):
			return failedAgain
		case one.Verdict == scenarios.Inconclusive:
			worst = max(worst, untested)
		case t.o.Known.Match(triage.SymptomOf(&one)) == nil && !t.savedSeparately(&one):
			worst = failedOtherwise
		}
	}
	return worst
}

func (t *trial) savedSeparately(r *scenarios.Result) bool {
	return slices.ContainsFunc(t.o.Others, func(other Failure) bool { return other.Check != "" && other.matches(r) })
}
