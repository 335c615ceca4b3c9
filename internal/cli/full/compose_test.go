package full

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestComposeFlagsInReplayCommands(t *testing.T) {
	var flags nodeFlags
	rest, err := flags.take(strings.Fields("run --compose a.yaml --build --compose=b.yaml --profile x --seed 1"))
	require.NoError(t, err)
	require.Equal(t, []string{"run", "--seed", "1"}, rest)
	require.Equal(t, "--compose a.yaml --compose b.yaml --profile x", strings.Join(flags.typed, " "))
	require.True(t, flags.compose.build)

	for args, want := range map[string]string{
		"run --build":                        "need --compose",
		"run --compose=":                     "needs a compose file",
		"run --compose a.yaml --server etcd": "cannot be combined",
	} {
		_, err := new(nodeFlags).take(strings.Fields(args))
		require.ErrorContains(t, err, want, args)
	}
}
