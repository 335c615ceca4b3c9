package commands

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/recall"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/option"
	"raftsim/internal/cli/render"
	"raftsim/internal/cli/replay"
	"raftsim/internal/model/variant"
	"raftsim/internal/util/collector"
	"raftsim/raft/raftdef"
)

// asCommand makes the test binary be raftsim, for tests of what only a process has: signals, pipes, its exit code.
const asCommand = "RAFTSIM_TEST_IS_RAFTSIM"

func TestMain(m *testing.M) {
	if os.Getenv(asCommand) != "" {
		Main(console.Extension{})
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
	return raftsimReading(t, "", args...)
}

func raftsimReading(t *testing.T, in string, args ...string) said {
	t.Helper()
	var out, err bytes.Buffer
	code := Execute(t.Context(), args, console.Streams{In: strings.NewReader(in), Out: &out, Err: &err, Still: true})
	return said{code, out.String(), err.String()}
}

// running runs one command's function, whose options a command line cannot give.
func running(ctx context.Context, command func(context.Context, console.Streams) error) said {
	var out, err bytes.Buffer
	code := console.CodeOf(command(ctx, console.Streams{In: strings.NewReader(""), Out: &out, Err: &err, Still: true}))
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

// withoutDeclaration hides raft/variant.go from a test that compares whole outputs, to which a declaration adds lines.
// The test must not be parallel.
func withoutDeclaration(t *testing.T) {
	if declared := variant.BuiltIn(); declared != nil {
		variant.SetBuiltIn(raftdef.Variant{})
		t.Cleanup(func() { variant.SetBuiltIn(*declared) })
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

// impatient passes with seeds 1, 2 and 5 and fails with 3 and 4. The timeline alone decides that: it splits the vote,
// and the seed puts the second election before or after the deadline. No node's own timer is due by then.
const impatient = `
name: impatient
duration: 2s
cluster: {nodes: 3, election_timeout: 500ms..1s, heartbeat: 50ms}
timeline: [{at: 10ms, timeout: all}, {at: 30ms..350ms, timeout: n1}]
expect:
  - {by: 300ms, leader: elected}
`

// records reads what --json printed: one object on every line, with the fields that are promised and no others.
func records(t *testing.T, out string) []render.Record {
	t.Helper()
	var all []render.Record
	for line := range strings.Lines(out) {
		var r replay.Record
		d := json.NewDecoder(strings.NewReader(line))
		d.DisallowUnknownFields()
		require.NoError(t, d.Decode(&r), line)
		require.False(t, d.More(), line)
		var fields map[string]any
		require.NoError(t, json.Unmarshal([]byte(line), &fields))
		require.GreaterOrEqual(t, len(fields), 15, line)
		all = append(all, r.Record)
	}
	return all
}

// seedsOf are the seeds from 1 to n.
func seedsOf(t *testing.T, n uint64) option.SeedFlags {
	var f option.SeedFlags
	var cmd cobra.Command
	f.Add(&cmd)
	require.NoError(t, cmd.Flags().Set("seeds", fmt.Sprintf("1..%d", n)))
	return f
}
