package commands

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFuzzInjectsOnlySelectedFaults(t *testing.T) {
	inFolder(t, nil)
	for _, strategy := range []string{"swarm", "guided"} {
		got := raftsim(t, "fuzz", "--count", "20", "--strategy", strategy, "--faults", "partition", "--out", strategy)
		require.Zero(t, got.code, got.err)
		require.Contains(t, got.out, "partitions")
		require.NotContains(t, got.out, "crash")
	}
	require.Contains(t, raftsim(t, "fuzz", "--count", "21", "--resume", "swarm").err, "fault selection")
	require.Contains(t, raftsim(t, "fuzz", "--skip-faults", "crashs").err, "did you mean crash?")
}

func TestSelectedFaultsReplay(t *testing.T) {
	inFolder(t, nil)
	printed := raftsim(t, "fuzz", "--seed", "7", "--print", "--faults", "crash,rollback").out
	require.NoError(t, os.WriteFile("printed.yaml", []byte(printed), 0o666))
	fingerprint := func(name string) any {
		return records(t, raftsim(t, "run", name, "--seed", "7", "--json").out)[0].Fingerprint
	}
	require.Equal(t, fingerprint("printed.yaml"), fingerprint("fuzz:only=crash,rollback"))
	require.NotEqual(t, fingerprint("printed.yaml"), fingerprint("fuzz"))
}

func TestRunSkipsScenarios(t *testing.T) {
	got := raftsim(t, "run", "leader-failure", "3a-initial-election", "--seed", "1", "--skip-faults", "crash")
	require.Zero(t, got.code, got.err)
	require.Contains(t, got.out, "skipped leader-failure: the fault crash is not selected")

	got = raftsim(t, "run", "leader-failure", "--skip-faults", "crash")
	require.NotZero(t, got.code)
	require.Contains(t, got.err, "every scenario was skipped")
}
