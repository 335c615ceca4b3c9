// Package testrun runs scenario files as subtests of go test, with the verdicts that raftsim run gives them.
package testrun

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/util/testcache"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Config configures a [Runner].
type Config struct {
	// Subject is nil for the built-in Raft.
	Subject *subject.Subject
	// Options are given to every run, with Subject.
	Options scenarios.Options
	// Known may be nil.
	Known *triage.Known
	// Commands returns the lines that tell how to repeat a failed run of a test.
	Commands func(t *testing.T, r *scenarios.Result) string
	// Explain adds the events that led to a failure.
	Explain bool
	// Shrink adds the smallest scenario that fails in the same way.
	Shrink bool
	// Root is the directory to which the files' paths are relative, or "" for the current one.
	Root string
}

func (c *Config) options() scenarios.Options {
	o := c.Options
	o.Subject = c.Subject
	return o
}

// Runner runs scenarios in the subtests of one test, one after another.
type Runner struct {
	Config
	deadline *deadline
	// all holds the runs of every subtest so far.
	all *assess.Assessment
}

// New returns a runner for the subtests of t. It fails t if -timeout leaves no time for some of them.
func New(t *testing.T, c Config) *Runner {
	return &Runner{Config: c, deadline: newDeadline(t), all: assess.New(nil, c.Known)}
}

// Conclude fails a test whose subtests have together shown too little for a pass, as raftsim run would.
func (r *Runner) Conclude(t *testing.T) {
	r.all.Unimplemented = r.Subject.Capabilities().Unimplemented
	if !t.Failed() {
		failIfUnmet(t, r.all.Decide())
	}
}

func failIfUnmet(t *testing.T, d obligation.Decision) {
	for i := range d.Unmet {
		t.Errorf("inconclusive: %s; go test -v shows more", triage.DescribeUnmet(&d.Unmet[i]))
	}
}

// concludeRow applies the obligations that the runs of one subtest have together.
func (r *Runner) concludeRow(t *testing.T, a *assess.Assessment) {
	r.all.Include(a)
	row := a.Rows[0]
	if !t.Failed() {
		failIfUnmet(t, obligation.Decide(triage.Runs(a.Verdicts), row.Obligations()))
	}
	if row.Case == nil || t.Failed() {
		return
	}
	if l := row.Line(); l.Incomplete() { // it must not count as a pass
		t.Skip(l.Label() + ": " + l.Text)
	}
}

// Job is a scenario to run.
type Job struct {
	File scenarios.File
	// Seeds is nil for the file's own.
	Seeds script.Seeds
	// UntilReached continues with the file's later seeds until every `sometimes` state is reached. Seeds must then be
	// the file's first seeds.
	UntilReached bool
	// Digest, if set, records the failures. One of a kind that it already has is then reported briefly.
	Digest *Digest
}

// Run runs a scenario in a subtest, and reports its failures there.
func (r *Runner) Run(t *testing.T, job Job) {
	f := job.File
	r.deadline.skipIfPassed(t)
	r.checkApplies(t, f)
	if f.Scenario.Mutant != "" {
		r.runMutant(t, job)
		return
	}
	batch := triage.NewBatch(r.options(), r.Known)
	assessment := assess.New([]scenarios.File{f}, r.Known)
	batch.Each = func(run *scenarios.Result) { assessment.Add(run) }
	batch.Found = func(failed *scenarios.Result) {
		r.deadline.remember(t.Name() + ": " + failed.Line() + "\n" + r.Commands(t, failed))
	}
	summary := batch.Sweep(r.deadline.ctx, scenarios.Job{File: f, Seeds: job.Seeds})
	if job.UntilReached && !summary.Interrupted {
		r.reachStates(batch, f, &summary)
	}
	logf := t.Logf
	if job.Digest != nil && !testing.Verbose() {
		// go test would show the notes only beside a failure, which has caused most of them.
		logf = func(string, ...any) {}
	}
	batch.Report(logf, func(failed *scenarios.Result, text string) {
		t.Fail() // even if -run filters out the subtest
		if r.reportRepeat(t, job, failed) {
			return
		}
		t.Run(fmt.Sprintf("seed=%d", failed.Seed), func(t *testing.T) {
			r.report(t, f, failed)
			t.Log(text)
		})
	})
	for _, u := range summary.Unreached {
		t.Errorf("%s: %s", u.File.Path, triage.Unreached(u))
	}
	for _, u := range summary.Unconfirmed {
		t.Log(triage.Unconfirmed(u))
	}
	if summary.Interrupted {
		seeds := job.Seeds
		if seeds == nil || job.UntilReached {
			seeds = f.Scenario.Seeds
		}
		t.Errorf("incomplete: stopped after %d of %d seeds, just before -timeout; raise it, or run fewer seeds",
			summary.Runs, seeds.Len())
	}
	r.concludeRow(t, assessment)
}

