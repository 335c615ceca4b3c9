package commands

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
)

func coverageOf(build, file string) string {
	return "TN:" + build + "\nSF:" + file + "\nDA:1,1\nDA:2,0\nend_of_record\n"
}

func TestMergeKeepsTheLinesOfItsCoverageOutput(t *testing.T) {
	inFolder(t, map[string]string{"a.info": coverageOf("", "a.go"), "b.info": coverageOf("", "b.go")})
	require.Contains(t, exits(t, console.ExitPass, "merge --cover a.info b.info"),
		"kept the coverage that a.info already had")
	require.Regexp(t, `(?s)SF:a.go.*SF:b.go`, contentOf(t, "a.info"))
	for range 2 {
		require.NotContains(t, exits(t, console.ExitPass, "merge b.info --cover all.info"), "kept")
	}
}

func TestMergeReplacesCoverageOfAnotherBuildOnlyIfMeant(t *testing.T) {
	old := coverageOf("old", "a.go")
	inFolder(t, map[string]string{"a.info": old, "b.info": coverageOf("new", "b.go"), "c.info": old + "BRDA:1,0,0,1\n"})
	require.Contains(t, exits(t, console.ExitUsage, "merge --cover a.info b.info"),
		"would overwrite the coverage of another")
	require.Contains(t, exits(t, console.ExitUsage, "merge --cover c.info b.info"),
		"would overwrite the coverage of another")
	require.Equal(t, old, contentOf(t, "a.info"))
	require.Contains(t, exits(t, console.ExitPass, "merge b.info --cover a.info"), "replacing a.info")
	require.NotContains(t, contentOf(t, "a.info"), "a.go")
}

func TestEveryReportGetsItsOwnFile(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": tooEarly, "taken/too-early-1.html": "my notes"})
	const run = "run x.yaml x.yaml@cluster.nodes=5 --seed 1 --reports "
	pages := func(dir string) []string {
		names, err := filepath.Glob(dir + "/*")
		require.NoError(t, err)
		return names
	}
	require.NotContains(t, exits(t, console.ExitViolation, run+"rep"), "replaced")
	require.Equal(t, []string{"rep/too-early-1.2.html", "rep/too-early-1.html"}, pages("rep"))
	require.Contains(t, exits(t, console.ExitViolation, run+"rep"), "replaced the earlier rep/too-early-1.html")
	require.Len(t, pages("rep"), 2)

	exits(t, console.ExitViolation, run+"taken --junit taken/too-early-1.2.html")
	require.Len(t, pages("taken"), 4)
	require.Equal(t, "my notes", contentOf(t, "taken/too-early-1.html"))
}

func TestPlotsReplaceOnlyPlots(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm})
	exits(t, console.ExitPass, "sweep x.yaml --plots p")
	plots, err := filepath.Glob("p/*.svg")
	require.NoError(t, err)
	const drawing = `<svg xmlns="http://www.w3.org/2000/svg"><circle/></svg>`
	saveAs(t, plots[0], drawing)
	require.Contains(t, exits(t, console.ExitPass, "sweep x.yaml --plots p"), plots[0]+" holds something else")
	require.Equal(t, drawing, contentOf(t, plots[0]))
	again, err := filepath.Glob("p/*.svg")
	require.NoError(t, err)
	require.Len(t, again, len(plots)+1)
}

func TestFuzzDoesNotOverwriteAnotherFailedScenario(t *testing.T) {
	inFolder(t, nil)
	fuzz := func() said { return mysim(t, broken(), "fuzz", "--nodes", "3", "--count", "1") }
	fuzz()
	saved, err := filepath.Glob("failed-*.yaml")
	require.NoError(t, err)
	require.Len(t, saved, 1)
	original := contentOf(t, saved[0])
	require.Contains(t, fuzz().out, "replay "+saved[0], "the same scenario keeps its name")

	saveAs(t, saved[0], calm)
	other := saved[0][:len(saved[0])-len("yaml")] + "2.yaml"
	require.Contains(t, fuzz().out, "replay "+other)
	require.Equal(t, calm, contentOf(t, saved[0]))
	require.Equal(t, original, contentOf(t, other))
}

func TestOutputsDoNotReplaceOtherFilesOfTheirExtension(t *testing.T) {
	files := map[string]string{
		"x.yaml": calm, "pom.xml": `<?xml version="1.0"?>` + "\n<project></project>", "z.xml": gzipped(t, "data"),
		"index.html": "<!doctype html><title>My project</title><p>Hello</p>", "part.html": "<p>Hello</p>",
	}
	inFolder(t, files)
	for _, line := range []string{
		"run x.yaml --junit pom.xml", "run x.yaml --junit z.xml", "replay x.yaml --seed 1 --report index.html",
		"sweep x.yaml --report part.html",
	} {
		require.Contains(t, exits(t, console.ExitUsage, line), "would overwrite")
	}
	for name, text := range files {
		require.Equal(t, text, contentOf(t, name))
	}
}

func TestOutputsCannotShareAFileThroughALink(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm})
	require.NoError(t, os.Symlink("out", "link"))
	require.Contains(t, exits(t, console.ExitUsage, "replay x.yaml --seed 1 --history out --report link"), "both write to")
	require.Contains(t, exits(t, console.ExitUsage, "run x.yaml --junit new/r --reports ./new/r/"), "both write to")
}

func TestOutputCannotBeTheRedirectedStdout(t *testing.T) {
	inFolder(t, map[string]string{"x.yaml": calm})
	out, err := os.Create("out.xml")
	require.NoError(t, err)
	cmd := process(t, "run", "x.yaml", "--json", "--junit", "out.xml")
	cmd.Stdout = out
	require.Error(t, cmd.Run())
	require.NoError(t, out.Close())
	require.Equal(t, console.ExitUsage, cmd.ProcessState.ExitCode())
}
