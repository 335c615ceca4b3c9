package main_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
	"raftsim/scenarios/subject/server"
)

// The cut leaves the followers without any event, apart from their own timers.
const clockSetBack = `
name: clock-set-back
duration: 9s
cluster: {nodes: 3}
clients: {count: 0}
timeline:
  - {during: 4s..9s, partition: [[leader], rest]}
  - {at: 4100ms, clock: {jump: -1m}, on: all}
expect:
  - failover: "< 4s"
`

func TestBackwardStepDelaysOnlyWallClockDeadlines(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	f, err := scenarios.Parse("back.yaml", []byte(clockSetBack))
	require.NoError(t, err)
	run := func(flags ...string) scenarios.Result {
		under, err := server.Open(file, flags...)
		require.NoError(t, err)
		return f.Run(1, scenarios.Options{Subject: under})
	}
	r := run()
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Empty(t, r.Deviations)

	r = run("-option=wall-clock-deadline")
	require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
	require.NotEmpty(t, r.Deviations)
	require.Equal(t, "promises/election-late", r.Deviations[0].ID)
	require.Contains(t, r.Deviations[0].Detail, "its wall clock was set back by 1m0s")
}
