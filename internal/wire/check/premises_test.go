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

func TestFollowerIsNotBlamedForADeposedLeadersEntries(t *testing.T) {
	c := newCluster()
	c.replicated()
	c.send(appends(1, 3, 1, 2, 1, 0, 1))
	c.granted(appends(1, 2, 1, 2, 1, 0, 2))
	require.Equal(t, []string{laterEntry.Code}, c.codes)

	c.granted(appends(1, 3, 1, 3, 1, 0, 1))
	require.Equal(t, []string{laterEntry.Code, acceptedMismatch.Code}, c.codes, "other followers are still checked")
}
