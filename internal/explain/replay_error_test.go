package explain_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain"
	"raftsim/internal/model/script"
)

func TestBrokenRecordingExplainsNothing(t *testing.T) {
	failed := &verdict.Result{Verdict: verdict.Violation, Property: script.Progress, Detail: "stalled"}
	p := explain.Again(&script.Scenario{}, verdict.Options{}, func(verdict.Options) verdict.Result {
		return verdict.Result{Verdict: verdict.Error, Detail: "the testbed panicked"}
	}, failed)
	require.Equal(t, explain.Explanation{Summary: "stalled"}, p.Explain())
	require.ErrorContains(t, p.Err(), "the testbed panicked")
}
