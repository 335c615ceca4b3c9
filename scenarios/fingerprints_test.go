package scenarios_test

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
)

var updateFingerprints = flag.Bool("update-fingerprints", false, "rewrite testdata/pinned/fingerprints.txt")

// Users keep seeds, traces and minimal files, so the run that a seed produces may change only on purpose. The
// scenarios in testdata/pinned are frozen: add files, and list them in testdata/not-run.txt, but do not edit them.
func TestPinnedFingerprints(t *testing.T) {
	const pinned = "testdata/pinned/fingerprints.txt"
	paths, err := filepath.Glob("testdata/pinned/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	listed, err := os.ReadFile(notRun)
	require.NoError(t, err)
	var got strings.Builder
	for _, path := range paths {
		if !slices.Contains(strings.Fields(string(listed)), filepath.ToSlash(path)) {
			continue // a user's file, which TestScenarios runs
		}
		f, err := scenarios.Load(path)
		require.NoError(t, err)
		for seed := range f.Scenario.Seeds.All() {
			r := f.Run(seed, scenarios.Options{})
			fmt.Fprintf(&got, "%s seed %d: %s, %d events, fingerprint %016x\n",
				r.Scenario, seed, r.Verdict, r.Events, r.Fingerprint)
		}
	}
	if *updateFingerprints {
		require.NoError(t, os.WriteFile(pinned, []byte(got.String()), 0o666))
	}
	want, err := os.ReadFile(pinned)
	require.NoError(t, err)
	require.Equal(t, strings.ReplaceAll(string(want), "\r\n", "\n"), got.String(),
		"Seeds now produce different runs. If that is intended, say so in CHANGELOG.md and run\n"+
			"go test ./scenarios -run TestPinnedFingerprints -update-fingerprints")
}
