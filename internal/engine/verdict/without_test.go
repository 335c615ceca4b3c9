package verdict_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// A property that is not to be judged ends no run, and what else is wrong comes to light.
func TestWithout(t *testing.T) {
	without := func(property string, o scenarios.Options) scenarios.Options {
		o.Without = property
		return o
	}
	pass := func(name string, r scenarios.Result) {
		require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", name, r.Line())
	}

	scenariotest.RequireViolation(t, scenariotest.Play(t, "duration: 1s", strangers), "election-safety", "")
	pass("election-safety", scenariotest.Play(t, "duration: 1s", without("election-safety", strangers)))
	pass("one of two", scenariotest.Play(t, "duration: 1s\nexpect: {always: [election-safety, monotonic]}", without("election-safety", strangers)))
	pass("the only one", scenariotest.Play(t, "duration: 1s\nexpect: {always: [election-safety]}", without("election-safety", strangers)))
	scenariotest.RequireViolation(t, scenariotest.Play(t, "duration: 1s\nexpect: {always: [election-safety]}", without("monotonic", strangers)), "election-safety", "")

	blind := strangers
	blind.Blind = true
	pass("nothing is judged", scenariotest.Play(t, "duration: 1s\nexpect: {always: [election-safety]}", blind))

	unelected := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(_ *scenariotest.Broken, m *raftdef.Message) bool { return m.Kind == raftdef.MsgVoteReply }})
	pass("progress", scenariotest.Play(t, "duration: 2s", without("progress", unelected)))
	const late = "duration: 2s\nexpect: {by: 1s, leader: elected}"
	scenariotest.RequireViolation(t, scenariotest.Play(t, late, unelected), "leader-elected", "")
	scenariotest.RequireViolation(t, scenariotest.Play(t, late, without("leader-elected", unelected)), "progress", "")
	pass("liveness", scenariotest.Play(t, "duration: 2s\nexpect: {liveness: {within: 2s}}", without("progress", unelected)))

	made := scenariotest.Breaking(scenariotest.Broken{OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
		if q.Op == kv.Get {
			b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK, Result: kv.Result{Value: "made up"}})
		}
		return q.Op == kv.Get
	}})
	const history = "duration: 1s\nexpect: {history: linearizable}" + scenariotest.Clients
	made = scenariotest.Only(made)
	scenariotest.RequireViolation(t, scenariotest.Play(t, history, made), "linearizability", "")
	pass("linearizability", scenariotest.Play(t, history, without("linearizability", made)))

	// A process that is gone takes the run with it.
	panics := scenariotest.Breaking(scenariotest.Broken{OnTimer: func(b *scenariotest.Broken) {
		if b.Env.Now() > time.Second {
			b.Env.Halt(errors.New("disk on fire"))
		}
	}})
	r := scenariotest.Play(t, "duration: 2s", without("no-panic", panics))
	require.Equal(t, scenarios.Stopped, r.Verdict, r.Line())
	require.Less(t, r.Virtual, 2*time.Second)
}
