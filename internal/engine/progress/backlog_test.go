package progress_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// farFollower gives n3 a link with some settings, over which it falls behind n1.
func farFollower(cluster, link, clients string) string {
	return "duration: 15s\ncluster: {" + cluster + "}\n" +
		"network: {latency: 1ms, regions: {a: [n1, n2], b: [n3]}, links: [{between: [a, b], " + link + "}]}\n" +
		"clients: {count: 4, mix: {put: 100%}, " + clients + "}\ntimeline: [{at: 0s, timeout: n1}]\n"
}

var (
	oneEntryPerTrip = farFollower("pre_vote: true, max_inflight: 1, max_entries: 1", "latency: 40ms", "rate: 50/s")
	narrowLink      = farFollower("pre_vote: true, snapshot_every: 200", "bandwidth: 8KiB/s",
		"rate: 25/s, value_size: 1KiB")
)

func TestFollowerThatKeepsGainingIsAwaited(t *testing.T) {
	for name, text := range map[string]string{
		"one entry per round trip": oneEntryPerTrip,
		"narrow link":              narrowLink,
		"snapshot in chunks": farFollower("pre_vote: true, snapshot_every: 50, snapshot_chunk: 4KiB, max_inflight: 1",
			"bandwidth: 4KiB/s", "rate: 25/s, keys: 500, value_size: 1KiB"),
	} {
		for _, expect := range []string{"", "expect: [{liveness: core}, {by: end, replicas: identical}]"} {
			r := scenariotest.Play(t, text+expect, scenarios.Options{})
			require.Equal(t, scenarios.Pass, r.Verdict, "%s: %s", name, r.Line())
			require.Contains(t, r.Exemptions, "backlog", name)
		}
	}
}

func TestEarlierGainsExcuseNoStall(t *testing.T) {
	for text, last := range map[string]raftdef.Index{oneEntryPerTrip: 2700, narrowLink: 1410} {
		stops := scenariotest.Broken{OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
			return b.ID == 3 && m.Append.PrevIndex+raftdef.Index(len(m.Append.Entries)) > last
		}}
		r := scenariotest.Play(t, text, scenariotest.Breaking(stops))
		require.Equal(t, "progress", r.Property, r.Line())
		require.Less(t, r.At, 10*time.Minute)
	}
}

// Without PreVote, n3 starts a new term during each append, and then rejects it.
func TestTrafficWithoutAGainIsAStall(t *testing.T) {
	text := farFollower("pre_vote: false", "bandwidth: 2KiB/s", "rate: 5/s, value_size: 4KiB")
	r := scenariotest.Play(t, text, scenarios.Options{})
	require.Equal(t, "progress", r.Property, r.Line())
}

func TestLogThatOutrunsItsFollowerEndsTheWait(t *testing.T) {
	seq := uint64(0)
	writesItself := scenariotest.Broken{OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
		for i := 0; i < 2 && m.From == 3 && m.Kind == raftdef.MsgAppendReply; i++ {
			seq++
			b.Replica.Request(nodeenv.ClientID(0), &kv.Request{Op: kv.Open, Seq: seq})
		}
		return false
	}}
	text := farFollower("pre_vote: true, max_inflight: 1, max_entries: 1", "latency: 40ms", "rate: 1/s")
	r := scenariotest.Play(t, text, scenariotest.Breaking(writesItself))
	require.Equal(t, "progress", r.Property, r.Line())
	require.Less(t, r.At, 10*time.Minute)
}

// The scenario's last write is lost, so the probe repeats it. Any node serves the probe's read, so the repeat may begin
// at a follower. A client's timeout there would exceed the bound.
func TestProbeFollowsARedirection(t *testing.T) {
	const text = `duration: 21s
cluster: {nodes: 7, pre_vote: true, reads: index}
clients: {count: 1, rate: 10/s, keys: 1, mix: {put: 100%}, timeout: 20s}
expect: {liveness: core}`
	loses := func(b *scenariotest.Broken, _ nodeenv.ClientID, q *kv.Request) bool {
		return q.Op == kv.Put && b.Env.Now() < 21*time.Second
	}
	scenariotest.RequireAllPass(t, scenariotest.Healed(t, 10, text,
		scenariotest.Breaking(scenariotest.Broken{OnRequest: loses})))

	redirects := func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
		if q.Op != kv.Put || q.Key == "probe" {
			return false
		}
		b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.NotLeader, Leader: b.ID%7 + 1})
		return true
	}
	for _, r := range scenariotest.Healed(t, 3, text, scenariotest.Breaking(scenariotest.Broken{OnRequest: redirects})) {
		require.Equal(t, "write-rejected", r.Code, r.Line())
	}
}
