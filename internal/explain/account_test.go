package explain_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/explain"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func accountOf(t *testing.T, text string, o scenarios.Options) scenarios.Explanation {
	t.Helper()
	f := scenariotest.Parse(t, text)
	return explain.Account(f.Again(new(f.Run(1, o)), o).Replay)
}

func TestAccountHasOnlyTheExperimentsThatDiffer(t *testing.T) {
	x := accountOf(t, laggingFollower, deafWhile(func(_ *scenariotest.Broken, m *raftdef.Message) bool {
		return m.Term == 1
	}))
	require.Regexp(t, `experiments at .*no change: n3 does not.*\n.*wins: n3 catches up.*$`, x.Text())
	x = accountOf(t, laggingFollower, deafWhile(func(*scenariotest.Broken, *raftdef.Message) bool { return true }))
	require.NotRegexp(t, "experiments|neither entries", x.Text())
}
