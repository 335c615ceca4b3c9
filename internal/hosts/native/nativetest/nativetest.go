// Package nativetest helps tests that run native programs.
package nativetest

import (
	"os"
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native"
	"raftsim/internal/util/testcache"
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

// Go runs the go command.
func Go(tb testing.TB, args ...string) {
	tb.Helper()
	require.NoError(tb, testcache.DependOnModule())
	output, err := exec.Command("go", args...).CombinedOutput()
	require.NoError(tb, err, "%s", output)
}