// reportRepeat adds a failure to the job's digest, if it has one. If an earlier test had the same kind of failure, it
// prints two lines and returns true. With -artifacts, every failure gets its full report.
func (r *Runner) reportRepeat(t *testing.T, job Job, failed *scenarios.Result) bool {
	if job.Digest == nil {
		return false
	}
	commands := r.Commands(t, failed)
	earlier := job.Digest.add(t.Name(), failed, commands, func() scenarios.Explanation {
		if r.deadline.passed() {
			return scenarios.Explanation{}
		}
		return job.File.Explain(failed.Seed, scenarios.Options{Subject: r.Subject, Failure: failed.Selector})
	})
	if keep := flag.Lookup("test.artifacts"); earlier == "" || keep != nil && keep.Value.String() == "true" {
		return false
	}
	replay, _, _ := strings.Cut(commands, "\n")
	t.Errorf("%s, as in %s\n%s", failed.ID, earlier, replay)
	return true
}

// checkApplies ends the test unless the subject can run the file.
func (r *Runner) checkApplies(t *testing.T, f scenarios.File) {
	for _, notice := range f.Scenario.Notices {
		t.Log(notice)
	}
	if of := f.Scenario.Subject; of != "" {
		notice, err := r.Subject.Plays(of)
		if err != nil {
			t.Fatalf("cannot run %s: %v; move the file to the tests of that Raft, or remove its subject key", f.Path, err)
		}
		if notice != "" {
			t.Log(notice)
		}
	}
	if reason := f.Skip(r.Subject); reason != "" {
		t.Skip(reason)
	}
}

// reachStates runs the seeds that follow those of a summary, until every `sometimes` state is reached.
func (r *Runner) reachStates(batch *triage.Batch, f scenarios.File, summary *scenarios.Summary) {
	var missing []scenarios.Unreached
	for _, e := range f.Scenario.Expect {
		some, _ := e.Want.(script.Sometimes)
		for _, state := range some.States {
			if summary.Reached[f.Path][state] == 0 {
				missing = append(missing, scenarios.Unreached{File: f, State: state})
			}
		}
	}
	place := uint64(0)
	for seed := range f.Scenario.Seeds.All() {
		place++
		if place <= summary.Runs {
			continue
		}
		if len(missing) == 0 {
			break
		}
		if r.deadline.passed() {
			summary.Interrupted = true
			return
		}
		result := f.Run(seed, batch.Options)
		batch.Add(result)
		summary.Runs++
		missing = slices.DeleteFunc(missing, func(u scenarios.Unreached) bool {
			return slices.Contains(result.Reached, u.State)
		})
	}
	summary.Unreached = missing
}

// report fails a test with a failed run. It repeats the run only if time remains.
func (r *Runner) report(t *testing.T, f scenarios.File, failed *scenarios.Result) {
	t.Helper()
	if r.deadline.passed() {
		t.Error(strings.TrimSpace(describe(failed) + "\n" + r.Commands(t, failed) + "\n" + failed.Stack))
		return
	}
	r.Report(t, f, failed, r.options())
}

// Report fails a test with a run's failure, its commands and its artifacts. o holds the options of that run.
func (c *Config) Report(t *testing.T, f scenarios.File, failed *scenarios.Result, o scenarios.Options) {
	t.Helper()
	o.Failure = failed.Selector
	text := describe(failed) + "\n" + c.Commands(t, failed)
	if failed.Property == verdict.Determinism { // another run would not show the same events
		t.Error(text)
		return
	}
	if c.Explain {
		if x := f.Explain(failed.Seed, o); len(x.Lines) > 0 {
			text += "\n" + x.Text()
		}
	}
	t.Error(text)
	if failed.Stack != "" {
		t.Log(failed.Stack)
	}
	paths, err := f.WriteArtifacts(t.ArtifactDir(), failed.Seed, o)
	if err != nil {
		t.Error(err)
	}
	t.Logf("artifacts (kept with -artifacts): %v", paths)
	if c.Shrink {
		shrinkFailure(t, f, failed, o)
	}
}

// runMutant passes a scenario that names a mutant to raftsim run, which builds the mutated Raft.
func (r *Runner) runMutant(t *testing.T, job Job) {
	f := job.File
	if !r.Subject.Capabilities().Has(capability.Mutants) {
		t.Fatalf("cannot run %s: it needs the mutant %s of the built-in Raft, but this test is of %v; remove its mutant key",
			f.Path, f.Scenario.Mutant, r.Subject)
	}
	if err := testcache.DependOnModule(); err != nil {
		t.Fatal(err)
	}
	args := []string{"run", BuiltInProgram, "run"}
	if job.Seeds != nil {
		args = append(args, "--seeds", job.Seeds.String())
	}
	if r.Known != nil {
		known, err := filepath.Abs(r.Known.Path)
		if err != nil {
			t.Fatal(err)
		}
		args = append(args, "--known", known)
	}
	cmd := exec.CommandContext(r.deadline.ctx, "go", append(args, "--", f.Path)...)
	cmd.Dir, cmd.WaitDelay = r.Root, minReserve/4
	out, err := cmd.CombinedOutput()
	switch {
	case err == nil:
		t.Logf("%s", out)
	case r.deadline.passed():
		t.Errorf("incomplete: raftsim run %s was stopped just before -timeout; raise it\n%s", f.Path, out)
	default:
		t.Errorf("raftsim run %s: %v\n%s", f.Path, err, out)
	}
}
