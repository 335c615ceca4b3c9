package commands

import (
	"bytes"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/guard"
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subjects/small"
)

const ledByN1 = "duration: 4s\ncluster: {nodes: 3}\nclients: {count: 2, rate: 20/s}\n" +
	"timeline: [{at: 0s, timeout: n1}]\n"

func TestRunExplainsARetryLoop(t *testing.T) {
	tier.Require(t, tier.CI)
	inFolder(t, map[string]string{"loop.yaml": "name: loop\n" + ledByN1})
	var out bytes.Buffer
	s := console.Streams{Out: &out, Err: &out, Still: true}
	s.Subject = retrying{
		rejects: func(m *small.Message) bool { return m.To == 3 && m.Term == 1 && m.Commit > 20 },
		retries: func(m *small.Message) bool { return m.Refused },
	}.subject()
	code := Execute(t.Context(), strings.Fields("run loop.yaml --seed 1 --first"), s)
	require.EqualValues(t, console.ExitViolation, code, out.String())
	require.Regexp(t, `(?s)keeps retrying.*no change: n3 does not.*wins: n3 catches up`, out.String())
}

func TestLatencyIsTriedAsACure(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 3s\ncluster: {pre_vote: false}\nnetwork: {latency: 400ms}\n"+
		"expect: {leader: elected}")
	require.Regexp(t, `(?s)no change: no leader.*without loss: a leader is established`,
		new(f.Explain(1, scenarios.Options{})).Text())
}

func TestCureThatMeetsAnotherBugNamesIt(t *testing.T) {
	for want, bug := range map[string]func(){"ended its goroutine": runtime.Goexit, "boom": func() { panic("boom") }} {
		o := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(n *scenariotest.Broken, m *raftdef.Message) bool {
			if m.Term > 1 {
				bug()
			}
			return m.Kind == raftdef.MsgAppendEntries && n.ID == 3 && n.Env.Now() > time.Second
		}})
		watchdog := &guard.Guard{Patience: guard.Patience}
		verdict.SuperviseExperiments(&o, watchdog.Supervise)
		f := scenariotest.Parse(t, strings.Replace(ledByN1, "nodes: 3", "nodes: 3, pre_vote: true", 1))
		text := new(f.Explain(1, o)).Text()
		require.Regexp(t, "isolating n1.*"+want, text)
	}
}

func TestHealthyClusterReachesTheGoalsOfRequests(t *testing.T) {
	f := scenariotest.Parse(t, ledByN1)
	run := func(o scenarios.Options) scenarios.Result { return f.Run(1, o) }
	for goal, want := range map[verdict.Goal]bool{
		{Kind: verdict.ShowWrite}:           true,
		{Kind: verdict.AnswerRead, Node: 2}: true,
		{Kind: verdict.AnswerRead, Node: 1}: false, // it is no follower
	} {
		outcome := verdict.Try(run, scenarios.Options{}, verdict.Experiment{At: time.Second, Goal: goal})
		require.Equal(t, want, outcome.Recovered, goal)
	}
}
