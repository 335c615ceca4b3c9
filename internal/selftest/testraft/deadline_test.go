package main_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
	"raftsim/sim"
)

func TestAwaitedDeadlinePrecedesAWakeUpOfTheProgram(t *testing.T) {
	t.Parallel()
	var wakeUps []time.Duration
	var started []scenarios.Started
	r := scenariotest.Play(t, `
duration: 3s
timeline:
  - {during: 1s..3s, partition: [n1, rest]}
  - {at: 2s, await: {name: due, event: deadline, before: 3ms, count: 2, nodes: n1}}
  - {after: due, for: 1ms, pause: n2}`, scenarios.Options{
		Subject: openMembers(t, "plain", ""),
		AtEnd:   func(r *scenarios.Run) { started = r.Started() },
		Trace: func(e *sim.Event) {
			if e.Kind == sim.EventTimer && e.Node == 1 {
				wakeUps = append(wakeUps, e.At)
			}
		},
	})
	require.Contains(t, r.Observed, "due")
	// A thread that is already running may pass through a short wait without an event.
	due := started[1].At + 3*time.Millisecond
	require.True(t, slices.ContainsFunc(wakeUps, func(at time.Duration) bool {
		return at <= due && at >= due-1500*time.Microsecond
	}), "no wake-up at %v", due)
}
