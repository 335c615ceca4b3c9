package progress_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func TestProgressOnTheWire(t *testing.T) {
	const churn = `
duration: 3s
cluster: {nodes: 5}
network: {loss: 5%}
timeline: [{during: 500ms..1s, crash: leader}, {during: 1500ms..2500ms, partition: [[leader], rest]}]
`
	toN2 := func(m *raftdef.Message) bool { return m.To == 2 && m.Kind == raftdef.MsgAppendEntries }
	for _, expect := range []string{"", "expect: {liveness: core}"} {
		for seed := range uint64(20) {
			r := scenariotest.Parse(t, churn+expect).Run(seed,
				scenariotest.OnTheWire(func(*raftdef.Message) bool { return false }))
			require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s", seed, r.Line())
			require.NotContains(t, r.Exemptions, "logs-hidden")
		}
		for code, ignore := range map[string]func(*raftdef.Message) bool{
			"no-winner": func(m *raftdef.Message) bool { return m.Kind == raftdef.MsgVoteReply },
			"follower-behind": func(m *raftdef.Message) bool {
				if toN2(m) && m.Term > 1 {
					m.Append = raftdef.AppendEntries{PrevIndex: 1, PrevTerm: 1}
				}
				return false
			},
			"not-committed": func(m *raftdef.Message) bool { return m.Kind == raftdef.MsgAppendReply },
			"follower-rejects": func(m *raftdef.Message) bool {
				if toN2(m) && m.Term > 1 {
					m.Append.PrevIndex, m.Append.PrevTerm, m.Append.Entries = 1000, m.Term, nil
				}
				return false
			},
		} {
			const text = "duration: 2s\ncluster: {nodes: 2}\ntimeline: [" +
				"{at: 0s, timeout: n1}, {during: 1s..1010ms, crash: n1}, {at: 1020ms, timeout: n1}]\n"
			t.Run(code, func(t *testing.T) {
				requireStall(t, scenariotest.Play(t, text+expect, scenariotest.OnTheWire(ignore)), code)
			})
		}
	}
}

// A transport may pair some replies and not others, which then do not show how far a follower has come.
func TestNodesThatNeverConnectHaveNoLeader(t *testing.T) {
	silent := func() scenarios.Options {
		o := scenariotest.OnTheWire(func(*raftdef.Message) bool { return false })
		boot := o.Subject.Boot
		o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
			options.Timeouts.ElectionMin, options.Timeouts.ElectionMax = time.Hour, 2*time.Hour
			return boot(id, env, options)
		}
		return o
	}
	for text, incomplete := range map[string]bool{
		"":                                true,
		`expect: {first_leader: ">= 3s"}`: false,
		"cluster: {nodes: 1}":             false, // it could lead without any message
	} {
		r := scenariotest.Play(t, "duration: 3s\n"+text, silent())
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		notes := strings.Join(r.NotExercised, "\n")
		require.Equal(t, incomplete, strings.Contains(notes, "a working cluster: no leader was elected"), notes)
	}
}

func TestRejectedHeartbeatsAloneAreNoStall(t *testing.T) {
	play := func(rejects func(*raftdef.AppendEntries) bool) scenarios.Result {
		options := scenariotest.OnTheWire(func(m *raftdef.Message) bool {
			if m.To == 2 && m.Kind == raftdef.MsgAppendEntries && rejects(&m.Append) {
				m.Append.PrevIndex, m.Append.Entries = 1000, nil
			}
			return false
		})
		options.Subject.Declared.Have |= capability.KeyValue
		return scenariotest.Play(t, "duration: 2s\ntimeline: [{at: 0s, timeout: n1}]", options)
	}
	r := play(func(a *raftdef.AppendEntries) bool { return len(a.Entries) == 0 && a.PrevIndex > 0 })
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	requireStall(t, play(func(a *raftdef.AppendEntries) bool { return a.PrevIndex > 0 }), "follower-rejects")
}

func TestUnpairedRepliesShowNoFollowerBehind(t *testing.T) {
	o := scenariotest.OnTheWire(func(*raftdef.Message) bool { return false })
	boot := o.Subject.Boot
	o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
		p, err := boot(id, env, options)
		d := p.(scenariotest.Tapped).WireTap().Dialect()
		d.Paired, d.Fields[wire.AppendReply] = true, wire.HasTerm|wire.HasOK
		return p, err
	}
	r := scenariotest.Play(t, "duration: 2s\ntimeline: [{during: 1s..1500ms, crash: leader}]", o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "logs-hidden")
}

