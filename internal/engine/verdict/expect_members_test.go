package verdict_test

import (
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
		contains(t, string(f.Again(&r, scenarios.Options{}).Explain().Cause), "the timeline asks for other members")
	}
}
