package clause_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/mutation/clause"
	"raftsim/internal/model/rule"
)

// figures lists the variables, steps and items of each box in the paper's Figures 2 and 13.
var figures = map[string][]string{
	"State":         {"currentTerm", "votedFor", "log", "commitIndex", "lastApplied", "nextIndex", "matchIndex"},
	"RequestVote":   {"arguments", "results", "1", "2, votedFor", "2, up-to-date log"},
	"AppendEntries": {"arguments", "results", "1", "2", "3", "4", "5"},
	"All Servers":   {"apply committed entries", "adopt a higher term"},
	"Followers":     {"respond to RPCs", "campaign after a timeout"},
	"Candidates": {
		"increment currentTerm", "vote for self", "reset the election timer", "ask all other servers",
		"lead with a majority", "follow a new leader", "campaign again after a timeout",
	},
	"Leaders": {
		"send heartbeats", "answer after applying", "send entries from nextIndex", "update nextIndex and matchIndex",
		"back up after a rejection", "commit on a majority", "commit only the current term's entries",
	},
	"InstallSnapshot": {"arguments and results", "1", "2", "3", "4", "5", "6", "7", "8"},
}

func TestEveryClauseHasARow(t *testing.T) {
	rows := map[string][]string{}
	for _, c := range clause.All() {
		rows[c.Box] = append(rows[c.Box], c.Name)
	}
	require.Equal(t, figures, rows)
}

func TestEveryClauseIsBrokenInEachRaftAndSetting(t *testing.T) {
	for _, c := range clause.All() {
		if c.Harmless != "" {
			require.Empty(t, c.Breaches, c.String())
			continue
		}
		for _, s := range clause.Settings() {
			hasMutant := func(b clause.Breach) bool { return b.Applies(s) && b.Mutant != "" }
			hasBug := func(b clause.Breach) bool { return b.Applies(s) && b.Bug != "" }
			require.True(t, slices.ContainsFunc(c.Breaches, hasMutant), "%v has no mutant for %v", c, s)
			require.True(t, slices.ContainsFunc(c.Breaches, hasBug), "%v has no bug of the test Raft for %v", c, s)
		}
	}
}

func TestBreachesNameRulesAndReasons(t *testing.T) {
	for _, b := range clause.Breaches() {
		require.NotNil(t, rule.Named(b.Rule), "%+v", b)
		require.Equal(t, b.Unless != clause.Plain, b.Because != "", "%+v", b)
	}
}
