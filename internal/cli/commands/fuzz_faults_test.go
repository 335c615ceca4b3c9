package commands

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/generate/faultmodel"
	"raftsim/scenarios/subject"
)

func TestFuzzRefusesFaultsThatTheStrategyLacks(t *testing.T) {
	got := raftsim(t, "fuzz", "--count", "1", "--strategy", "timeouts", "--faults", "wipe")
	require.Equal(t, console.ExitUsage, got.code)
	require.Contains(t, got.err, "--strategy timeouts does not inject wipe")

	got = raftsim(t, "fuzz", "--count", "1", "--strategy", "timeouts", "--faults", "wipe,timeout")
	require.Zero(t, got.code)
	require.Contains(t, got.err, "warning: --strategy timeouts does not inject wipe\n")

	all := faultmodel.Join(subject.AllFaults(), ",")
	require.Contains(t, raftsim(t, "fuzz", "--count", "1", "--skip-faults", all).err, "excludes every fault")
}

func TestDefaultStrategyInjectsEveryDefaultFault(t *testing.T) {
	for _, fault := range subject.DefaultFaults() {
		got := raftsim(t, "fuzz", "--count", "1", "--faults", string(fault))
		require.NotContains(t, got.err, "does not inject", fault)
	}
}
