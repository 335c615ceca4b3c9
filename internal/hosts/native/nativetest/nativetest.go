// Package nativetest helps tests that run native programs.
package nativetest

import (
	"iter"
	"os"
	"os/exec"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native"
	"raftsim/internal/util/testcache"
	"raftsim/internal/util/tier"
)

// Require skips a test under -short, where native programs cannot run, or if the given command fails. With
// RAFTSIM_REQUIRE_NATIVE set, as in CI, the last two fail the test instead.
func Require(tb testing.TB, command ...string) {
	tb.Helper()
	if testing.Short() {
		tb.Skip("runs native programs for seconds")
	}
	require.NoError(tb, testcache.DependOnModule())
	_, err := native.Probe()
	if err == nil && len(command) > 0 {
		err = exec.Command(command[0], command[1:]...).Run()
	}
	if err != nil && os.Getenv("RAFTSIM_REQUIRE_NATIVE") == "" {
		tb.Skip(command, err)
	}
	require.NoError(tb, err, command)
}

// Seeds returns the seeds for a property that holds with every seed: one by default, and one more in each higher tier.
// A native run depends on how its program was built, so a test must not rely on what one seed happens to do.
func Seeds(tb testing.TB) iter.Seq[uint64] {
	seeds := []uint64{1}
	for _, higher := range []tier.Tier{tier.CI, tier.All} {
		if tier.Includes(tb, higher) {
			seeds = append(seeds, uint64(len(seeds)+1))
		}
	}
	return slices.Values(seeds)
}

// Go runs the go command.
func Go(tb testing.TB, args ...string) {
	tb.Helper()
	require.NoError(tb, testcache.DependOnModule())
	if slices.Contains(args, "-trimpath") && !tier.Includes(tb, tier.CI) {
		tb.Fatal("-trimpath compiles a second standard library; call tier.Require with tier.CI first")
	}
	output, err := exec.Command("go", args...).CombinedOutput()
	require.NoError(tb, err, "%s", output)
}
