package render

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
	"raftsim/internal/cli/console"
)

func TestSearchHintChangesOnlyArguments(t *testing.T) {
	f := &fuzz.Failure{Replay: "raftsim replay --node 'a replay b' 'x --seed 1.yaml' --seed 5 --failure y --mutant m"}
	require.Equal(t, "search other seeds: raftsim run --node 'a replay b' 'x --seed 1.yaml' --seeds 1..2000 --mutant m",
		searchHint(console.Streams{}, f))
}

func TestOtherSeedsAreListedByScenario(t *testing.T) {
	group := fuzz.Group{Count: 4}
	for _, run := range []string{"a/end/stall --seed 1", "a/start/delay --seed 1", "a/end/stall --seed 2"} {
		seed, err := strconv.ParseUint(run[len(run)-1:], 10, 64)
		require.NoError(t, err)
		group.Failures = append(group.Failures, fuzz.Failure{Name: "a", Seed: seed, Replay: "raftsim replay " + run})
	}
	require.Equal(t, "2, 1 (a/start/delay) and 1 more; --json lists all", otherSeeds(&group))
}
