package serverfile

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOperatorKeys(t *testing.T) {
	f, err := Parse("s.yaml", []byte(example+`actions:
  defrag: [{command: [storectl, defrag]}]
  compact:
    - {url: "http://{ip}:7000/revision", capture: '(?P<revision>\d+)'}
    - {command: [storectl, compact, "{revision}"]}
digest: [{command: [storectl, hash], capture: '(?P<index>\d+) (?P<hash>\w+)'}]
upgrade: [mystore-2, --id, "{name}"]
rot: ["*.wal"]
skip_faults: [stop]
`))
	require.NoError(t, err)
	require.Equal(t, []string{"compact", "defrag"}, f.ActionNames())
	require.Len(t, f.Commands(), 4, "every program has to be located")
}

func TestOperatorKeyErrors(t *testing.T) {
	for text, want := range map[string]string{
		`actions: {a: [{command: [x, "{member}"]}]}`:          "placeholder {member} is not available",
		`actions: {a: [{accept: 1}]}`:                         "a step is either a command or an HTTP request",
		`actions: {a: []}`:                                    "must be a list with at least one element",
		`digest: [{command: [x], capture: '(?P<index>\d+)'}]`: ":10:10: digest needs a step that captures the hash",
		`upgrade: [x, "{key}"]`:                               "placeholder {key} is not available",
		`rot: [snap/]`:                                        ":10:7: rot: a part of the path is empty",
	} {
		_, err := Parse("s.yaml", []byte(example+text))
		require.ErrorContains(t, err, want, text)
	}
}
