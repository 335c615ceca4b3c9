package recall

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// maxRuns bounds the runs of a finding.
const maxRuns = 5

// Finding is one bug, with some of the runs that have shown it.
type Finding struct {
	// Runs is never empty. The first shows the bug best.
	Runs []Run
	// Rate is how often the first run's scenario failed. Steps lists the steps of its activity, if they are known.
	Rate  retest.Rate
	Steps []string
	// Measured is set once Rate is known to be that of one scenario, although other seeds of its name generate others.
	Measured bool
	// Latest is the run with which a retest has last shown it, or nil.
	Latest *Run
	// Passed is set once a later `raftsim run` has passed its first run, Gone once a retest has shown a fix, and Kept
	// once that has written a regression test.
	Passed, Gone, Kept bool
	// Reported is set if the result's report describes it.
	Reported bool
}

// Run is a failed run.
type Run struct {
	assess.RunID
	// Selector is the --failure that its replay needs, or "".
	Selector   string
	Symptom    triage.Symptom
	Situations []string
	Events     uint64
}

// RunOf describes the first failure of a run.
func RunOf(r *scenarios.Result) Run {
	return Run{assess.IDOf(r), r.Selector, triage.SymptomOf(r), triage.Situations(r), r.Events}
}

// ID names the run's check and code.
func (r *Run) ID() string {
	return (&retest.Failure{Check: r.Symptom.Check, Code: r.Symptom.Code}).ID()
}

// Replay returns the command that replays the run.
func (r *Run) Replay() cmdline.Command {
	return cmdline.Command{Verb: "replay", Scenario: r.Path, Seeds: cmdline.Seed(r.Seed), Failure: r.Selector}
}

// FindingsOf returns a finding for each bug of the subject in a report, with its rate among all runs.
func FindingsOf(report *fuzz.Report) (all []*Finding) {
	for _, bug := range report.Bugs() {
		first := bug.Groups[0]
		if first.Verdict != string(scenarios.Violation) || first.Property == scenarios.ExpectedViolation {
			continue
		}
		f := &Finding{Rate: retest.Rate{Failed: min(first.Count, report.Runs), Runs: report.Runs}}
		for i := range maxRuns { // every symptom comes before any repetition
			for _, g := range bug.Groups {
				if i < len(g.Failures) {
					f.AddRuns(savedRun(&g.Failures[i]))
				}
			}
		}
		all = append(all, f)
	}
	return all
}

func savedRun(f *fuzz.Failure) Run {
	c := cmdline.Parse(f.Replay)
	return Run{assess.RunID{Path: c.Scenario, Seed: f.Seed}, c.Failure, fuzz.SymptomOf(f), f.Situations, f.Events}
}

// AddRuns appends the runs that the finding lacks, up to its limit.
func (f *Finding) AddRuns(runs ...Run) {
	for _, run := range runs {
		same := func(other Run) bool { return other.RunID == run.RunID && other.ID() == run.ID() }
		if len(f.Runs) < maxRuns && !slices.ContainsFunc(f.Runs, same) {
			f.Runs = append(f.Runs, run)
		}
	}
}

// Prefer makes a run the first, if its cause is one of the finding's.
func (f *Finding) Prefer(run Run) {
	if others := f.Runs; slices.Contains(f.causes(), retest.LastingCause(run.Symptom)) {
		f.Runs = []Run{run}
		f.AddRuns(others...)
	}
}

// Select returns the run to replay for a value of --failure, which may be "". It returns nil if there is none.
func (f *Finding) Select(failure string) *Run {
	for _, run := range append([]Run{*cmp.Or(f.Latest, &f.Runs[0])}, f.Runs...) {
		if slices.Contains([]string{"", run.ID(), run.Symptom.Check, run.Selector}, failure) {
			return &run
		}
	}
	return nil
}

func (f *Finding) causes() (causes []triage.Cause) {
	for _, run := range f.Runs {
		causes = lists.AppendNew(causes, retest.LastingCause(run.Symptom))
	}
	return causes
}

// Loader loads the scenario of a remembered run.
type Loader func(path string) (scenarios.File, error)

// Failure returns the finding for a retest. The scenario of its first run has to show the fix, and the other runs are
// only repeated.
func (f *Finding) Failure(under *subject.Subject, load Loader) (retest.Failure, error) {
	first := f.Runs[0]
	rate := f.Rate.Measured()
	file, err := load(first.Path)
	if err == nil && retest.Varies(file, under, first.Seed) {
		file, err = load(fmt.Sprintf("seed-%d:%s", first.Seed, first.Path))
		if !f.Measured {
			rate = retest.Rate{}
		}
	}
	if err != nil {
		return retest.Failure{}, err
	}
	examples := []retest.Example{{
		File: file, Seeds: []uint64{first.Seed}, Faults: first.Symptom.Faults, Situations: first.Situations, Steps: f.Steps,
	}}
	for _, run := range append([]Run{*f.Select("")}, f.Runs[1:]...) {
		i := slices.IndexFunc(examples, func(e retest.Example) bool { return e.File.Path == run.Path })
		if run.RunID == first.RunID {
			continue
		}
		if i >= 0 {
			examples[i].Seeds = lists.AppendNew(examples[i].Seeds, run.Seed)
		} else if other, err := load(run.Path); err == nil { // the first scenario suffices if this one was deleted
			examples = append(examples, retest.Example{File: other, Seeds: []uint64{run.Seed}, Once: true})
		}
	}
	return retest.Failure{
		Check: first.Symptom.Check, Code: first.Symptom.Code, Causes: f.causes(), Rate: rate, Examples: examples,
	}, nil
}

const (
	// measureCalls is the number of system calls for the rates of one result, which take about two CPU seconds.
	measureCalls = assess.DefaultRunCalls / 32
	// maxMeasured bounds the findings that get further runs.
	maxMeasured = 8
)

// Measure records what a retest needs to know of the failing build, which will be gone by then: how often each finding
// fails, and the steps of its activity.
func Measure(ctx context.Context, findings []*Finding, o scenarios.Options) {
	load := func(path string) (scenarios.File, error) { return scenarios.LoadFor(o.Subject, path) }
	calls := int64(measureCalls)
	for _, f := range findings[:min(len(findings), maxMeasured)] {
		saved, err := f.Failure(o.Subject, load)
		if err != nil || ctx.Err() != nil {
			continue // a retest assumes a low rate
		}
		e := &saved.Examples[0]
		e.Rate = f.Rate
		if e.File.Path != f.Runs[0].Path || !e.Rate.Known() { // the other runs were of other scenarios
			e.Rate = retest.Rate{Failed: 1, Runs: 1}
		}
		calls -= saved.Measure(ctx, e, o, calls)
		f.Rate, f.Measured, f.Steps = e.Rate, true, retest.StepNames(ctx, e.File, e.Seeds[0], o)
	}
}
