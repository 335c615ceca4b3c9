package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/observe"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// variant is the core with a leader that answers every reply of a follower that is behind, even a repeated reply. That
// is not among the habits, because a network that duplicates messages turns it into a real storm.
type variant struct {
	*core
	// refuses reports whether a follower rejects an append at once, without looking at it.
	refuses func(*variant) bool
	// onReply precedes a leader's handling of a reply.
	onReply func(*core, *follower, *message)
	// unnumbered leaves the index out of an explained reply, as in Figure 2.
	unnumbered bool

	uptime   int
	synced   raftdef.Index
	refusals []*message
}

func (v *variant) Tick() {
	v.uptime++
	v.core.Tick()
}

func (v *variant) Persisted(durable raftdef.Index) {
	v.synced = durable
	v.core.Persisted(durable)
}

func (v *variant) Step(m *message) error {
	if m.Kind == raftdef.MsgAppendEntries && m.Term == v.term && v.refuses != nil && v.refuses(v) {
		v.restartTimer()
		refusal := subject.RPC{Kind: raftdef.MsgAppendReply, Term: v.term, Refused: true}
		v.refusals, v.changed = append(v.refusals, &message{RPC: refusal, From: m.To, To: m.From}), true
		return nil
	}
	isReply := m.Kind == raftdef.MsgAppendReply || m.Kind == raftdef.MsgInstallReply
	if !isReply || v.role != raftdef.Leader || m.Term != v.term {
		return v.core.Step(m)
	}
	f, queued := v.follower(m.From), len(v.outbox)
	if v.onReply != nil {
		v.onReply(v.core, f, m)
	}
	v.handleReply(f, m)
	if len(v.outbox) == queued && (m.Refused || f.next+fewEntries <= v.commit) {
		v.replicate(f)
	}
	return nil
}

func (v *variant) Ready(out *subject.Ready[*message]) bool {
	for _, m := range v.refusals {
		out.SendNow(m.To, m)
	}
	v.refusals = nil
	return v.core.Ready(out)
}

func (v *variant) Explain(m *message, as *subject.RPC) {
	*as = m.RPC
	if v.unnumbered && m.Kind == raftdef.MsgAppendReply {
		as.Index = 0
	}
}

// recovering makes a restarted follower refuse appends for some ticks.
func recovering(ticks int) variant {
	return variant{refuses: func(v *variant) bool { return v.host.Found.Term > 0 && v.uptime < ticks }}
}

// polling makes a leader send n3 the next append as soon as n3 has accepted one.
func polling(c *core, f *follower, m *message) {
	if f.id == 3 && !m.Refused {
		c.replicate(f)
	}
}

type retryCase struct {
	habits  habits
	variant variant
	// scenario continues a timeline in which n1 is the first leader.
	scenario string
	// ticks is the number of ticks per election timeout, or 0 for the default.
	ticks int
}

func (c retryCase) run(t *testing.T, check func(scenarios.Result)) {
	const head = "name: retries\nexpect: [{by: end, replicas: identical}]\ntimeline:\n- {at: 0s, timeout: n1}\n"
	file, err := scenarios.Parse("retries.yaml", []byte(head+c.scenario))
	require.NoError(t, err)
	s := c.habits.stepped()
	s.ElectionTicks, s.Batches = c.ticks, false
	s.New = func(host *subject.Host) (subject.Core[*message], error) {
		v := c.variant
		v.core = newCore(host, c.habits)
		return &v, nil
	}
	if c.variant.unnumbered || c.variant.refuses != nil {
		s.Unjudged = []string{"refinement"}
	}
	for seed := uint64(1); seed <= 2; seed++ {
		check(file.Run(seed, scenarios.Options{Subject: s.Subject(), StopAtEvent: 2_000_000}))
	}
}

const (
	lan    = "\nnetwork: {latency: 1ms..2ms}"
	writes = "\nclients: {count: 4, rate: 50/s, mix: {put: 100%}}" + lan

	absence   = "- {during: 500ms..3500ms, crash: n3}\n"
	newLeader = absence + "- {at: 3s, timeout: n2}\n- {at: 3200ms, timeout: n2}\nduration: 8s" + writes
	// n1 returns with a few uncommitted entries at the end of its long term, after two elections.
	conflict = "- {during: 10s..12s, partition: [[n1], rest]}\n- {at: 11s, timeout: [n2, n3]}\nduration: 16s" + writes
	// n3 needs a snapshot of several hundred chunks.
	compacted = absence + "- {at: 3400ms, snapshot: [n1, n2]}\nduration: 10s" + lan +
		"\nclients: {count: 4, rate: 20/s, keys: 1000, value_size: 1KiB, mix: {put: 100%}}"
)

