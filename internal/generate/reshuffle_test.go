package generate

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

func joinsOf(s *script.Scenario) (joins []script.Join) {
	for _, e := range s.Timeline {
		if join, ok := e.Action.(script.Join); ok {
			joins = append(joins, join)
		}
	}
	return joins
}

// reshuffleSeeds returns the first seeds for which [Swarm] selects [reshuffle].
func reshuffleSeeds(count int) (seeds []uint64) {
	for seed := uint64(ReshuffleEvery); len(seeds) < count; seed += ReshuffleEvery {
		if seed%walkEvery != 0 && seed%rareEvery != 0 && seed%SmallEvery != 0 {
			seeds = append(seeds, seed)
		}
	}
	return seeds
}

func TestSwarmChangesEverySubsetOfVoters(t *testing.T) {
	demoted, swaps := map[string]bool{}, 0
	for _, seed := range reshuffleSeeds(300) {
		s := Swarm(seed, 5)
		require.True(t, withinLimits(s), "seed %d", seed)
		gone := []script.Selector{named(1)} // it always votes
		for _, join := range joinsOf(s) {
			if join.InsteadOf != nil {
				require.NotContains(t, gone, *join.InsteadOf, "seed %d", seed)
				gone, swaps = append(gone, *join.InsteadOf), swaps+1
			}
			for _, node := range gone {
				require.NotContains(t, join.Nodes.List, node, "seed %d", seed)
			}
			if join.Learner {
				demoted[join.Nodes.String()] = true
			}
		}
	}
	require.Len(t, demoted, 1<<4-1)
	require.Positive(t, swaps)
}

func TestReshuffleFitsEverySubject(t *testing.T) {
	for _, seed := range reshuffleSeeds(200) {
		s := Swarm(seed, []int{0, 0, 2, 3, 7}[seed%5])
		for _, lacks := range []string{subject.Transfer, subject.Demotion, subject.Learners, subject.Membership} {
			for _, under := range []*subject.Subject{{Name: "core", Lacks: []string{lacks}}, serverSubject(lacks)} {
				fitted := Fit(s, seed, under, Selection{})
				_, err := script.Read("reshuffle.yaml", script.Format(fitted))
				require.NoError(t, err, "seed %d, %s without %s", seed, under.Name, lacks)
				require.Equal(t, under.Has(subject.Demotion), len(joinsOf(fitted)) > 0,
					"seed %d, %s without %s", seed, under.Name, lacks)
			}
		}
	}
}
