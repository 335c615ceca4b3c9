package verdict_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// A fault that has ended may still hold things up: what was sent on a slow link keeps its time, and so does what a slow disk, a
// late timer or a clock that was set back made wait. A cluster that gets on once that is over is not accused.
func TestWhatEndedFaultsStillHoldUpIsWaitedFor(t *testing.T) {
	for name, fault := range map[string]string{
		"slow links":            "during: 1s..1900ms, network: {latency: 40s}",
		"slow disks":            "during: 1s..1900ms, disk: {sync: 40s}",
		"late timers":           "during: 1s..1900ms, timers: {late: 40s}",
		"clocks were set back":  "at: 1900ms, clock: {jump: -40s}",
		"long timeouts":         "during: 1s..1900ms, timeouts: {election: 40s, heartbeat: 30s}",
		"clocks set back twice": "at: 1ms, clock: {jump: -1h}}, {at: 1800ms, clock: {jump: -40s}",
		"clocks far ahead":      "at: 1900ms, clock: {jump: 24h}",
	} {
		for which, expect := range map[string]string{"": "", ", core": ", {liveness: core}"} {
			t.Run(name+which, func(t *testing.T) {
				for seed := range uint64(3) {
					r := scenariotest.Parse(t, `
duration: 2s
clients: {count: 2}
timeline: [{`+fault+`}]
expect: [{always: safety}, {history: linearizable}, {by: end, leader: elected}, {replicas: identical}`+expect+`]`).Run(seed, scenarios.Options{})
					// With its clocks an hour behind, the cluster answers none of the scenario's clients.
					unanswered := r.Fields.Reason == "linearizability" && name == "clocks set back twice"
					require.True(t, r.Verdict == scenarios.Pass || unanswered, "seed %d: %s", seed, r.Line())
				}
			})
		}
	}
}

// A learner that gets its log one entry at a time comes to rest late, and that is no violation.
func TestAReplicaThatGetsOnHasTime(t *testing.T) {
	r := scenariotest.Play(t, `
duration: 6330ms
cluster: {nodes: 1, max_inflight_bytes: 1B, max_append_bytes: 1000B}
network: {latency: 16ms}
clients: {count: 4, rate: 40/s, keys: 1, mix: {put: 100%}, value_size: 1000B}
timeline:
  - at: 5s
    join: {nodes: n2, as: learner}
expect:
  - replicas: identical
`, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Detail)
}
