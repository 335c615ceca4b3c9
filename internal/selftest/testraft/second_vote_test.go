package main_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/cases"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/util/tier"
	"raftsim/internal/wire/check"
	"raftsim/scenarios"
)

func votesForLeader(r *scenarios.Result) bool {
	return r.Verdict == scenarios.Pass &&
		slices.ContainsFunc(r.Deviations, func(d verdict.Failure) bool { return d.Code == check.VoteForLeader.Code })
}

func TestThirdCandidateTellsAClearedVoteFromAVoteForTheLeader(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	assessed := func(flag string) *assess.Runner {
		under := openVariant(t, flag)
		tests, _, err := assess.Load(under, cases.RuleGroup+"/"+rule.OneVote)
		require.NoError(t, err)
		q := assess.Request{Tests: tests, Seeds: script.Seeds{{First: 1, Last: 2}}}
		q.Sweep.Run.Subject = under
		r := assess.NewRunner(q)
		require.NoError(t, r.Run(t.Context()))
		return r
	}
	habit := assessed("-option=vote-names-leader")
	require.Equal(t, rule.Held, habit.Rows[0].Line().Outcome, habit.Rows[0].Line().Text)
	require.Equal(t, "durable-promises/second-vote-for-leader", habit.Account().NewWarnings()[0].ID)

	bug := assessed("-bug=step-back-clears-vote").Leading()
	require.NotNil(t, bug)
	require.Equal(t, "two-votes", bug.Cause.Code)
}
