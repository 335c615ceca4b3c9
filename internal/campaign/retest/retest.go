// Package retest decides whether a new build has fixed a saved failure.
//
// Any edit of the subject gives a seed another run, so one pass of the saved seed proves nothing. A retest runs the
// saved scenarios with so many seeds that an unfixed build is unlikely to pass them all.
package retest

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// Failure is one failure of the old build.
type Failure struct {
	// Check and Code identify it. An empty Code matches every code, and an empty Check every violation.
	Check, Code string
	// Rate is how often the old build failed in this way.
	Rate Rate
	// Examples are the scenarios in which it did. There is at least one.
	Examples []Example
}

// Example is a scenario that the old build failed.
type Example struct {
	File scenarios.File
	// Seeds are the seeds that failed, if they are known.
	Seeds []uint64
	// Faults are the kinds of fault that took effect in the old run, if they are known.
	Faults []string
}

// ID names the failure as --failure does. It is empty if any violation matches.
func (f *Failure) ID() string {
	if f.Code == "" {
		return f.Check
	}
	return f.Check + "/" + f.Code
}

func (f *Failure) matches(r *scenarios.Result) bool {
	return r.Verdict == scenarios.Violation && cmp.Or(f.Check, r.Property) == r.Property &&
		cmp.Or(f.Code, r.Code) == r.Code
}

// Outcome is the answer for one failure.
type Outcome string

// The outcomes of a retest.
const (
	Gone         Outcome = "gone"
	StillFails   Outcome = "still fails"
	Inconclusive Outcome = "inconclusive"
)

// Options configures a retest.
type Options struct {
	// Run is passed to every run.
	Run scenarios.Options
	// Workers is the number of parallel runs, or 0 for one per CPU. It does not affect the result.
	Workers int
	// Limit bounds the runs for one failure. 0 selects a limit that suits the subject.
	Limit uint64
	// Known lists failures that are accepted. It may be nil.
	Known *triage.Known
	// Others are the saved failures that are retested beside this one. A run continues after them.
	Others []Failure
	// Each, if set, is called after every run.
	Each func(r *Result)
}

// Result is the result of retesting one failure.
type Result struct {
	Outcome Outcome
	// Needed is the number of passes that show a fix.
	Needed uint64
	// AssumedOneIn is set if the old rate is unknown. The retest then covers bugs that fail one run in so many.
	AssumedOneIn uint64
	// Runs counts the runs, and Provoked those that passed although the situation of the old failure arose.
	Runs, Provoked uint64
	// Reason says why the result is inconclusive.
	Reason string
	// OverLimit reports that the limit of runs is the reason.
	OverLimit bool
	// Failed is the run that still fails or, in an inconclusive result, a run with another failure. It may be nil.
	Failed *scenarios.Result
}

// firstFreshSeed is above the default seeds of a scenario. The old build has passed some of those.
const firstFreshSeed = 1001

// budget returns the default limit of runs, and the rate of one in n that is assumed if the old one is unknown.
func budget(caps capability.Set) (limit, oneIn uint64) {
	if caps.Has(capability.Costly) {
		return 1000, 20
	}
	return 100_000, 200
}

// Run retests a failure. It stops at the first run that still fails.
func Run(ctx context.Context, f *Failure, o Options) Result {
	limit, oneIn := budget(o.Run.Subject.Capabilities())
	t := &trial{failure: f, o: o, limit: cmp.Or(o.Limit, limit)}
	if f.Rate.Known() {
		t.result.Needed = f.Rate.needed()
		// The situation arose at least as often as the old build failed.
		t.provokeAtLeast = max(1, t.result.Needed*f.Rate.Failed/f.Rate.Runs)
	} else {
		t.result.Needed, t.result.AssumedOneIn = neededForOneIn(oneIn), oneIn
		t.provokeAtLeast = minRuns
	}
	// Twice the runs leave room for a situation that has become rarer.
	t.limit = min(t.limit, 2*t.result.Needed)

	options := o.Run
	options.Continue = o.Known.Continue()
	for i := range o.Others {
		if other := &o.Others[i]; other.Check != "" && other.ID() != f.ID() {
			options.Continue = append(options.Continue, other.ID())
		}
	}
	sweep := scenarios.SweepOptions{Workers: o.Workers, Turns: true, Run: options}
	if f.Check == verdict.Determinism {
		sampler := &triage.Sampler{Options: options}
		sweep.Verify = func(ctx context.Context, _ uint64, file scenarios.File, r *scenarios.Result) {
			sampler.Repeat(ctx, file, r)
		}
	}
	running, stop := context.WithCancel(ctx)
	defer stop()
	scenarios.Sweep(running, t.jobs(), sweep, func(r scenarios.Result) {
		if t.done() {
			return // the run was in flight when the retest ended
		}
		t.add(&r)
		if o.Each != nil {
			o.Each(&t.result)
		}
		if t.done() {
			stop()
		}
	})
	return t.conclude()
}

