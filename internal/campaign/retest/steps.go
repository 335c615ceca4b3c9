package retest

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// This file finds the step of a saved interruption in a new build. Steps are named after files and functions, which an
// edit can rename. The usual fix of a race also removes the lock at which the old build was stalled, and any edit can
// give that name to another lock, so a stall at the saved lock shows no fix even if the step recurs.

// maxLostRuns is the number of runs after which a step that has not occurred in any counts as lost.
const maxLostRuns = 3

// tryOtherSteps repeats a run with its fault at the steps that may have replaced the saved one, and returns the result
// that speaks most against a fix. It returns any other run as it is.
func (t *trial) tryOtherSteps(ctx context.Context, saved *scenarios.Result) *scenarios.Result {
	in := saved.Interruption
	if in == nil || in.Fault == "" || in.Tested && !stallsAtLock(in.Trial) || t.severity(saved) >= failedOtherwise {
		return saved
	}
	steps := recordSteps(ctx, t.example.File, saved.Seed, t.o.Run)
	recurs := slices.ContainsFunc(steps, func(s interruption.Step) bool { return s.Name == in.Step })
	if len(steps) == 0 || recurs && !stallsAtLock(in.Trial) {
		return saved
	}
	others, equivalent := substitutes(in.Trial, t.finding.Steps, steps)
	var tests []assess.Test
	for _, step := range others {
		file, ok := withStep(t.example.File, t.o.Run.Subject, step)
		if !ok {
			return saved
		}
		tests = append(tests, assess.Test{File: file, Seeds: seedList(saved.Seed)})
	}
	var results []*scenarios.Result
	t.execute(ctx, func(r *scenarios.Result) bool {
		results = append(results, r)
		return true
	}, tests...)
	t.extraRuns += len(results)
	t.tried = lists.AppendNew(t.tried, others...)
	if !recurs && equivalent {
		t.result.Moved = lists.AppendNew(t.result.Moved, others...)
		if len(tests) == 1 && !stallsAtLock(in.Trial) && interruption.KindOf(others[0]) != interruption.KindOf(in.Step) {
			t.file = tests[0].File // later sweeps need not search again
		}
	}
	if !equivalent || len(results) == 0 {
		results = slices.Insert(results, 0, saved) // a pass elsewhere says nothing about the saved step
	}
	if !equivalent && len(others) > 0 {
		t.lostRuns++
	}
	return slices.MaxFunc(results, func(a, b *scenarios.Result) int { return t.severity(a) - t.severity(b) })
}

// substitutes returns the steps at which to inject the fault of a saved trial. old names the steps of the old build, or
// is nil. equivalent reports whether they stand for the saved step: they are all locks, the same operation on the same
// file, or that operation on files that the old build did not have. Otherwise the code may just not have been reached.
func substitutes(saved interruption.Trial, old []string, steps []interruption.Step) (names []string, equivalent bool) {
	var successors []string
	was := interruption.KindOf(saved.Step)
	for _, s := range steps {
		kind := interruption.KindOf(s.Name)
		alike := s.Site != "" && kind.Actor == was.Actor && kind.Verb == was.Verb ||
			s.Lock && stallsAtLock(saved) && (was.Unguarded() || !kind.Unguarded())
		if !alike || !slices.Contains(s.Faults, saved.Fault) {
			continue
		}
		names = append(names, s.Name)
		sameKind := func(name string) bool { return interruption.KindOf(name) == kind }
		if stallsAtLock(saved) || sameKind(saved.Step) || old != nil && !slices.ContainsFunc(old, sameKind) {
			successors = append(successors, s.Name)
		}
	}
	if successors != nil {
		return successors, true
	}
	return names, false
}

func stallsAtLock(t interruption.Trial) bool {
	kind := interruption.KindOf(t.Step)
	return t.Fault == interruption.Stall && (kind.Locks() || kind.Unguarded())
}

// wholeActivity names the test of every step and fault of the example's activity, or returns "" if it has none.
func (t *trial) wholeActivity() string {
	if t.interrupted.Activity == "" {
		return ""
	}
	var name testname.Name
	if cases.At(t.example.File.Path) != nil {
		name = testname.Of(t.example.File.Path)
	}
	name.Pin, name.Source = nil, interruption.Trial{Activity: t.interrupted.Activity}.Path()
	return name.String()
}

// recordSteps runs a scenario's activity without its fault.
func recordSteps(ctx context.Context, file scenarios.File, seed uint64, o scenarios.Options) []interruption.Step {
	sc := *file.For(o.Subject, seed)
	if want, _ := sc.Interrupt(); want.Fault == "" {
		return nil
	}
	sc.Expect = slices.Clone(sc.Expect)
	for i := range sc.Expect {
		if want, ok := sc.Expect[i].Want.(script.Interrupt); ok {
			want.Step, want.Fault, want.Then = "", "", ""
			sc.Expect[i].Want = want
		}
	}
	o.Canceled = ctx.Err
	run := scenarios.File{Path: file.Path, Scenario: &sc}.Run(seed, o)
	return cmp.Or(run.Interruption, &interruption.Report{}).Steps
}

// withStep returns a scenario with its fault at another step, and reports whether there is one.
func withStep(file scenarios.File, under *subject.Subject, step string) (scenarios.File, bool) {
	if c := cases.At(file.Path); c != nil && c.Trial != nil && file.Draw != nil {
		want := *c.Trial
		want.Step = step
		other, err := scenarios.LoadFor(under, testname.Of(file.Path).WithSource(want.Path()).String())
		return other, err == nil
	}
	// The parser adds items, so the position in the text is unknown. Only the interruption accepts a step.
	for i := range file.Scenario.Expect {
		if other, err := file.Set(script.Setting{Key: fmt.Sprintf("expect.%d.step", i), Value: step}); err == nil {
			return other, true
		}
	}
	return scenarios.File{}, false
}

// describeOtherSteps says at which further steps the fault was injected.
func (t *trial) describeOtherSteps() []string {
	switch {
	case t.extraRuns == 0:
		return nil
	case stallsAtLock(t.interrupted):
		return []string{fmt.Sprintf(
			"an edit can move a lock, so each run was repeated with a stall at every lock (%d stalls)", t.extraRuns)}
	}
	return []string{fmt.Sprintf("where the step %s did not occur, its fault was injected at %s",
		t.interrupted.Step, strings.Join(t.tried, ", "))}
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
		case t.finding.matches(&one):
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
	return slices.ContainsFunc(t.o.Others, func(other Finding) bool { return other.Check != "" && other.matches(r) })
}
