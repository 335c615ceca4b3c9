package commands

import (
	"os"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func TestOutputsCannotOverwriteInputs(t *testing.T) {
	history, err := os.ReadFile("testdata/stale-read.jsonl")
	require.NoError(t, err)
	files := map[string]string{
		"x.yaml": calm, "a:b.yaml": calm, "dir/y.yml": calm, "known.yaml": "[]\n", "logs/h.jsonl": string(history),
	}
	inFolder(t, files)
	require.NoError(t, os.Link("x.yaml", "link"))
	for _, line := range []string{
		"replay x.yaml --seed 1 --report x.yaml",
		"replay x.yaml --seed 1 --history ./dir/../x.yaml",
		"replay x.yaml --seed 1 --picture link",
		"replay x.yaml@cluster.nodes=5 --seed 1 --report x.yaml",
		"replay fuzz-around:a:b.yaml:skip=crash --seed 1 --report a:b.yaml",
		"run x.yaml --junit x.yaml",
		"run dir --junit dir/y.yml",
		"run x.yaml --known known.yaml --junit known.yaml",
		"fuzz x.yaml --count 1 --junit x.yaml",
		"shrink x.yaml --seed 1 -o x.yaml",
		"sweep x.yaml@cluster.nodes=5 --report x.yaml",
		"check logs/h.jsonl --picture logs/h.jsonl",
		"check logs --picture logs/h.jsonl",
		"merge logs/h.jsonl --junit logs/h.jsonl",
	} {
		got := raftsim(t, strings.Fields(line)...)
		require.Equal(t, console.ExitUsage, got.code, line)
		require.Contains(t, got.err, "would overwrite an input", line)
	}
	for name, want := range files {
		got, err := os.ReadFile(name)
		require.NoError(t, err)
		require.Equal(t, want, string(got), name)
	}
}

func TestOutputsCannotShareAFile(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm})
	got := raftsim(t, "fuzz", "--count", "1", "--resume", "r", "--junit", "./r")
	require.Contains(t, got.err, "--junit and --resume both write to")
	require.NoFileExists(t, "r")
	require.Zero(t, raftsim(t, "replay", "x.yaml", "--seed", "1", "--history", os.DevNull, "--report", os.DevNull).code)
}

func TestOutputsReplaceEarlierOutputs(t *testing.T) {
	inFolder(t, map[string]string{"dir/x.yaml": calm, "dir/junit.xml": "old"})
	require.Zero(t, raftsim(t, "run", "dir", "--junit", "dir/junit.xml").code)
}

func TestEveryFileFlagIsAnInputOrAnOutput(t *testing.T) {
	files := 0
	for _, cmd := range newRoot(console.Streams{}).Commands() {
		cmd.Flags().VisitAll(func(f *pflag.Flag) {
			if kind := f.Value.Type(); kind == "file" || kind == "dir" {
				_, reads := f.Annotations["raftsim_reads_file"]
				_, writes := f.Annotations["raftsim_writes_file"]
				require.NotEqual(t, reads, writes, "%s --%s", cmd.Name(), f.Name)
				files++
			}
		})
	}
	require.NotZero(t, files)
}
