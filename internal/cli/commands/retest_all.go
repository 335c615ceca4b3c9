package commands

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// retestJob is one failure of a `raftsim retest`.
type retestJob struct {
	saved *retest.Failure
	// finding is set if the failure is from the last result.
	finding *recall.Finding
	test    *retest.Test
}

// retester runs one `raftsim retest`.
type retester struct {
	s        console.Streams
	f        *retestFlags
	o        retest.Options
	jobs     []*retestJob
	progress *console.Progress

	counts map[retest.Outcome]uint64
	// code is set if something other than an outcome keeps the command from passing.
	code console.Exit
	kept int
	// found lists the new failures that the retests of the last result have had.
	found []*recall.Finding
}

func retestAll(ctx context.Context, s console.Streams, paths []string, f *retestFlags) error {
	known, err := triage.LoadKnown(f.known.Value)
	if err != nil {
		return err
	}
	r := &retester{s: s, f: f, counts: map[retest.Outcome]uint64{}}
	r.o = retest.Options{Run: f.options, Workers: f.workers.Value, Limit: uint64(f.runs.Value), Known: known}
	r.o.Run.Mutant = mutant.Built
	if len(paths) == 0 {
		return r.retestLast(ctx)
	}
	saved, all, err := f.load(ctx, s, paths, known)
	if err != nil {
		return err
	}
	r.o.Others = all
	for i := range saved {
		r.jobs = append(r.jobs, &retestJob{saved: &saved[i]})
	}
	return r.run(ctx)
}

// retestLast retests the findings of the last result, and remembers the answers. Those that an earlier retest has found
// gone are included only if they are to be kept or selected, or if there are no others.
func (r *retester) retestLast(ctx context.Context) error {
	s, f := r.s, r.f
	if f.seed.Given || f.situations != "" {
		return errors.New("--seed and --situations describe the failure of a scenario; name it, or remove them")
	}
	memory := load.Memory(s)
	last := memory.Load()
	findings, loaded := last.Unverified(), last.FirstRuns()
	if f.keep.Given || f.failure != "" || len(findings) == 0 {
		findings = last.Findings
	}
	if len(findings) == 0 {
		return load.ErrNoFailure
	}
	for _, finding := range slices.Clone(findings) {
		saved, err := finding.Failure(s.Subject, load.Remembered(s))
		if err != nil {
			r.cannotLoad(last, finding, err)
			continue
		}
		saved.Rate = cmp.Or(f.failed.Value, saved.Rate)
		r.o.Others = append(r.o.Others, saved)
		if finding.Select(f.failure) != nil && r.o.Known.Match(finding.Runs[0].Symptom) == nil {
			r.jobs = append(r.jobs, &retestJob{saved: &saved, finding: finding})
		}
	}
	r.o.First = true
	outcome := r.run(ctx)
	for _, finding := range r.found {
		last.Add(finding)
	}
	last.Merge(memory.Load(), loaded)
	if !memory.Save(*last) {
		s.Sayf("the last result cannot be updated, so it may lack later failures; make the cache writable, or set %s\n",
			recall.Variable)
		return cmp.Or(outcome, error(console.Exit(console.ExitInconclusive)))
	}
	return outcome
}

// cannotLoad reports a finding without a scenario. It keeps the finding if the file exists, and so can be corrected.
func (r *retester) cannotLoad(last *recall.Result, finding *recall.Finding, reason error) {
	r.code = console.ExitInconclusive
	run := &finding.Runs[0]
	exists := func(path string) bool {
		_, err := os.Stat(path)
		return err == nil
	}
	if withoutSettings, _, _ := strings.Cut(run.Path, "@"); exists(run.Path) || exists(withoutSettings) {
		r.s.Sayf("cannot retest %s: %v\n", run.ID(), reason)
		return
	}
	r.s.Sayf("cannot retest %s, and forgetting it: %v\n", run.ID(), reason)
	last.Findings = slices.DeleteFunc(last.Findings, func(other *recall.Finding) bool { return other == finding })
}

// run tries the saved seeds of all failures before any other, so that a bug that is still there is reported at once.
func (r *retester) run(ctx context.Context) error {
	if len(r.jobs) == 0 {
		r.s.Sayf("there is nothing to retest: no saved violation%s\n", r.f.selection())
		return console.Exit(console.ExitNothingRan)
	}
	for _, job := range r.jobs {
		o := r.o
		o.Each = func(*retest.Result) {
			r.progress.SetTotal(r.planned())
			r.progress.Step(retestName(job.saved), false)
		}
		o.Other = func(run *scenarios.Result) {
			for _, other := range r.jobs {
				other.test.Refute(run)
			}
		}
		job.test = retest.New(job.saved, o)
	}
	if r.costly() {
		r.s.Sayf("retesting %s, which takes about %s if none recurs\n",
			phrase.Count(len(r.jobs), "failure"), phrase.Count(r.planned(), "run"))
	}
	r.progress = console.NewProgress(r.s, r.planned())
	defer r.progress.Stop()
	// A failure is reported as gone only at the end, because the retest of another one may still show it.
	rest := r.jobs
	for _, decided := range []func(*retest.Test) bool{
		func(x *retest.Test) bool { return x.Probe(ctx) },
		func(x *retest.Test) bool { return x.Finish(ctx).Outcome == retest.StillFails },
		func(*retest.Test) bool { return true },
	} {
		var open []*retestJob
		for _, job := range rest {
			if !decided(job.test) {
				open = append(open, job)
			} else if err := r.finish(ctx, job); err != nil {
				return err
			}
		}
		rest = open
	}
	r.progress.SetTotal(r.planned())
	r.progress.Stop()
	return r.conclude(ctx)
}

