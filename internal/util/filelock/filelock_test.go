package filelock

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlySharedLocksCoexist(t *testing.T) {
	for name, c := range map[string]struct {
		first, second func(*os.File) error
		want          error
	}{
		"two writers":         {Lock, TryLock, ErrLocked},
		"reader after writer": {TryLock, TryRLock, ErrLocked},
		"writer after reader": {TryRLock, TryLock, ErrLocked},
		"two readers":         {RLock, TryRLock, nil},
	} {
		path := filepath.Join(t.TempDir(), "lock")
		first, err := os.Create(path)
		require.NoError(t, err)
		second, err := os.Create(path)
		require.NoError(t, err)
		require.NoError(t, c.first(first), name)
		require.Equal(t, c.want, c.second(second), name)
		require.NoError(t, first.Close())
		require.NoError(t, c.second(second), name)
		require.NoError(t, second.Close())
	}
}
