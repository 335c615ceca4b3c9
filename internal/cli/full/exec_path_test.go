package full

import (
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
)

func TestExecPrefersPathToADirectory(t *testing.T) {
	nativetest.Require(t)
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("sh", 0o700))
	got := raftsim(t, "exec", "sh", "-c", "echo hello")
	require.Zero(t, got.code, got.err)
	require.Equal(t, "hello\n", got.out)
}