func (r *retester) costly() bool { return r.s.Subject.Capabilities().Has(capability.Costly) }

func (r *retester) planned() (runs uint64) {
	for _, job := range r.jobs {
		runs += job.test.Planned()
	}
	return runs
}

// finish completes a retest, and prints its answer.
func (r *retester) finish(ctx context.Context, job *retestJob) (err error) {
	result := job.test.Finish(ctx)
	r.counts[result.Outcome]++
	if result.Failed != nil && result.Failed.Verdict == scenarios.Error {
		r.code = console.ExitUsage
	}
	var kept []string
	var notKept error
	if result.Outcome == retest.Gone && r.f.keep.Given {
		kept, notKept = job.test.Keep(ctx, r.f.keep.Value)
		r.kept += len(kept)
	}
	r.progress.Aside(func() {
		err = r.f.print(r.s, r.title(job), job.saved, &result, kept)
		if notKept != nil {
			r.s.Sayf("raftsim: cannot keep %s: %v\n", retestName(job.saved), notKept)
			r.code = console.ExitUsage
		}
	})
	if job.finding != nil {
		r.note(ctx, job, &result, len(kept) > 0 && notKept == nil)
	}
	return err
}

// title names a failure in its answer, with its scenario if another failure has the same name.
func (r *retester) title(job *retestJob) string {
	name := retestName(job.saved)
	namesake := func(other *retestJob) bool { return other != job && retestName(other.saved) == name }
	if slices.ContainsFunc(r.jobs, namesake) {
		return name + " of " + job.saved.Examples[0].File.Path
	}
	return name
}

// note records an answer in its finding, so that replay shows a run that fails on this build.
func (r *retester) note(ctx context.Context, job *retestJob, result *retest.Result, kept bool) {
	f := job.finding
	f.Gone = result.Outcome == retest.Gone
	f.Kept = f.Gone && (f.Kept || kept)
	switch failed := result.Failed; {
	case failed == nil || failed.Verdict != scenarios.Violation:
	case result.Outcome == retest.StillFails:
		f.Latest, f.Passed = new(recall.RunOf(failed)), false
		// A partial fix makes the bug rarer, so the next retest needs more runs.
		if f.Rate.Rarer(result.Runs) && result.Reason == "" {
			f.Rate = retest.Rate{Failed: 1, Runs: result.Runs}
		}
		// A scenario that was only repeated may have a second bug, which needs its own proof of a fix.
		repeated := func(e retest.Example) bool { return e.Once && e.File.Path == failed.File }
		if slices.ContainsFunc(job.saved.Examples, repeated) {
			r.addFinding(ctx, failed)
		}
	default:
		r.addFinding(ctx, failed)
	}
}

func (r *retester) addFinding(ctx context.Context, failed *scenarios.Result) {
	found := &recall.Finding{Runs: []recall.Run{recall.RunOf(failed)}}
	recall.Measure(ctx, []*recall.Finding{found}, r.o.Run)
	r.found = append(r.found, found)
}

// conclude prints the totals and the next steps, and returns the command's outcome.
func (r *retester) conclude(ctx context.Context) error {
	out, counts := r.s.ForReport(r.f.json), r.counts
	if len(r.jobs) > 1 || r.costly() {
		cost := ""
		if r.costly() {
			cost = fmt.Sprintf(" (%s)", r.progress.Took(ctx.Err() != nil))
		}
		out.Printf("\n%s: %d gone, %d still failing, %d inconclusive%s\n", phrase.Count(len(r.jobs), "failure"),
			counts[retest.Gone], counts[retest.StillFails], counts[retest.Inconclusive], cost)
	}
	if r.kept > 0 {
		out.Printf("run the regression tests: %s\n", out.ForUser(cmdline.Command{Verb: "run", Scenario: r.f.keep.Value}))
	}
	switch {
	case counts[retest.StillFails] > 0:
		return console.Exit(console.ExitViolation)
	case counts[retest.Inconclusive] > 0:
		return cmp.Or(r.code, console.ExitInconclusive)
	case r.jobs[0].finding != nil && r.costly():
		if !r.f.keep.Given {
			out.Printf("save regression tests: add --keep DIR\n")
		}
		out.Printf("look for the next bug: %s\n", out.ForUser(cmdline.Command{Verb: "run"}))
	}
	return console.End(r.code)
}
