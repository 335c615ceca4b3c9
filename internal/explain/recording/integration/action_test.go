package integration_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/fault"
	"raftsim/scenarios"
)

func TestEveryActionIsRecordedWithItsEnd(t *testing.T) {
	f, err := scenarios.Load(scenarios.Fuzz)
	require.NoError(t, err)
	for seed := uint64(1); seed <= 40; seed++ {
		var started []scenarios.Started
		ends := map[int]time.Duration{}
		f.Run(seed, scenarios.Options{AtEnd: func(r *scenarios.Run) {
			started = r.Started()
			for _, f := range r.World().Faults().All() {
				if f.Origin == fault.Timeline && f.Bounded && f.Lasts() {
					ends[f.Entry] = f.End.At
				}
			}
		}})
		r := recording.NewRecorder(recording.Keep{From: 1, To: 1})
		require.Equal(t, scenarios.Pass, f.Run(seed, r.Listen(scenarios.Options{})).Verdict)
		r.Actions = slices.DeleteFunc(r.Actions, func(a recording.Action) bool {
			return a.Fault != nil && a.Fault.Origin == fault.Shape // no entry of the timeline has started it
		})
		require.Len(t, r.Actions, len(started), "seed %d", seed)
		for _, a := range r.Actions {
			k := slices.IndexFunc(started, func(s scenarios.Started) bool { return &r.Scenario.Timeline[s.Entry] == a.Entry })
			end, ended := ends[started[k].Entry]
			require.Equal(t, ended, a.To >= 0, "seed %d: %s", seed, a.Text)
			if ended {
				require.Equal(t, end, r.Events[a.To].At, "seed %d: %s", seed, a.Text)
			}
		}
	}
}
