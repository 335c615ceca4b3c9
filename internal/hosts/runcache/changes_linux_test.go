package runcache

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestChangedSince(t *testing.T) {
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("listed", 0o755))
	for _, name := range []string{"changed", "removed", "same", "target", "unused"} {
		require.NoError(t, os.WriteFile(name, []byte("old"), 0o644))
	}
	require.NoError(t, os.Symlink("target", "link"))
	var files Files
	for _, name := range []string{"changed", "created", "link", "missing", "removed", "same"} {
		files.Consult(name, false)
	}
	files.Consult("listed", true)
	start := time.Now().Add(-timestampGrain)
	require.Empty(t, files.ChangedSince(start))

	for _, name := range []string{"changed", "created", "listed/new", "target", "unused"} {
		require.NoError(t, os.WriteFile(name, []byte("longer"), 0o644))
	}
	require.NoError(t, os.Remove("removed"))
	files.Consult("changed", false) // as the second run does
	require.Equal(t, []string{"changed", "created", "link", "listed", "removed"}, files.ChangedSince(start))
	require.Empty(t, files.ChangedSince(time.Now().Add(time.Second)), "earlier changes cannot explain later runs")
}
