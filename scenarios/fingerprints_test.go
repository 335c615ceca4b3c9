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

	"raftsim/internal/campaign/testrun"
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
			if r.Verdict != scenarios.Pass { // a failure of Raft, which new fingerprints would hide
				r.File = "scenarios/" + filepath.ToSlash(path)
				(&testrun.Config{Commands: commands}).Report(t, f, &r, scenarios.Options{})
				return
			}
			fmt.Fprintf(&got, "%s seed %d: %s, %d events, fingerprint %016x\n",
				r.Scenario, seed, r.Verdict, r.Events, r.Fingerprint)
		}
	}
	if *updateFingerprints {
		require.NoError(t, os.WriteFile(pinned, []byte(got.String()), 0o666))
	}
	want, err := os.ReadFile(pinned)
	require.NoError(t, err)
	if was, is := firstDifference(strings.ReplaceAll(string(want), "\r\n", "\n"), got.String()); was != is {
		t.Errorf("the pinned scenarios pass, but their seeds produce other runs, as after any change of behavior:\n"+
			"  was: %s\n  now: %s\n"+
			"This alone shows no bug. To search for one, run\n  go run %s fuzz --time 1m\n"+
			"If the change is intended, say so in CHANGELOG.md and run\n"+
			"  go test raftsim/scenarios -run TestPinnedFingerprints -update-fingerprints",
			was, is, testrun.BuiltInProgram)
	}
}

// firstDifference returns the first lines in which two texts differ, or two empty strings.
func firstDifference(a, b string) (lineA, lineB string) {
	for lineA == lineB && a+b != "" {
		lineA, a, _ = strings.Cut(a, "\n")
		lineB, b, _ = strings.Cut(b, "\n")
	}
	if lineA == lineB {
		return "", ""
	}
	return lineA, lineB
}
