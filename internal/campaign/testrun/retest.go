package testrun

import (
	"slices"
	"testing"

	"raftsim/internal/campaign/retest"
)

// Retest fails a test unless a saved failure is gone. all lists the failures that are retested beside it.
func (r *Runner) Retest(t *testing.T, saved *retest.Failure, all []retest.Failure) {
	r.deadline.skipIfPassed(t)
	result := retest.Run(r.deadline.ctx, saved, retest.Options{Run: r.options(), Known: r.Known, Others: all})
	for _, line := range slices.Concat(result.Warnings, result.NotExercised, result.Caveats) {
		t.Log(line)
	}
	switch {
	case result.Outcome == retest.Gone:
		t.Logf("gone: %s; the situation arose in %d", result.Tally(), result.Provoked)
	case r.deadline.passed():
		t.Error("incomplete: stopped just before -timeout; raise it")
	case result.Reason != "":
		t.Errorf("%s: %s", result.Outcome, result.Reason)
	default:
		t.Errorf("%s: %s", result.Outcome, saved.ID())
	}
	if result.Failed == nil {
		return
	}
	same := func(e retest.Example) bool { return e.File.Path == result.Failed.File }
	if i := slices.IndexFunc(saved.Examples, same); i >= 0 {
		r.report(t, saved.Examples[i].File, result.Failed)
	} else { // the fault was injected at another step
		t.Logf("%s --seed %d: %s", result.Failed.File, result.Failed.Seed, result.Failed.Line())
	}
}
