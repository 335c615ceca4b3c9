package assess

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
)

func TestLibraryMechanismDoesNotBlockLaterStages(t *testing.T) {
	const path = "rules/higher-term"
	own := violation(path, "monotonic/sent-entry-from-later-term")
	resembling, proven := own, own
	resembling.Fields.LibraryEvidence = "this resembles a known bug"
	proven.Fields.LibraryBug, proven.Fields.LibraryEvidence = "hashicorp/deposed-leader", "n1 led term 2"

	r := &Runner{Assessment: assessmentOf(t, resembling, own, proven)}
	require.True(t, r.blocks(&own))
	require.False(t, r.blocks(&resembling))
	require.False(t, r.blocks(&proven))
	require.EqualValues(t, 2, r.libraryFailures(path))
}

func TestRuleCutShortByLibraryGetsAnotherSeed(t *testing.T) {
	const path = "rules/higher-term"
	for evidence, runs := range map[string]uint64{"this resembles a known bug": 2, "": 1} {
		failed := violation(path, "monotonic/sent-entry-from-later-term")
		failed.Fields.LibraryEvidence = evidence
		r := &Runner{Assessment: assessmentOf(t, failed), Observer: Each(nil), sampler: &triage.Sampler{}}
		r.Effort = Normal
		row := r.index[path]
		r.repeatAfterLibraryBugs(t.Context(), row)
		require.Equal(t, runs, row.Runs)
	}
}
