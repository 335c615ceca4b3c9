package full

import (
	"bytes"
	"context"
	"encoding/json"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/cli/commands"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/render"
	"raftsim/internal/util/collector"
)

var update = flag.Bool("update", false, "write the files in testdata that hold what is printed")

// asCommand makes the test binary be raftsim, for tests of what only a process has: signals, pipes, its exit code.
const asCommand = "RAFTSIM_TEST_IS_RAFTSIM"

func TestMain(m *testing.M) {
	if os.Getenv(asCommand) != "" {
		Main()
	}
	collector.Seldom()
	if err := os.Setenv(recall.Variable, "off"); err != nil { // for the commands that the tests start
		panic(err)
	}
	os.Exit(m.Run())
}

// process returns raftsim as a process to be started.
func process(t *testing.T, args ...string) *exec.Cmd {
	exe, err := os.Executable()
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), exe, args...)
	cmd.Env = append(os.Environ(), asCommand+"=1")
	return cmd
}

// said is what a command line came to.
type said struct {
	code     int
	out, err string
}

// raftsim runs a command line, without a terminal.
func raftsim(t *testing.T, args ...string) said {
	t.Helper()
	return running(t.Context(), func(ctx context.Context, s console.Streams) error {
		return console.Exit(commands.Execute(ctx, args, s))
	})
}

// running runs one command's function, whose options a command line cannot give.
func running(ctx context.Context, command func(context.Context, console.Streams) error) said {
	var out, err bytes.Buffer
	s := console.Streams{In: strings.NewReader(""), Out: &out, Err: &err, Still: true, Extension: extension()}
	code := console.CodeOf(command(ctx, s))
	return said{code, out.String(), err.String()}
}

// inFolder makes the test's working directory one that holds these files, name by text.
func inFolder(t *testing.T, files map[string]string) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, text := range files {
		require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o777))
		require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
	}
}

// calm is a scenario that passes, quickly.
const calm = `
name: calm
duration: 1s
seeds: 1..4
cluster: {nodes: 3}
clients: {count: 2, rate: 20/s, keys: 2}
expect:
  - always: safety
  - history: linearizable
  - {by: end, replicas: identical}
`

// records reads what --json printed: one object on every line, with the fields that are promised and no others.
func records(t *testing.T, out string) []render.Record {
	t.Helper()
	var all []render.Record
	for line := range strings.Lines(out) {
		var r struct {
			render.Record
			Explanation, Where json.RawMessage // replay adds these
		}
		d := json.NewDecoder(strings.NewReader(line))
		d.DisallowUnknownFields()
		require.NoError(t, d.Decode(&r), line)
		require.False(t, d.More(), line)
		all = append(all, r.Record)
	}
	return all
}

// golden compares what was printed with a file in testdata.
func golden(t *testing.T, path, got string) {
	t.Helper()
	path = filepath.Join("testdata", path)
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(got), 0o666))
	}
	want, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, string(want), got, "go test ./internal/cli/full -update rewrites the file")
}
