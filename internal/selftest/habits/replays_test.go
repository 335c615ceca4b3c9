package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/console"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// Each file in testdata/replays has a scenario and the default output of its replay. The subject is this package's core
// with at most one bug, so that an edit of the built-in Raft changes no file. The command is
//
//	replay [bug=NAME] [seed=N] [only=INVARIANT]
//
// and the scenario follows it; its line numbers count from there. After changing an explanation, run
//
//	go test ./internal/selftest/habits -run TestStoredReplays -rewrite
//
// A stored text proves nothing by itself, so check each changed statement against the run. With REPLAY_FLAGS set to
// --trace or --log and -v, the test also prints that view.
func TestStoredReplays(t *testing.T) {
	t.Setenv("RAFTSIM_SOURCE_LINES", "off")
	directory, err := filepath.Abs("testdata/replays")
	require.NoError(t, err)
	datadriven.Walk(t, directory, func(t *testing.T, path string) {
		t.Chdir(t.TempDir())
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			require.Equal(t, "replay", d.Cmd)
			name, seed := "", "1"
			d.MaybeScanArgs(t, "bug", &name)
			d.MaybeScanArgs(t, "seed", &seed)
			var only string
			d.MaybeScanArgs(t, "only", &only)
			b, known := bugs[name]
			require.True(t, known || name == "", "unknown bug %q", name)
			under := b.subject()
			if only != "" {
				under.Unjudged = scenariotest.Only(scenarios.Options{}, only).Unwatched
			}
			file := filepath.Base(path) + ".yaml"
			require.NoError(t, os.WriteFile(file, []byte(d.Input+"\n"), 0o600))
			args := []string{"replay", file, "--seed", seed}
			if flags := strings.Fields(os.Getenv("REPLAY_FLAGS")); len(flags) > 0 {
				t.Log(execute(t, under, append(args, flags...)))
			}
			return execute(t, under, args)
		})
	})
}

// sourcePosition matches the file of a stack frame. Its directory depends on the build, and its line on edits.
var sourcePosition = regexp.MustCompile(`(?m)\b  .*/(\w+\.go):\d+$`)

// execute returns the output and the exit code of a command line.
func execute(t *testing.T, under *subject.Subject, args []string) string {
	var out, stderr strings.Builder
	program := console.Program{Name: "raftsim", Typed: "raftsim", Recorded: "raftsim", Subject: under}
	streams := console.Streams{Program: program, In: strings.NewReader(""), Out: &out, Err: &stderr, Still: true}
	code := commands.Execute(t.Context(), args, streams)
	return fmt.Sprintf("%s%sexit code %d\n", sourcePosition.ReplaceAllString(out.String(), "  $1"), &stderr, code)
}
