package generate_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

func requireRoundTrip(t *testing.T, s *script.Scenario) {
	t.Helper()
	text := script.Format(s)
	read, err := script.Read("aimed.yaml", text)
	require.NoError(t, err, "%s", text)
	read.Notices = nil
	require.Equal(t, read, s, "%s", text)
}

func TestAimedScenariosRoundTrip(t *testing.T) {
	for seed := range uint64(600) {
		requireRoundTrip(t, generate.Aimed(seed, int(seed%6)))
	}
	requireRoundTrip(t, generate.Aimed(319198, 0)) // a very short chain with a long random partition
}

func TestChainsSurviveFaultSelection(t *testing.T) {
	faults := subject.AllFaults()
	for seed := range uint64(400) {
		skipped := faults[int(seed)%len(faults)]
		s := generate.Fit(generate.Aimed(seed, 0), seed, nil, generate.Selection{Skip: []subject.Fault{skipped}})
		requireRoundTrip(t, s)
		require.NotContains(t, faultmodel.Injected(s), skipped)
	}
}

func TestChainsSurviveMissingFeatures(t *testing.T) {
	for seed := range uint64(600) {
		under := &subject.Subject{Name: "partial", Server: seed%2 == 0, Lacks: [][]string{
			{subject.Membership, subject.Learners}, {subject.Learners}, {subject.NamedRPCs, subject.CheckQuorum},
		}[seed%3]}
		original := generate.Aimed(seed, 0)
		s := generate.Fit(original, seed, under, generate.Selection{})
		requireRoundTrip(t, s)
		require.Equal(t, chainedPartitions(original), chainedPartitions(s), "seed %d", seed)
	}
}

func chainedPartitions(s *script.Scenario) int {
	n := 0
	for _, e := range s.Timeline {
		if _, ok := e.Action.(script.Partition); ok && e.Trigger.After != "" {
			n++
		}
	}
	return n
}

func TestSwarmMixesBothGeneratorsInEveryShard(t *testing.T) {
	const shards, runs = 4, 100
	for shard := range uint64(shards) {
		aimed := 0
		for i := range uint64(runs) {
			timeline := generate.Swarm(i*shards+shard, 0).Timeline
			if slices.ContainsFunc(timeline, func(e script.Entry) bool { return e.Trigger.After != "" }) {
				aimed++
			}
		}
		require.InDelta(t, runs/2, aimed, runs/5)
	}
}

func TestAroundKeepsChainsIntact(t *testing.T) {
	base, err := script.Read("chain.yaml", []byte(`
name: chain
duration: 2s
clients: {count: 0, probe_stale: true}
timeline:
  - {at: 1s, await: {name: old, nodes: leader}}
  - {after: old, delay: 800ms, crash: node(old)}
  - {after: old, delay: 900ms, restart: node(old)}
`))
	require.NoError(t, err)
	for seed := range uint64(30) {
		s := generate.Around(base, seed, nil, generate.Selection{})
		require.True(t, s.Clients.ProbeStale)
		for _, e := range s.Timeline {
			switch e.Action.(type) {
			case script.Await:
				require.LessOrEqual(t, e.Trigger.From, base.Timeline[0].Trigger.From)
			case script.Crash:
				require.Equal(t, base.Timeline[1].Trigger, e.Trigger)
			}
		}
	}
}
