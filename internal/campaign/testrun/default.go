package testrun

import (
	"slices"
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/scenarios"
)

// Default makes the default run of a costly subject, with all its stages. They depend on each other, so the subtests
// only report its lines afterwards. The failures are reported in t itself.
func (r *Runner) Default(t *testing.T, effort assess.Effort) {
	var files []scenarios.File
	for _, path := range slices.Concat(cases.Paths(), cases.RulePaths()) {
		f, err := scenarios.LoadFor(r.Subject, path)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	batch := triage.NewBatch(r.options(), r.Known)
	batch.Found = func(failed *scenarios.Result) {
		r.deadline.remember(t.Name() + ": " + failed.Line() + "\n" + r.Commands(t, failed))
	}
	campaign := &assess.Runner{
		Assessment: assess.New(files, r.Known), Observer: batchObserver{t, batch},
		Plan: assess.Plan{Sweep: scenarios.SweepOptions{Turns: true, Run: batch.Options}, Effort: effort, Default: true},
	}
	if err := campaign.Run(r.deadline.ctx); err != nil {
		t.Error(err)
	}
	for _, row := range campaign.Rows {
		t.Run(row.File.Path, func(t *testing.T) { reportLine(t, row.Line()) })
	}
	t.Log(campaign.RulesSummary())
	batch.Report(t.Logf, func(failed *scenarios.Result, text string) {
		f, err := scenarios.LoadFor(r.Subject, failed.File)
		if err != nil {
			t.Errorf("%s\n%v", failed.Line(), err)
			return
		}
		r.report(t, f, failed)
		t.Log(text)
	})
	if r.deadline.passed() {
		t.Error("incomplete: stopped just before -timeout; raise it, or lower -raftsim.effort")
	}
	if !t.Failed() {
		failIfUnmet(t, campaign.Decide())
	}
}

// reportLine gives a subtest the outcome of a line. Only a line that has held counts as a pass.
func reportLine(t *testing.T, l assess.Line) {
	text := l.Label() + ": " + l.Text
	switch {
	case l.Outcome == assess.Failed:
		t.Error(text)
	case l.Outcome == assess.Passed, l.Outcome == rule.Held:
		t.Log(text)
	default:
		t.Skip(text)
	}
}

// batchObserver adds the runs of a campaign to a batch.
type batchObserver struct {
	t     *testing.T
	batch *triage.Batch
}

func (batchObserver) Planned(uint64) {}

func (o batchObserver) Reduced(seeds, usual uint64) {
	o.t.Logf("the subject is expensive, so each scenario gets %d seeds instead of %d", seeds, usual)
}

func (o batchObserver) Ran(run, _ *scenarios.Result) { o.batch.Add(*run) }
