package retest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/failure"
	"raftsim/scenarios"
)

func TestSavedFindingMatchesByAFormerCode(t *testing.T) {
	was := failure.TwoVotes
	saved := triage.Symptom{Verdict: scenarios.Violation, Check: was.Check, Code: was.Code}
	saved.Fields.Storage.Class = failure.UnsyncedData
	for _, f := range []Finding{
		{Check: was.Check}, {Check: was.Check, Code: was.Code}, {Runs: []FailedRun{{Symptom: saved}}},
	} {
		r := scenarios.Result{Verdict: scenarios.Violation, Property: "monotonic", Code: "vote-for-earlier-term"}
		require.False(t, f.matches(&r), "this failure never had that code")
		r.Fields = failure.Formerly(r.Fields, was)
		require.True(t, f.matches(&r))
	}
}
