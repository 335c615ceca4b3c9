package commands

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestTimeoutFuzzingShardsAndResumes(t *testing.T) {
	for _, what := range []string{"--strategy=timeouts", "a.yaml"} {
		inFolder(t, map[string]string{"a.yaml": impatient}) // its deadline does not apply
		for _, args := range []string{
			"--shard 1/2 --count 3 --resume 1.jsonl", "--shard 1/2 --count 6 --resume 1.jsonl",
			"--shard 2/2 --count 6 --out 2.jsonl",
		} {
			got := raftsim(t, strings.Fields("fuzz "+what+" "+args)...)
			require.Equal(t, console.ExitPass, got.code, got)
		}
		got := raftsim(t, "merge", "1.jsonl", "2.jsonl")
		require.Equal(t, console.ExitPass, got.code, got)
		require.Contains(t, got.out, "12 runs")
	}
	require.NoError(t, os.WriteFile("a.yaml", []byte(impatient+"clients: {count: 3}\n"), 0o666))
	got := raftsim(t, "fuzz", "a.yaml", "--shard", "1/2", "--count", "9", "--resume", "1.jsonl")
	require.Equal(t, console.ExitUsage, got.code)
	require.Contains(t, got.err, "was started with the scenario")
}

func TestFailureAroundAScenarioReplays(t *testing.T) {
	inFolder(t, nil)
	got := raftsim(t, "fuzz", "lease-beyond-bound", "--count", "50", "--first", "--json")
	require.Equal(t, console.ExitViolation, got.code, got)
	found := records(t, got.out)[0]
	args := strings.Fields(found.Replay)[1:]
	require.Equal(t, found.Fingerprint, records(t, raftsim(t, append(args, "--json")...).out)[0].Fingerprint)

	seed := args[slices.Index(args, "--seed")+1]
	printed := raftsim(t, "fuzz", "lease-beyond-bound", "--print", "--seed", seed).out
	require.NoError(t, os.WriteFile("printed.yaml", []byte(printed), 0o666))
	require.Equal(t, found.Fingerprint, records(t, raftsim(t, "run", "printed.yaml", "--json").out)[0].Fingerprint)
}
