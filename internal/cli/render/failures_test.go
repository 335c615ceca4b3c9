package render

import (
	"fmt"
	"os"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/fuzz"
)

func TestCommandNamesOnlyASavedRun(t *testing.T) {
	const command = "raftsim replay --node 'a replay b' %s --seed 5 --failure no-panic/halt --mutant m"
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("night.jsonl", nil, 0o600))
	all := &Failures{ResultsFile: "night.jsonl"}
	all.Next = 4
	for place, scenario := range map[uint64]string{3: "night.jsonl:3", 4: "'x --seed 1.yaml'"} {
		f := &fuzz.Failure{
			Place: place, Verdict: "violation", Property: "no-panic", Code: "halt", Scenario: "duration: 1s",
			Replay: "raftsim replay --node 'a replay b' 'x --seed 1.yaml' --seed 5 --mutant m",
		}
		require.Equal(t, fmt.Sprintf(command, scenario), all.replayOf(f).String())
	}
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
