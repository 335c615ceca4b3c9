package testrun

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/scenarios"
)

func violation(k *failure.Kind, f failure.Fields) *scenarios.Result {
	return &scenarios.Result{Verdict: scenarios.Violation, Property: k.Check, Code: k.Code, Fields: f, Detail: k.Code}
}

func unexplained() scenarios.Explanation { return scenarios.Explanation{} }

func TestSummaryTakesTheRuleFromTheExplanation(t *testing.T) {
	var d Digest
	d.add("first", violation(failure.TooMany, failure.Fields{}), "  replay: first", unexplained)
	k, _ := d.add("second", violation(failure.TooFew, failure.Fields{}), "replay", func() scenarios.Explanation {
		return scenarios.Explanation{Summary: "n1 refused", Rule: "a node grants its vote"}
	})
	require.Equal(t, "cause: n1 refused\n  broken rule: a node grants its vote\n", k.cause)
	require.Contains(t, d.Summary(), " in second:\nreplay\n")
}

func TestSummaryStartsWithABrokenRule(t *testing.T) {
	var d Digest
	require.Empty(t, d.Summary())
	count, vote := violation(failure.TooFew, failure.Fields{}), violation(failure.SecondVote, failure.Fields{})
	d.add("first", count, "  replay: first", unexplained)
	require.Regexp(t, "^Raft failed 1 test. Start with .*too-few in first:", d.Summary())
	require.False(t, d.settled())

	_, repeated := d.add("second", vote, "  replay: second", unexplained)
	require.False(t, repeated)
	require.True(t, d.settled())
	k, repeated := d.add("third", vote, "  replay: third", unexplained)
	require.True(t, repeated)
	require.Equal(t, "second", k.test)
	require.Regexp(t, `^Raft failed 3 tests. Start with .*/second-vote in second:\n  replay: second\n$`, d.Summary())
	require.Regexp(t, `^\S+/second-vote: .*\n  broken rule: one vote per term `, describe(vote))
}

func TestSearchForABrokenRuleEnds(t *testing.T) {
	count := violation(failure.TooFew, failure.Fields{})
	var byRuns, byTests Digest
	byRuns.count(enoughRuns, nil)
	byRuns.add("first", count, "", unexplained)
	byRuns.count(enoughRuns-1, nil)
	require.False(t, byRuns.settled())
	byRuns.count(1, nil)
	require.True(t, byRuns.settled())

	for _, test := range []string{"a", "a", "b", "c"} {
		require.False(t, byTests.settled())
		byTests.add(test, count, "", unexplained)
	}
	require.True(t, byTests.settled())
}

func TestBrokenRuleFollowsTheFields(t *testing.T) {
	was := func(role string) string {
		return brokenRule(violation(failure.LeadsWithoutCampaign, failure.Fields{Name: role}))
	}
	require.Contains(t, was("follower"), "needs votes from more than half")
	require.Contains(t, was("leader"), "sees a higher term")
}

func TestSummaryOfAnErrorWithoutACode(t *testing.T) {
	var d Digest
	d.add("first", &scenarios.Result{Verdict: scenarios.Error}, "replay", unexplained)
	require.Contains(t, d.Summary(), "Start with the error in first:")
}
