package verdict_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestUnexpectedLearner(t *testing.T) {
	const learner, stuck = "{nodes: n4, as: learner}", "{nodes: n4, start: false}"
	for _, c := range []struct{ join, expect, code string }{
		{learner, "members: [n1, n2, n3]", "wrong-members"},
		{learner, "members: [n1, n2, n3, n4]", "wrong-members"},
		{learner, "members: [n1, n2], learners: n4", "wrong-members"},
		{learner, "leader: elected, learners: none", "wrong-learners"},
		{learner, "learners: [n3, n4]", "wrong-learners"},
		{stuck, "members: [n1, n2, n3, n4]", "wrong-members"},
	} {
		f := scenariotest.Parse(t, "duration: 2s\ntimeline: [{at: 1s, join: "+c.join+"}]\nexpect: {"+c.expect+"}")
		r := f.Run(1, scenarios.Options{})
		require.Equal(t, c.code, r.Code, c.expect)
		contains := require.Contains
		if c.join == stuck {
			contains = require.NotContains
		}
		contains(t, r.Detail, "{members: [n1, n2, n3], learners: [n4]}")
		cause := string(f.Again(&r, scenarios.Options{}).Explain().Cause)
		contains(t, cause, "the timeline asks for other members")
		require.Equal(t, c.join == stuck, cause == "a joiner has not started", cause)
	}
}

func TestMembersLeavesOutALostDisk(t *testing.T) {
	const text = `duration: 6s
timeline:
  - {at: 0s, timeout: n1}
  - {during: 1s..%s, partition: [[n3], rest]}
  - {at: 1100ms, for: 10ms, wipe: n3}
  - {at: 2s, join: n3}
expect: [{by: %s, members: [n1, n2, n3]}%s]`
	for _, early := range []string{
		fmt.Sprintf(text, "5s", "4s", ""), fmt.Sprintf(text, "6s", "5s", ", {liveness: core}"),
	} {
		r := scenariotest.Play(t, early, scenarios.Options{})
		scenariotest.RequireViolation(t, r, "members", "n3 has not joined")
	}
	r := scenariotest.Play(t, fmt.Sprintf(text, "3s", "5s", ""), scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}
