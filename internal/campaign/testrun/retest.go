package testrun

import (
	"cmp"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
)

// Retest gives each saved failure a subtest, which fails unless the failure is gone. Any run can refute the fix of
// another failure, so the first subtest makes the runs of all.
func (r *Runner) Retest(t *testing.T, saved []retest.Finding) {
	batch := retest.NewBatch(saved, retest.Options{Run: Guarded(t, r.options()), Known: r.Known, Others: saved})
	var results map[int]retest.Result
	for i := range saved {
		t.Run(cmp.Or(saved[i].ID(), filepath.Base(saved[i].Examples[0].File.Path)), func(t *testing.T) {
			if results == nil {
				r.deadline.skipIfPassed(t)
				results = maps.Collect(batch.Answers(r.deadline.ctx))
			}
			r.reportRetest(t, &saved[i], results[i])
		})
	}
}

func (r *Runner) reportRetest(t *testing.T, saved *retest.Finding, result retest.Result) {
	gaps := retest.Gaps(result).In(triage.TestView)
	for _, line := range slices.Concat(result.Warnings, gaps.Lines(), result.Caveats) {
		t.Log(line)
	}
	switch {
	case result.Outcome == retest.Gone:
		t.Logf("gone: %s; the situation arose in %d", result.Tally(), result.Provoked)
	case result.Outcome == retest.Inconclusive && r.deadline.passed():
		t.Error("incomplete: stopped just before -timeout; raise it")
	case result.Reason != "":
		t.Errorf("%s: %s", result.Outcome, result.Reason)
	default:
		t.Errorf("%s: %s", result.Outcome, saved.ID())
	}
	if result.Failed != nil {
		r.report(t, result.File, result.Failed)
	}
}
