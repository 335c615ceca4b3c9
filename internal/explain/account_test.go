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

func TestOutageIsExplainedFromWithin(t *testing.T) {
	const downtime = `downtime: "< 400ms"`
	for _, c := range []struct{ fault, expect, has, lacks string }{
		{"during: 1s..4s, cut: {from: rest, to: n1}", downtime,
			`until 4s.*state at 2\.\d+s.*n1 is a leader.*cannot receive from n2 and n3`, "because"},
		{"during: 1s..4s, pause: all", downtime, `majority after 1s, until 4s.*state at 2\.\d+s.*is paused`, "is a leader"},
		{"during: 1s..4s, disk: {sync: 3s}", downtime, "because commits were waiting for disk syncs", "catch up"},
		{"at: 1s, crash: n1", downtime, "client 1 .* until its timeout", "elected only"},
		{"at: 1s, crash: n1", `failover: "< 50ms"`, "n1 crashes.*becomes leader.*state at", "could run|wider"},
		{"at: 1s, crash: n1}, {during: 1s..4s, cut: {from: all, to: all, messages: [RequestVote]}", downtime,
			`\d+ have no winner.*is a candidate`, "because"},
	} {
		x := accountOf(t, "duration: 6s\nclients: {count: 1}\ntimeline: [{at: 0s, timeout: n1}, {"+c.fault+"}]\n"+
			"expect: {"+c.expect+"}", scenarios.Options{})
		require.Regexp(t, "(?s)"+c.has, x.Text())
		require.NotRegexp(t, c.lacks, x.Text())
	}
}

func TestActionsDisplaceNoEvidence(t *testing.T) {
	x := accountOf(t, "duration: 2s\nexpect: {failover: '< 50ms'}\ntimeline:\n- {at: 1s, crash: leader}\n"+
		"- {repeat: 9, every: 10ms, timeline: [{at: 500ms, apply: 1ms}]}", scenarios.Options{})
	require.Regexp(t, `(?s)(applying.*){9} crashes.*becomes candidate`, x.Text())
}
