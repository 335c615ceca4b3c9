package generate_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate"
	"raftsim/internal/model/script"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestAroundKeepsClusterAndFaults(t *testing.T) {
	files, err := scenarios.Shipped()
	require.NoError(t, err)
	for _, f := range files {
		before := script.Format(f.Scenario)
		for seed := range uint64(3) {
			s, err := script.Read(f.Path, script.Format(generate.Around(f.Scenario, seed, nil, generate.Selection{})))
			require.NoError(t, err)
			require.Equal(t, f.Scenario.Cluster, s.Cluster)
			require.Equal(t, f.Scenario.Network, s.Network)
			require.Subset(t, actionsOf(s), actionsOf(f.Scenario))
			require.Greater(t, len(s.Timeline), len(f.Scenario.Timeline))
			for _, e := range s.Expect {
				require.Contains(t, []string{"always", "history", "liveness"}, e.Want.Key())
			}
		}
		require.Equal(t, before, script.Format(f.Scenario))
	}
}

func actionsOf(s *script.Scenario) []string {
	var actions []string
	for _, e := range s.Timeline {
		e.Trigger = script.Trigger{}
		actions = append(actions, script.FormatEntry(&e))
	}
	return actions
}

func TestAroundMovesLastingActionsInOrder(t *testing.T) {
	base, err := script.Read("base", []byte(`{name: base, duration: 3s, timeline: [
  {at: 0s, snapshot: n1}, {at: 1s, crash: n1}, {at: 1.01s, restart: n1}, {at: 2s, wipe: n2}, {at: 2s, join: n2}]}`))
	require.NoError(t, err)
	nothingAdded := generate.Selection{Skip: []subject.Fault{subject.FaultDelay, subject.FaultTimeout}}
	var crashes []float64
	for seed := range uint64(100) {
		s := generate.Around(base, seed, nil, nothingAdded)
		require.Equal(t, actionsOf(base), actionsOf(s))
		require.Zero(t, s.Timeline[0].Trigger.From)
		crashes = append(crashes, s.Timeline[1].Trigger.From.Seconds())
	}
	require.Less(t, slices.Min(crashes), 0.5)
	require.Greater(t, slices.Max(crashes), 1.0)
}

func TestSeededTimeoutsDisturbOnlyTiming(t *testing.T) {
	verbs := map[string]bool{}
	for seed := range uint64(50) {
		s, err := script.Read("generated", script.Format(generate.SeededTimeouts(seed)))
		require.NoError(t, err)
		for _, e := range s.Timeline {
			verbs[e.Action.Verb()] = true
		}
	}
	require.Equal(t, map[string]bool{"timeout": true, "timers": true, "hold": true, "pause": true}, verbs)
}
