package native

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel"
)

func TestExitErrorNamesTheCause(t *testing.T) {
	for output, want := range map[string]string{
		"starting\nno such file":                                           "no such file",
		"panic: nil map\ngoroutine 1:\nmain.go":                            "panic: nil map",
		"x:1\nSyntaxError: no JSON\n    at load (x.js:3)\nNode.js v20.1.0": "SyntaxError: no JSON",

		"Error: bad segment\nUsage:\n  store [flags]\nFlags:\n  -v  verbose": "Error: bad segment",
		"Error: bad segment\nUsage:\n  tool [flags]\ncannot listen":          "cannot listen",
		"SIGSEGV: segmentation violation\nPC=0x1\ngs 0x0":                    "SIGSEGV: segmentation violation",
		"log.c:7: put: Assertion `n' failed.\nSIGABRT: abort\ngs 0x0":        "log.c:7: put: Assertion `n' failed.",
	} {
		tail := &Tail{}
		for line := range strings.SplitSeq(output, "\n") {
			tail.Add(line)
		}
		require.EqualError(t, &ExitError{"store", kernel.Exit{Code: 1}, tail}, "store exited with code 1: "+want)
	}
}

func TestExitErrorNamesTheRootCauseOfJVMException(t *testing.T) {
	const root = "java.io.IOException: no snapshot"
	frames := strings.Repeat("\tat java.base/org.store.Log.<init>(Log.java:12)\n", 2*shownLines)
	plain := "ERROR cannot start\n" + root + "\n" + frames
	wrapped := "java.lang.RuntimeException: cannot start\n" + frames +
		"Caused by: " + root + "\n" + frames + "\t... 4 more\n"
	for output, want := range map[string]string{
		plain:                           root,
		wrapped:                         root,
		plain + "Exiting":               "Exiting, after " + root,
		wrapped + "closing\nExiting":    "Exiting, after " + root,
		plain + "1\n2\n3\nbad checksum": "bad checksum",
	} {
		tail := &Tail{}
		lines := Lines{Each: tail.Add}
		lines.Add([]byte(output + "\n"))
		require.EqualError(t, &ExitError{"store", kernel.Exit{Code: 1}, tail}, "store exited with code 1: "+want)
	}
}

func TestTailShowsTheLinesBeforeUsageText(t *testing.T) {
	for flags, want := range map[int]string{1: "no peer", 2 * shownLines: "cannot join"} {
		tail := &Tail{}
		lines := Lines{Each: tail.Add}
		lines.Add([]byte("no peer\nError: cannot join\nUsage:\n" + strings.Repeat("  --flag\n", flags)))
		require.True(t, tail.Contains(regexp.MustCompile(want)), want)
	}
}

func TestExitDoesNotQuoteTheHarness(t *testing.T) {
	exit := &ExitError{"lab", kernel.Exit{Code: 1}, &Tail{}}
	exit.Output.Add("[lab] applied 1")
	require.EqualError(t, exit, "lab exited with code 1: no output")
	require.Empty(t, exit.Stack())
	require.Equal(t, "lab exited with code 1: [lab] applied 1", exit.ReleasedError())
}
