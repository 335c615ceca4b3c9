package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

func TestTimeoutsEntryLeavesTicksOutOfStep(t *testing.T) {
	// With four ticks, two followers in step would draw the same timeout in a quarter of the failovers.
	under := subject.Stepped[*small.Message]{Name: "small", New: small.New, ElectionTicks: 4}.Subject()
	f := scenariotest.Parse(t, `
duration: 9s
cluster: {nodes: 3, election_timeout: 1s..2s, heartbeat: 250ms}
network: {latency: 1ms}
clients: {count: 0}
timeline:
  - {at: 3s, timeouts: {election: 1s..2s}}
  - {at: 4s..5s, crash: leader}`)
	split := 0
	for seed := range uint64(200) {
		r := f.Run(seed, scenarios.Options{Subject: under})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		if r.Term > 2 {
			split++
		}
	}
	require.Less(t, split, 20)
}
