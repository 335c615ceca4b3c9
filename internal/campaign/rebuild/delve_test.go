package rebuild_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/gotrace"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// symbolsOnly replaces a missing Delve. It prints the build flags and the symbols of its last argument.
const symbolsOnly = "#!/bin/sh\nfor program; do :; done\ngo version -m \"$program\"\n" +
	"grep -ao 'raftsim/internal/explain/gotrace\\.[A-Za-z]*' \"$program\"\n"

// testDebug tests replay --debug with the program of a [coreModule].
func testDebug(t *testing.T, dir string) {
	cmd := exec.CommandContext(t.Context(), filepath.Join(dir, "mine.exe"),
		"replay", "testdata/scenarios/quiet.yaml", "--seed", "1", "--debug")
	cmd.Dir, cmd.Stdin = dir, strings.NewReader("print m.Term > 0\nexit\n")
	want := []string{"stopping at #", ") Step(", "true"}
	if _, err := exec.LookPath("dlv"); err != nil {
		bin := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(bin, "dlv"), []byte(symbolsOnly), 0o700))
		t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
		want = []string{"stopping at #", "mine=-N -l", gotrace.Begins + "\n", gotrace.Ends + "\n", "gotrace.debugged\n"}
	}
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s", out)
	for _, text := range want {
		require.Contains(t, string(out), text)
	}
}

func TestBreakpointConditionNamesAField(t *testing.T) {
	name := strings.TrimSuffix(gotrace.NodeRuns[strings.LastIndex(gotrace.NodeRuns, ".")+1:], " != 0")
	field, _ := reflect.TypeFor[sim.World]().FieldByName(name)
	require.Equal(t, reflect.TypeFor[raftdef.NodeID](), field.Type)
}
