package timeline_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
	"raftsim/sim"
)

func TestSeedPicksLengthAndDelay(t *testing.T) {
	f := scenariotest.Parse(t, `duration: 4s
timeline: [{at: 1s, await: {name: a}}, {after: a, delay: 0s..100ms, for: 1s..2s, pause: n1}]`)
	starts, lengths := map[time.Duration]bool{}, map[time.Duration]bool{}
	for seed := range uint64(10) {
		at := map[sim.EventKind]time.Duration{}
		f.Run(seed, scenarios.Options{Trace: func(e *sim.Event) { at[e.Kind] = e.At }})
		start, length := at[sim.EventPause], at[sim.EventResume]-at[sim.EventPause]
		require.InDelta(t, 1.05, start.Seconds(), 0.05)
		require.InDelta(t, 1.5, length.Seconds(), 0.5)
		starts[start], lengths[length] = true, true
	}
	require.Len(t, starts, 10)
	require.Len(t, lengths, 10)
}

func TestPartitionConfinesClients(t *testing.T) {
	for groups, want := range map[string][]uint64{
		"[[leader], rest]":                    {1, 2},
		"[[leader, c1], rest]":                {2},
		"[[leader, clients], rest]":           nil,
		"[[leader, clients], [rest, c1]]":     {1},
		"[[n2, n3, c1], [n1, n2], [n1, n3]]":  {2},
		"[[leader, c2], followers]":           {1},
		"[[leader, c1, c2], [followers, c2]]": {2},
	} {
		r := scenariotest.Play(t, "duration: 6s\nclients: {count: 2, timeout: 100ms}\n"+
			"timeline: [{at: 10ms, timeout: n1}, {during: 1s..4s, partition: "+groups+"}]", scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		served := func(from, to time.Duration) []uint64 {
			clients := map[uint64]bool{}
			for _, o := range r.History.Operations() {
				if !o.Unknown && from < o.Return && o.Return < to {
					clients[o.Client] = true
				}
			}
			return slices.Sorted(maps.Keys(clients))
		}
		require.Equal(t, want, served(1100*time.Millisecond, 4*time.Second), groups)
		require.Equal(t, []uint64{1, 2}, served(4*time.Second, 6*time.Second), groups)
	}
}
