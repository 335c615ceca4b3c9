package commands

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/jsonschema-go/jsonschema"
	"github.com/stretchr/testify/require"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/reference"
	"raftsim/internal/cli/replay"
)

func TestReplayJSONHasWhatTheTextHas(t *testing.T) {
	inFolder(t, map[string]string{"impatient.yaml": impatient})
	replayed := func(flags ...string) said {
		return raftsim(t, append([]string{"replay", "impatient.yaml", "--seed", "3"}, flags...)...)
	}
	got := replayed("--json", "--log", "--trace")
	require.Equal(t, console.ExitViolation, got.code)
	var r replay.Record
	require.NoError(t, json.Unmarshal([]byte(got.out), &r))

	text := replayed("--details").out
	require.Contains(t, r.Explanation.Summary, "split vote")
	require.Contains(t, text, r.Explanation.Summary)
	require.NotEmpty(t, r.Explanation.Cause.Name)
	require.NotEmpty(t, r.Explanation.Steps)
	for _, step := range r.Explanation.Steps {
		require.Contains(t, text, step.Text)
	}
	log := replayed("--log").out
	require.NotEmpty(t, r.Log)
	for _, line := range r.Log {
		require.Contains(t, log, line.Text)
	}
	trace := replayed("--trace").out
	require.Len(t, r.Trace, strings.Count(trace, "\n#"))
	require.Equal(t, r.Events, r.Trace[len(r.Trace)-1].Event)

	r = replay.Record{}
	require.NoError(t, json.Unmarshal([]byte(replayed("--json", "--at", "11ms").out), &r))
	require.Equal(t, "stopped", r.Verdict)
	require.Nil(t, r.Explanation)
	require.Len(t, r.State.Nodes, 3)
	for _, n := range r.State.Nodes {
		require.Equal(t, "candidate", n.Role)
		require.EqualValues(t, 1, *n.Term)
		require.Equal(t, n.Node, *n.Vote)
	}
}

func TestJSONMatchesItsSchema(t *testing.T) {
	inFolder(t, map[string]string{"impatient.yaml": impatient})
	for _, line := range []string{
		"run impatient.yaml rules/late-votes --seeds 2..3",
		"replay impatient.yaml --seed 3 --log --trace --odds 2",
		"replay impatient.yaml --seed 3 --at 11ms",
		"replay lease-beyond-bound --seed 2",
		"retest impatient.yaml --failed 2/5",
	} {
		args := strings.Fields(line + " --json")
		var schema jsonschema.Schema
		require.NoError(t, json.Unmarshal([]byte(raftsim(t, "schema", args[0]).out), &schema))
		resolved, err := schema.Resolve(nil)
		require.NoError(t, err)
		got := raftsim(t, args...)
		require.NotEmpty(t, got.out, got.err)
		for object := range strings.Lines(got.out) {
			var value map[string]any
			require.NoError(t, json.Unmarshal([]byte(object), &value))
			require.NoError(t, resolved.Validate(value), line)
			value["runs"], value["seed"] = "many", "one"
			require.Error(t, resolved.Validate(value), line)
		}
	}
}

func TestEveryJSONFieldIsDocumented(t *testing.T) {
	for _, output := range jsonOutputs() {
		schema, err := output.schema()
		require.NoError(t, err)
		var documented []string
		for _, table := range output.tables {
			for _, row := range table.Rows {
				documented = append(documented, reference.Terms(row)...)
			}
		}
		require.ElementsMatch(t, slices.Collect(maps.Keys(schema.Properties)), documented, output.command)
	}
}
