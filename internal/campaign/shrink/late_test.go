package shrink_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// A violation that needs the clients to have stopped cannot be moved into the scenario's duration.
func TestViolationWhileSettlingIsShrunk(t *testing.T) {
	var lastRequest time.Duration
	idle := scenariotest.Breaking(scenariotest.Broken{
		OnRequest: func(b *scenariotest.Broken, _ nodeenv.ClientID, _ *kv.Request) bool {
			lastRequest = b.Env.Now()
			return false
		},
		OnReceive: func(b *scenariotest.Broken, _ *raftdef.Message) bool {
			if b.Core().Status().Commit > 10 && b.Env.Now() > lastRequest+time.Second {
				panic("idle")
			}
			return false
		},
	})
	f := scenariotest.Parse(t, "duration: 2s"+scenariotest.Clients+"timeline: [{at: 1s, partition: [follower, rest]}]")
	require.Greater(t, f.Run(1, idle).At, f.Scenario.Duration)
	m, err := shrink.Shrink(f, 1, shrink.Options{Run: idle, Runs: 100})
	require.NoError(t, err)
	require.Equal(t, script.NoPanic, m.Result.Property)
	certified(t, m, idle)
}

func TestStopReturnsTheScenarioSoFar(t *testing.T) {
	m, err := shrink.Shrink(parse(t, noisy), 3, shrink.Options{Stop: func() bool { return true }})
	require.NoError(t, err)
	require.False(t, m.Minimal)
	require.Less(t, m.Runs, uint64(25))
	require.Contains(t, string(m.Format()), "a smaller scenario may exist")
}
