package timeline_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

func mustPass(t *testing.T, text string, seed uint64, o scenarios.Options) scenarios.Result {
	t.Helper()
	f, err := scenarios.Parse("timing.yaml", []byte("name: timing\nduration: 3s\n"+text))
	require.NoError(t, err)
	r := f.Run(seed, o)
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	return r
}

func TestLatencyPerLink(t *testing.T) {
	var got [4][4]int64
	mustPass(t, `
cluster: {nodes: 4}
network:
  latency: 1ms
  regions: {us: [n1, n2], eu: [n3, n4]}
  links:
    - {between: [us, eu], latency: 9ms}
    - {between: [eu, eu], latency: 2ms}
    - {from: n4, to: us, latency: 7ms}
timeline:
  - {during: 1s..2s, network: {latency: 50ms}}
  - {at: 1s, network: {latency: 3ms, from: n1, to: region(eu)}}
`, 1, scenarios.Options{AtEnd: func(r *scenarios.Run) {
		for from := range raftdef.NodeID(4) {
			for to := range raftdef.NodeID(4) {
				if from != to {
					got[from][to] = r.World().Link(from+1, to+1).Latency.Max.Milliseconds()
				}
			}
		}
	}})
	require.Equal(t, [4][4]int64{{0, 1, 3, 3}, {1, 0, 9, 9}, {9, 9, 0, 2}, {7, 7, 2, 0}}, got)
}

func TestTailDelaysItsShareOfMessages(t *testing.T) {
	// A request and its answer are two messages, so about 7% of the requests are delayed. None blocks the next one.
	m := mustPass(t, `
cluster: {nodes: 1}
network: {latency: 1ms, tail: {share: 3.5%, delay: 40ms}}
clients: {count: 100, rate: 10/s}
timeline: [{at: 0s, disk: {sync: 0s}}, {at: 0s, timeout: n1}]
expect: {latency: {p90: "<= 2ms"}}
`, 1, scenarios.Options{}).Measurements
	require.InEpsilon(t, 42*time.Millisecond, m.LatencyP99, 0.01)
}

func TestRandomTimeCoversItsRange(t *testing.T) {
	var starts []time.Duration
	for seed := range uint64(50) {
		r := mustPass(t, "timeline: [{at: 1s..2s, for: 20ms, pause: leader}]", seed,
			scenarios.Options{AtEnd: func(r *scenarios.Run) { starts = append(starts, r.Started()[0].At) }})
		require.Equal(t, 20*time.Millisecond, r.Measurements.Failover)
	}
	require.InDelta(t, 1.05, slices.Min(starts).Seconds(), 0.05)
	require.InDelta(t, 1.95, slices.Max(starts).Seconds(), 0.05)
}

func TestSlowApplyDelaysAnswersButNotHeartbeats(t *testing.T) {
	stepped := subject.Stepped[*small.Message]{Name: "small", New: small.New}.Subject()
	for _, under := range []*subject.Subject{nil, stepped} {
		r := mustPass(t, `
network: {latency: 1ms}
clients: {timeout: 2s}
timeline: [{at: 0s, apply: 400ms}, {during: 1ms..2ms, crash: all}]
expect: [{history: linearizable}, {replicas: identical}, {leaderless: "<= 0s"}]
`, 1, scenarios.Options{Subject: under})
		require.Empty(t, r.NotExercised)
		require.InDelta(t, 0.405, r.Measurements.LatencyP50.Seconds(), 0.005)
	}
}

func TestBatchDelay(t *testing.T) {
	run := func(cluster string) scenarios.Result {
		return mustPass(t, "cluster: {"+cluster+"}\nnetwork: {latency: 10ms}\nclients: {count: 40, rate: 20/s}",
			1, scenarios.Options{})
	}
	off, usual, long := run("batch_delay: 0"), run("batch_delay: 5ms"), run("batch_delay: 20ms")
	require.Equal(t, run("").Fingerprint, run("batch_delay: "+replica.DefaultBatchDelay.String()).Fingerprint)
	require.Greater(t, off.RPCs, 2*usual.RPCs)
	require.Greater(t, usual.RPCs, long.RPCs)
	require.Less(t, off.Measurements.LatencyP50, usual.Measurements.LatencyP50)
}