func TestSlowCommitsAreABacklog(t *testing.T) {
	// Each election adds an entry. The wire shows one commit per second, up to a limit.
	const text = `
duration: 4s
timeline: [{repeat: 30, every: 100ms, timeline: [{at: 500ms, timeout: follower}]}]
`
	run := func(limit int64) scenarios.Result {
		return scenariotest.Play(t, text, scenariotest.Announcing(func(*raftdef.Message) bool { return false },
			func(now time.Duration, commit int64) int64 { return min(commit, int64(now/time.Second), limit) }))
	}
	r := run(1000)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "backlog")
	requireStall(t, run(22), "not-committed")
}

func TestSearchForAMatchingEntryIsABacklog(t *testing.T) {
	// n3 misses an entry for each election, and the last leader begins its search at the end of its log. It gets no
	// hints, and ignores the rejections below an index.
	const text = `
duration: 422s
cluster: {pre_vote: true, election_timeout: 200ms..400ms, heartbeat: 50ms, snapshot_every: 1000, max_append_bytes: 1B}
network: {latency: 30ms}
timeline:
  - {during: 0s..422s, crash: n3}
  - {repeat: 420, every: 1s, timeline: [{during: 1s..1010ms, crash: [n1, n2]}]}
`
	run := func(lowest raftdef.Index) scenarios.Result {
		return scenariotest.Play(t, text, scenariotest.OnTheWire(func(m *raftdef.Message) bool {
			reply := &m.AppendReply
			if m.Kind != raftdef.MsgAppendReply || reply.Success {
				return false
			}
			reply.HintTerm, reply.HintIndex = m.Term, reply.PrevIndex-1
			return reply.PrevIndex < lowest
		}))
	}
	r := run(0)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "backlog")
	requireStall(t, run(300), "follower-rejects")
}

func TestHeartbeatsWithoutACommitIndex(t *testing.T) {
	// Each new leader adds an entry, so the log ends two entries beyond a commit index of 0.
	const text = "duration: 2s\ncluster: {nodes: 2}\ntimeline: [" +
		"{at: 0s, timeout: n1}, {during: 1s..1010ms, crash: n1}, {at: 1020ms, timeout: n1}]\n"
	run := func(commit int64) scenarios.Result {
		announce := func(time.Duration, int64) int64 { return commit }
		return scenariotest.Play(t, text, scenariotest.Announcing(func(*raftdef.Message) bool { return false }, announce))
	}
	requireStall(t, run(0), "not-committed")
	r := run(-1)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.Exemptions, "commit-hidden")
}

// selfWriting is a node that proposes an entry of its own every 100 ms.
type selfWriting struct {
	scenariotest.Tapped
	env  nodeenv.Env
	next time.Duration
}

func (p *selfWriting) Receive(from raftdef.NodeID, m nodeenv.Message) {
	p.Tapped.Receive(from, m)
	if now := p.env.Now(); now >= p.next {
		p.next = now + 100*time.Millisecond
		p.Replica.Request(1, &kv.Request{Session: 1, Seq: uint64(now), Op: kv.Get, Key: "k"})
	}
}

type withoutClients struct{ nodeenv.Env }

func (withoutClients) Answer(nodeenv.ClientID, *nodeenv.Response) {}

func TestLogThatGrowsByItselfIsNoBacklog(t *testing.T) {
	o := scenariotest.OnTheWire(func(m *raftdef.Message) bool {
		if m.To == 3 && m.Kind == raftdef.MsgAppendEntries {
			m.Append = raftdef.AppendEntries{}
		}
		return false
	})
	boot := o.Subject.Boot
	o.Subject.Boot = func(id raftdef.NodeID, env nodeenv.Env, options nodeenv.Options) (nodeenv.Process, error) {
		p, err := boot(id, withoutClients{env}, options)
		return &selfWriting{Tapped: p.(scenariotest.Tapped), env: env}, err
	}
	r := scenariotest.Play(t, "duration: 2s\ncluster: {nodes: 3, snapshot_every: 100000}\n"+
		"timeline: [{at: 0s, timeout: n1}]\nexpect: {replicas: identical}", o)
	requireStall(t, r, "follower-behind")
	require.Greater(t, r.Commits, uint64(20))
	require.NotContains(t, r.Exemptions, "backlog")
}
