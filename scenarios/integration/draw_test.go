package integration_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/sim"
)

// A scenario that is drawn from the seed is played, replayed and named like one from a file.
func TestDrawnScenariosAreFilesToo(t *testing.T) {
	f, err := scenarios.Load(scenarios.Fuzz)
	require.NoError(t, err)
	require.Equal(t, "fuzz", f.Short())
	require.NotEqual(t, script.Format(f.With(1)), script.Format(f.With(2)))
	require.Nil(t, f.CheckDeterminism(2, scenarios.Options{}))

	r := f.Run(2, scenarios.Options{})
	require.Equal(t, "fuzz-2", r.Scenario)
	require.Equal(t, "raftsim replay fuzz --seed 2", r.Replay())

	written, err := scenarios.Parse("written.yaml", script.Format(f.With(2)))
	require.NoError(t, err)
	same := written.Run(2, scenarios.Options{})
	require.Equal(t, r.Fingerprint, same.Fingerprint)
	require.Equal(t, r.NotExercised, same.NotExercised)
}

func TestPriorityHasANameOfItsOwn(t *testing.T) {
	f, err := scenarios.Load(scenarios.FuzzPriority)
	require.NoError(t, err)
	r := f.Run(1, scenarios.Options{})
	require.Equal(t, "raftsim replay fuzz-priority --seed 1", r.Replay())
}

// Time never goes back, whatever happens in a world.
func TestTimeGoesOnInEveryWorld(t *testing.T) {
	f, err := scenarios.Load(scenarios.Fuzz)
	require.NoError(t, err)
	for seed := range uint64(300) {
		last := time.Duration(0)
		f.Run(seed, scenarios.Options{Trace: func(e *sim.Event) {
			require.GreaterOrEqual(t, e.At, last, "seed %d, event %d", seed, e.ID)
			last = e.At
		}})
	}
}