// Each case fails as progress/message-storm without the condition in observe/retry_loop.go that it is named after.
func TestCorrectRetriesAreNoLoop(t *testing.T) {
	tier.Require(t, tier.CI)
	for name, c := range map[string]retryCase{
		"acknowledgements rise": {habits: conflictTerm | smallAppends, scenario: conflict},
		"log grows": {
			habits: smallAppends, variant: variant{unnumbered: true},
			scenario: "- {during: 500ms..10s, crash: n3}\nduration: 14s" + writes,
		},
		"leader backs up":           {habits: stepBack, scenario: newLeader},
		"heartbeat has no position": {habits: stepBack | bareHeartbeats, scenario: newLeader},
		"pipeline ran ahead":        {habits: stepBack | pipeline, scenario: absence + "duration: 8s" + writes},
		"chunks are new":            {habits: chunkedSnapshots, scenario: compacted},
		"appends are empty":         {variant: variant{onReply: polling}, scenario: "duration: 4s" + lan},
		"requests cause the retries": {
			habits:   wholeTail,
			scenario: "- {during: 500ms..10s, cut: {from: n3, to: n1}}\nduration: 11s" + writes,
		},
		"follower waits for its disk": {
			variant:  variant{refuses: func(v *variant) bool { return v.host.ID == 3 && v.synced < v.last() }},
			scenario: "- {during: 1s..1100ms, disk: {sync: 1s}, on: n3}\nduration: 3s" + writes,
		},
		"loop is cheap": {variant: recovering(100), scenario: absence + "duration: 6s" + lan},
		"loop is brief": {
			variant: recovering(12), scenario: "- {during: 1s..2s, crash: n3}\nduration: 3s\nnetwork: {latency: 2us}",
		},
		"replies are few": {
			habits: wholeTail, variant: recovering(10), ticks: 3,
			scenario: absence + "- {at: 1s, burst: {requests: 4000, within: 2s}}\nduration: 6s" + lan +
				"\nclients: {count: 20, rate: 0/s, mix: {put: 100%}}",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.run(t, func(r scenarios.Result) { require.Equal(t, scenarios.Pass, r.Verdict, r.Line()) })
		})
	}
}

// These leaders change their messages, or get rising acknowledgements, and yet never finish.
func TestRetriesWithoutProgressAreALoop(t *testing.T) {
	for name, c := range map[string]retryCase{
		"next index stays": {
			habits: wholeTail, scenario: "duration: 10s" + writes,
			variant: variant{onReply: func(c *core, f *follower, m *message) {
				f.match = max(f.match, m.Index)
				c.advanceCommit()
				polling(c, f, m)
			}},
		},
		"repair starts again": {
			habits: conflictTerm | smallAppends, scenario: conflict,
			variant: variant{onReply: func(_ *core, f *follower, m *message) {
				if f.id == 1 && m.Index > 5*fewEntries {
					f.next, f.match, m.Index = 1, 0, 0
				}
			}},
		},
		"chunks repeat": {
			habits: chunkedSnapshots, scenario: compacted,
			variant: variant{onReply: func(_ *core, _ *follower, m *message) { m.Offset %= 5 * chunkBytes }},
		},
		"follower never recovers": {
			habits: bareHeartbeats, variant: recovering(1 << 30), scenario: absence + "duration: 8s" + writes,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c.run(t, func(r scenarios.Result) {
				require.Equal(t, "progress/message-storm", r.ID, r.Line())
				require.Contains(t, r.Detail, "keeps retrying")
			})
		})
	}
}

// Each node has several ticks per heartbeat interval, which must not count as reasons for the retries.
func TestTicksExplainNoLoop(t *testing.T) {
	c := retryCase{
		variant: recovering(1 << 30), ticks: 1000, scenario: "- {during: 1s..2s, crash: n3}\nduration: 10s" + lan,
	}
	c.run(t, func(r scenarios.Result) {
		require.Equal(t, "progress/message-storm", r.ID, r.Line())
		require.Contains(t, r.Detail, "keeps retrying")
	})
}

// rapid makes the ticks, and with them the heartbeats, 33 times as frequent as the cluster's.
const rapid = `- {during: 1s..7s, timeouts: {election: 30ms..60ms}}
- {at: 1100ms, burst: 800}
duration: 8s
cluster: {election_timeout: 1s..2s, heartbeat: 100ms}
network: {latency: 200us..1ms}
clients: {count: 20, rate: 0/s, mix: {put: 100%}}`

func TestRapidHeartbeatsAreNoLoop(t *testing.T) {
	for name, fault := range map[string]string{
		"replies are cut":  "cut: {from: n3, to: [n1, n2]}",
		"replies are held": "hold: {from: n3, to: [n1, n2]}",
	} {
		t.Run(name, func(t *testing.T) {
			c := retryCase{habits: wholeTail, scenario: "- {during: 1s..7s, " + fault + "}\n" + rapid}
			c.run(t, func(r scenarios.Result) { require.Equal(t, scenarios.Pass, r.Verdict, r.Line()) })
		})
	}
}

func TestLoopIsFoundUnderRapidHeartbeats(t *testing.T) {
	const faults = "- {during: 1s..2s, crash: n3}\n" +
		"- {during: 1s..7s, cut: {from: n3, to: [n1, n2], messages: [RequestVote]}}\n"
	c := retryCase{variant: recovering(1 << 30), scenario: faults + rapid}
	c.run(t, func(r scenarios.Result) {
		require.Equal(t, "progress/message-storm", r.ID, r.Line())
		require.Contains(t, r.Detail, "keeps retrying")
		require.Less(t, r.At, 7*time.Second)
	})
}

// The loop may be an effect of the known failure, so it is not reported. It must end the run all the same.
func TestHiddenLoopEndsTheRun(t *testing.T) {
	const known, limit = "state-machine-safety", 500_000
	o := scenarios.Options{Subject: bugs["commits-rejected-append"].subject(), Continue: []string{known}}
	o.StopAtEvent = limit
	file, err := scenarios.LoadFor(o.Subject, "cases/log-inconsistency")
	require.NoError(t, err)
	for seed := uint64(1); seed <= 20; seed++ {
		var aborted bool
		o.AtEnd = func(r *scenarios.Run) { aborted = observe.Aborted(r.Watch()) }
		r := file.Run(seed, o)
		require.Less(t, r.Events, uint64(limit), "seed %d", seed)
		if aborted && r.Property == known && len(r.Others) == 0 {
			require.Contains(t, r.NotJudged, "linearizability: after the failure "+r.ID)
			require.NotContains(t, r.Checked, "no-panic")
			return
		}
	}
	t.Fatal("no seed has a loop after the known failure")
}
