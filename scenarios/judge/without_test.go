package judge_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
	"raftsim/raft/kv"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/internal/engine/kit"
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

	kit.RequireViolation(t, kit.Play(t, "duration: 1s", strangers), "election-safety", "")
	pass("election-safety", kit.Play(t, "duration: 1s", without("election-safety", strangers)))
	pass("one of two", kit.Play(t, "duration: 1s\nexpect: {always: [election-safety, monotonic]}", without("election-safety", strangers)))
	pass("the only one", kit.Play(t, "duration: 1s\nexpect: {always: [election-safety]}", without("election-safety", strangers)))
	kit.RequireViolation(t, kit.Play(t, "duration: 1s\nexpect: {always: [election-safety]}", without("monotonic", strangers)), "election-safety", "")

	blind := strangers
	blind.Blind = true
	pass("nothing is judged", kit.Play(t, "duration: 1s\nexpect: {always: [election-safety]}", blind))

	unelected := kit.Breaking(kit.Broken{OnReceive: func(_ *kit.Broken, m *raft.Message) bool { return m.Kind == raft.MsgVoteReply }})
	pass("progress", kit.Play(t, "duration: 2s", without("progress", unelected)))
	const late = "duration: 2s\nexpect: {by: 1s, leader: elected}"
	kit.RequireViolation(t, kit.Play(t, late, unelected), "leader-elected", "")
	kit.RequireViolation(t, kit.Play(t, late, without("leader-elected", unelected)), "progress", "")
	pass("liveness", kit.Play(t, "duration: 2s\nexpect: {liveness: {within: 2s}}", without("progress", unelected)))

	made := kit.Breaking(kit.Broken{OnRequest: func(b *kit.Broken, c replica.ClientID, q *kv.Request) bool {
		if q.Op == kv.Get {
			b.Env.Answer(c, &replica.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK, Result: kv.Result{Value: "made up"}})
		}
		return q.Op == kv.Get
	}})
	const history = "duration: 1s\nexpect: [{always: [monotonic]}, {history: linearizable}]" + kit.Clients
	kit.RequireViolation(t, kit.Play(t, history, made), "linearizability", "")
	pass("linearizability", kit.Play(t, history, without("linearizability", made)))

	// A process that is gone takes the run with it.
	panics := kit.Breaking(kit.Broken{OnTimer: func(b *kit.Broken) {
		if b.Env.Now() > time.Second {
			b.Env.Halt(errors.New("disk on fire"))
		}
	}})
	r := kit.Play(t, "duration: 2s", without("no-panic", panics))
	require.Equal(t, scenarios.Stopped, r.Verdict, r.Line())
	require.Less(t, r.Virtual, 2*time.Second)
}
