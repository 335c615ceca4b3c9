package commands

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/scenarios/subject"
)

// The files in testdata/releases were written by those releases.
func TestResultsAndCorporaOfEarlierReleases(t *testing.T) {
	for release, code := range map[string]int{"1ff3bd4": console.ExitPass, "7ff84d8": console.ExitViolation} {
		t.Run(release, func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "releases", release))))
			t.Chdir(dir)

			got := raftsim(t, "merge", "results.jsonl")
			require.Equal(t, code, got.code, got.err)
			if code == console.ExitViolation {
				require.Contains(t, got.out, "it saved only the seed, which now passes\n")
			}
			got = raftsim(t, "fuzz", "--seed", "130094140", "--count", "4", "--resume", "results.jsonl")
			require.Equal(t, code, got.code, got.err)
			require.Contains(t, got.err, "was started by another build")
			want := "4 runs, .*all passed"
			if code == console.ExitViolation {
				want = "5 runs, .*4 passed, 1 failed"
			}
			require.Regexp(t, `these results come from several(?s:.*)1 file: `+want, raftsim(t, "merge", "results.jsonl").out)

			ctx, interrupt := context.WithCancel(t.Context())
			interrupt()
			Execute(ctx, strings.Fields("fuzz --seed 130094140 --resume results.jsonl"),
				console.Streams{Out: io.Discard, Err: io.Discard})
			require.Contains(t, raftsim(t, "merge", "results.jsonl").out, "unfinished: ")

			got = raftsim(t, "fuzz", "--strategy", "guided", "--corpus", "corpus", "--count", "3")
			require.Zero(t, got.code, got.out+got.err)
		})
	}
}

func TestSavedScenarioOutlivesTheBuild(t *testing.T) {
	inFolder(t, nil)
	buggy := &subject.Subject{Name: "mine", Boot: panicking().Boot}
	found := records(t, mysim(t, buggy, "fuzz", "--count", "1", "--json", "--out", "new.jsonl").out)[0]
	text, err := os.ReadFile("new.jsonl")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("old.jsonl", bytes.ReplaceAll(text, []byte(console.Source()), []byte("v0")), 0o666))

	got := mysim(t, buggy, "merge", "old.jsonl")
	require.Contains(t, got.out, " replay old.jsonl:0 --seed 1 --failure no-panic/panic\n")
	require.NotContains(t, got.out, "another build", "the run is unchanged")
	replayed := records(t, mysim(t, buggy, "replay", "old.jsonl:0", "--seed", "1", "--json").out)[0]
	require.Equal(t, found.Fingerprint, replayed.Fingerprint)
	require.Contains(t, mysim(t, buggy, "replay", "old.jsonl:5").err, "old.jsonl has no failure with index 5")

	got = mysim(t, &subject.Subject{Name: "mine", Boot: flaky().Boot}, "merge", "old.jsonl")
	require.Equal(t, console.ExitViolation, got.code)
	require.Regexp(t, `found by another build, v0; the run now differs from event \d+ on, and passes\n`, got.out)
	require.Contains(t, got.out, " replay old.jsonl:0 --seed 1 --failure no-panic/panic\n")
}

func TestMergeDoesNotOverwriteItsInput(t *testing.T) {
	inFolder(t, nil)
	require.Zero(t, raftsim(t, "fuzz", "--count", "1", "--out", "r.jsonl").code)
	require.Equal(t, console.ExitUsage, raftsim(t, "merge", ".", "--out", "r.jsonl").code)
	require.Zero(t, raftsim(t, "merge", "r.jsonl").code)
}

func TestMergeNamesTheGeneratorOfSeedOnlyResults(t *testing.T) {
	got := raftsim(t, "merge", filepath.Join("testdata", "releases", "7ff84d8", "results.jsonl"))
	require.Contains(t, got.out, "replay: raftsim replay fuzz-random --seed ")
	require.Contains(t, got.out, "shrink: raftsim shrink fuzz-random --seed ")
	require.NotContains(t, got.out, " fuzz --seed ")
}

func TestMergeAcceptsShardsOfTwoBuilds(t *testing.T) {
	inFolder(t, nil)
	require.Zero(t, raftsim(t, "fuzz", "--count", "1", "--shard", "1/2", "--out", "a.jsonl").code)
	require.Zero(t, raftsim(t, "fuzz", "--count", "1", "--shard", "2/2", "--out", "b.jsonl").code)
	text, err := os.ReadFile("b.jsonl")
	require.NoError(t, err)
	require.NoError(t, os.WriteFile("b.jsonl", bytes.ReplaceAll(text, []byte(console.Source()), []byte("v0")), 0o666))
	got := raftsim(t, "merge", ".")
	require.Zero(t, got.code, got.out)
	require.NotContains(t, got.out, "missing")
	require.Contains(t, raftsim(t, "merge", "b.jsonl").out, "missing: shard 1/2\n")
}
