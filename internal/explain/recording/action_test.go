package recording_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// The recorder finds actions by the lines that the timeline logs, so a new or reworded line must not hide one.
func TestEveryActionIsRecordedWithItsEnd(t *testing.T) {
	f, err := scenarios.Load(scenarios.Fuzz)
	require.NoError(t, err)
	for seed := uint64(1); seed <= 40; seed++ {
		var started []scenarios.Started
		f.Run(seed, scenarios.Options{AtEnd: func(r *scenarios.Run) { started = r.Started() }})
		r := recording.NewRecorder(recording.Keep{From: 1, To: 1})
		require.Equal(t, scenarios.Pass, f.Run(seed, r.Listen(scenarios.Options{})).Verdict)
		require.Len(t, r.Actions, len(started), "seed %d", seed)
		for _, a := range r.Actions {
			require.Equal(t, a.Entry.Trigger.Ends(), a.To >= 0, "seed %d: %s", seed, a.Text)
			if a.Entry.Trigger.Kind == script.During {
				require.Equal(t, a.Entry.Trigger.To, r.Events[a.To].At, "seed %d: %s", seed, a.Text)
			}
		}
	}
}
