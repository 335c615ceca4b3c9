package testrun

import (
	"context"
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/scenarios/subject"
)

// CheckStartup fails a test that would pass although the subject's start-up check has a failure that is not known.
func CheckStartup(tb testing.TB, under *subject.Subject, known *triage.Known) {
	if tb.Failed() {
		return
	}
	// The test's context has ended by the time of its cleanup.
	switch failed, err := assess.StartupFailure(context.Background(), under, known); {
	case err != nil:
		tb.Error(err)
	case failed != nil:
		tb.Errorf("the start-up check has failed with %s, which %s repeats with seed %d:\n%s",
			failed.ID, failed.File, failed.Seed, failed.Line())
	}
}
