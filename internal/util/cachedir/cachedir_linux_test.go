package cachedir

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRelativeDirectoryIsIgnored(t *testing.T) {
	t.Setenv("HOME", "/home/u")
	for value, want := range map[string]string{"": "/home/u/.cache", "cache": "/home/u/.cache", "/cache": "/cache"} {
		t.Setenv(variable, value)
		dir, err := Path("lab")
		require.NoError(t, err)
		require.Equal(t, want+"/raftsim/lab", dir)
	}
	t.Setenv("HOME", "")
	t.Setenv(variable, "cache")
	_, err := Path("lab")
	require.Error(t, err)
}

func TestGoCommandKeepsItsCache(t *testing.T) {
	t.Setenv(variable, "cache")
	t.Setenv("GOCACHE", "")
	cmd := exec.CommandContext(t.Context(), "go", "env", "GOCACHE")
	cmd.Env = Environ()
	out, err := cmd.Output()
	require.NoError(t, err)
	require.True(t, filepath.IsAbs(string(out)), "%s", out)
}