// trial counts the runs of one retest.
type trial struct {
	failure *Failure
	o       Options
	// limit bounds the runs. provokeAtLeast is the number of passes in which the situation must arise.
	limit, provokeAtLeast uint64

	result Result
	// missing says why the first unprovoked run did not count.
	missing string
	// ended is set by a run that still fails, or by an error, which the other seeds would repeat.
	ended bool
}

// jobs returns the saved runs, which are the most likely to fail, and then fresh seeds of their scenarios.
func (t *trial) jobs() []scenarios.Job {
	var jobs []scenarios.Job
	for _, e := range t.failure.Examples {
		var seeds script.Seeds
		for _, seed := range e.Seeds {
			seeds = append(seeds, script.SeedRange{First: seed, Last: seed})
		}
		seeds = append(seeds, script.SeedRange{First: firstFreshSeed, Last: firstFreshSeed + t.limit})
		jobs = append(jobs, scenarios.Job{File: e.File, Seeds: seeds})
	}
	return jobs
}

func (t *trial) enough() bool {
	return t.result.Runs >= t.result.Needed && t.result.Provoked >= t.provokeAtLeast
}

func (t *trial) done() bool { return t.ended || t.enough() || t.result.Runs >= t.limit }

func (t *trial) add(r *scenarios.Result) {
	t.result.Runs++
	failures, counts := violationsOf(r), true
	for i := range failures {
		one := &failures[i]
		known := t.o.Known.Match(triage.SymptomOf(one)) != nil
		saved := slices.ContainsFunc(t.o.Others, func(other Failure) bool { return other.Check != "" && other.matches(one) })
		switch {
		case t.failure.matches(one) && (!known || t.failure.Check != ""):
			t.result.Outcome, t.result.Failed, t.ended = StillFails, one, true
			return
		case known || saved:
		case one.Verdict == scenarios.Inconclusive:
			t.missing, counts = cmp.Or(t.missing, one.Line()), false
		default:
			t.result.Failed, counts = cmp.Or(t.result.Failed, one), false
			t.ended = t.ended || one.Verdict == scenarios.Error
		}
	}
	if !counts {
		return
	}
	i := slices.IndexFunc(t.failure.Examples, func(e Example) bool { return e.File.Path == r.File })
	if missing := t.failure.missing(&t.failure.Examples[max(i, 0)], r, len(failures) > 0); missing != "" {
		t.missing = cmp.Or(t.missing, missing)
		return
	}
	t.result.Provoked++
}

// violationsOf returns a run's failures as they would be if the scenario expected none, as a minimal file does.
func violationsOf(r *scenarios.Result) []scenarios.Result {
	one := *r
	switch {
	case r.Verdict == scenarios.Pass && r.Property != "":
		one.Verdict = scenarios.Violation
	case r.Property != scenarios.ExpectedViolation:
		return triage.Failures(r)
	case r.Code == failure.NotReproduced.Code:
		return nil
	case r.Finding != nil:
		one.Property, one.Code, one.Detail = r.Finding.Property, r.Finding.Code, r.Finding.Detail
	}
	return []scenarios.Result{one}
}

func (t *trial) conclude() Result {
	r := t.result
	if r.Outcome == StillFails {
		return r
	}
	r.Outcome = Inconclusive
	switch {
	case r.Failed != nil:
		r.Reason = "the new build fails in another way, which may hide the saved failure or be the same bug"
	case t.enough():
		r.Outcome = Gone
	case r.Runs < t.limit:
		r.Reason = fmt.Sprintf("interrupted after %d of %d runs", r.Runs, r.Needed)
	case r.Runs < r.Needed:
		r.OverLimit = true
		r.Reason = fmt.Sprintf("no failure in %d runs, but only %d would show a fix", r.Runs, r.Needed)
	default:
		r.Reason = fmt.Sprintf("the situation arose in %d of %d runs, and %d are needed: %s",
			r.Provoked, r.Runs, t.provokeAtLeast, t.missing)
	}
	return r
}
