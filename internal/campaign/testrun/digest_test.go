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
	d.add("second", violation(failure.TooFew, failure.Fields{}), "  replay: second", func() scenarios.Explanation {
		return scenarios.Explanation{Summary: "n1 refused", Rule: "a node grants its vote"}
	})
	require.Contains(t, d.Summary(), "  cause: n1 refused\n  broken rule: a node grants its vote\n  replay: second\n")
}

func TestSummaryStartsWithABrokenRule(t *testing.T) {
	var d Digest
	require.Empty(t, d.Summary())
	count, vote := violation(failure.TooFew, failure.Fields{}), violation(failure.SecondVote, failure.Fields{})
	require.Empty(t, d.add("first", count, "  replay: first", unexplained))
	require.Contains(t, d.Summary(), "Raft failed 1 test. Start with first:")

	require.Empty(t, d.add("second", vote, "  replay: second", unexplained))
	require.Equal(t, "second", d.add("third", vote, "  replay: third", unexplained))
	require.Regexp(t, `^Raft failed 3 tests. Start with second:\n.*second-vote.*\n  broken rule: one vote per term .*\n`+
		`  replay: second\n$`, d.Summary())
}

func TestBrokenRuleFollowsTheFields(t *testing.T) {
	was := func(role string) string {
		return brokenRule(violation(failure.LeadsWithoutCampaign, failure.Fields{Name: role}))
	}
	require.Contains(t, was("follower"), "needs votes from more than half")
	require.Contains(t, was("leader"), "sees a higher term")
}
