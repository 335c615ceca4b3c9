package timeline_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// idleLeaderReads makes a leader without pending writes serve reads from its own store.
var idleLeaderReads = scenariotest.Breaking(scenariotest.Broken{OnRequest: func(b *scenariotest.Broken, c nodeenv.ClientID, q *kv.Request) bool {
	status := b.Core().Status()
	if q.Op != kv.Get || status.Role != raftdef.Leader || status.Applied != status.LastIndex {
		return false
	}
	result := kv.Result{Value: b.Store().Get(q.Key)}
	b.Env.Answer(c, &nodeenv.Response{Session: q.Session, Seq: q.Seq, Status: kv.OK, Result: result})
	return true
}})

const probed = `
duration: 3s
clients: {rate: 0/s, probe_stale: true}
timeline: [%s]
expect:
  - history: linearizable
`

func TestProbesFindStaleReads(t *testing.T) {
	for name, fault := range map[string]string{
		"isolated": "{during: 1s..2s, partition: [[leader], rest]}",
		"paused":   "{during: 1s..2100ms, hold: {from: followers, to: leader}}, {during: 1s..2s, pause: leader}",
	} {
		t.Run(name, func(t *testing.T) {
			f := scenariotest.Parse(t, fmt.Sprintf(probed, fault))
			for seed := range uint64(10) {
				scenariotest.RequireViolation(t, f.Run(seed, scenariotest.Only(idleLeaderReads)), "linearizability", "read")
				correct := f.Run(seed, scenarios.Options{})
				require.Equal(t, scenarios.Pass, correct.Verdict, correct.Line())
			}
		})
	}
}

func TestHealthyClusterIsNotProbed(t *testing.T) {
	r := scenariotest.Play(t, fmt.Sprintf(probed, ""), scenarios.Options{})
	require.Empty(t, r.History.Operations())
	require.Contains(t, r.NotExercised, "clients: probe_stale found no node to probe")
}

// The message that deposes n1 also commits an entry of the new term. n1 may still serve the read that it had confirmed.
func TestConfirmedReadOutlivesLeadership(t *testing.T) {
	r := scenariotest.Play(t, `
duration: 690ms
cluster: {election_timeout: 10s, reads: index}
network: {latency: 6ms}
clients: {rate: 0/s, keys: 1, probe_stale: true}
timeline:
  - {at: 0s, apply: 0s..1s}
  - {at: 50ms, timeout: n2}
  - {at: 200ms, timeout: n1}
  - {during: 300ms..600ms, partition: [n1, rest]}
  - {at: 500ms, timeout: n2}
`, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

// A probe that overwrote a client's key could hide the loss of that client's write.
func TestProbesWriteOnlyTheirOwnKey(t *testing.T) {
	written := map[string]bool{}
	scenariotest.Play(t, fmt.Sprintf(probed, "{during: 1s..2s, apply: 1ms}"), scenariotest.Breaking(scenariotest.Broken{
		OnRequest: func(_ *scenariotest.Broken, _ nodeenv.ClientID, q *kv.Request) bool {
			if q.Op == kv.Put {
				written[q.Key] = true
			}
			return false
		},
	}))
	require.Equal(t, map[string]bool{"k9": true}, written, "ordinary clients use k1 to k8")
}
