package commands

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
)

// A run that failed has a page, and one that passed as well.
func TestReplayWritesAReport(t *testing.T) {
	inFolder(t, map[string]string{"calm.yaml": calm, "impatient.yaml": impatient})
	got := raftsim(t, "replay", "impatient.yaml", "--seed", "3", "--report", "failed.html")
	require.Equal(t, 1, got.code)
	require.Contains(t, got.err, "report: failed.html")
	require.Contains(t, contents(t, "failed.html"), "term 1 ended in a split vote between n1, n2 and n3")
	require.Contains(t, contents(t, "failed.html"),
		"raftsim replay impatient.yaml --seed 3 --failure leader-elected/never-elected --step")

	got = raftsim(t, "replay", "calm.yaml", "--seed", "2", "--report", "passed.html")
	require.Zero(t, got.code)
	require.Contains(t, contents(t, "passed.html"), "No check failed")

	got = raftsim(t, "replay", "calm.yaml", "--seed", "2", "--report", filepath.Join("nowhere", "x.html"))
	require.NotZero(t, got.code)
	require.Contains(t, got.err, "nowhere")
}

// --open hands the page to what opens files on this system, and says so where there is no browser. Neither alters how the command ends.
func TestOpenShowsTheReport(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("the command that opens files is put in place as a shell script")
	}
	inFolder(t, map[string]string{"calm.yaml": calm, "impatient.yaml": impatient})
	require.NoError(t, os.WriteFile("xdg-open", []byte("#!/bin/sh\necho \"$1\" >opened\n"), 0o755))
	here, err := os.Getwd()
	require.NoError(t, err)
	t.Setenv("PATH", here+":"+os.Getenv("PATH"))
	got := raftsim(t, "replay", "impatient.yaml", "--seed", "3", "--report", "failed.html", "--open")
	require.Equal(t, 1, got.code)
	require.Equal(t, filepath.Join(here, "failed.html")+"\n", contents(t, "opened"))
	require.NotContains(t, got.err, "cannot start")

	require.NoError(t, os.WriteFile("xdg-open", []byte("#!/bin/sh\nexit 3\n"), 0o755))
	got = raftsim(t, "replay", "calm.yaml", "--seed", "2", "--report", "passed.html", "--open")
	require.Zero(t, got.code)
	require.Contains(t, got.err, "report: passed.html\n  cannot start a browser (exit status 3); open the file manually")
}

func TestReportsOfWhatFailed(t *testing.T) {
	inFolder(t, map[string]string{"impatient.yaml": impatient})
	got := raftsim(t, "run", "impatient.yaml", "--seeds", "1..5", "--reports", "out")
	require.Equal(t, 1, got.code)
	pages, err := filepath.Glob("out/*")
	require.NoError(t, err)
	require.Equal(t, []string{"out/impatient-3.html", "out/impatient-4.html"}, pages)
	require.Contains(t, got.err, "report: out/impatient-3.html")

	got = raftsim(t, "run", "impatient.yaml", "--seed", "1", "--reports", "none")
	require.Zero(t, got.code)
	require.NoFileExists(t, "none")
}

func contents(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	return string(text)
}
