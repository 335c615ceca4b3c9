package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
)

func TestOnlyRulesAboutTermsAndVotesSurviveBrokenLogs(t *testing.T) {
	for _, k := range []*failure.Kind{failure.TwoLeaders, acceptedMismatch, logChanged} {
		require.True(t, BreaksLogs(k.Check, k.Code), k.Code)
	}
	for _, k := range []*failure.Kind{failure.TwoVotes, commitUnacknowledged} {
		require.False(t, BreaksLogs(k.Check, k.Code), k.Code)
	}
	require.True(t, NeedsLogs(committedReplaced.Check, committedReplaced.Code))
	require.False(t, NeedsLogs(voteForgotten.Check, voteForgotten.Code))
}
