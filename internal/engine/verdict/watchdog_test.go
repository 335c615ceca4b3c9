package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
	"raftsim/sim"
)

// The worker of an adapter's command advances the simulation itself, to notice a subject that hangs.
func TestWatchdogDoesNotChangeARun(t *testing.T) {
	watched := scenarios.Options{Advance: func(w *sim.World, until time.Duration) bool {
		w.RunUntil(until)
		return true
	}}
	watched.AtEnd = func(r *scenarios.Run) { assert.True(t, r.Watch().Promises, "the built-in promises are off") }
	for _, path := range []string{"cases/election", "rules/failover", "interrupt/formation", "interrupt/write"} {
		f, err := scenarios.Load(path)
		require.NoError(t, err)
		want, got := f.Run(1, scenarios.Options{}), f.Run(1, watched)
		require.Equal(t, want.Fingerprint, got.Fingerprint, path)
		require.Equal(t, want.Interruption, got.Interruption, path)
		require.Equal(t, want.Obligations, got.Obligations, path)
	}
}
