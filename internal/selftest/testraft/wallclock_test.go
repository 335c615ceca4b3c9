package main_test

import (
	"fmt"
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

const clockCorrected = `
name: clock-corrected
duration: 7s
cluster: {nodes: 3}
clients: {count: 0}
timeline:
  - {during: 4s..5s, clock: {offset: %s}}
expect:
  - {during: 4s..7s, elections: 0}
`

func TestOffsetAdvancesOnlyWallClockDeadlines(t *testing.T) {
	t.Parallel()
	file := buildServer(t)
	correct := withFlags(t, file, "-option=polls-deadline")
	broken := withFlags(t, file, "-option=polls-deadline,wall-clock-deadline")
	for _, offset := range []string{"-5s", "5s"} {
		f, err := scenarios.Parse("corrected.yaml", fmt.Appendf(nil, clockCorrected, offset))
		require.NoError(t, err)
		r := f.Run(1, correct)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Empty(t, r.Deviations)
		require.NotContains(t, r.Exemptions, "timers-suspended")

		for seed := uint64(1); seed <= 6 && len(r.Deviations) == 0; seed++ { // a heartbeat may precede the next poll
			r = f.Run(seed, broken)
		}
		require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
		require.NotEmpty(t, r.Deviations)
		require.Equal(t, "promises/election-early", r.Deviations[0].ID)
		require.Contains(t, r.Deviations[0].Detail, "its wall clock was set ahead by 5s")
	}
}
