package vfs_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/linux/kernel/vfs"
)

func TestTreesThatShareACacheSeeTheSameRealFiles(t *testing.T) {
	dir, cache := t.TempDir(), vfs.NewRealCache()
	list := func(cache *vfs.RealCache) (names []string, consulted int) {
		f := vfs.New(vfs.ReadOnly, dir, func() int64 { return 0 })
		f.RealCache, f.Consulted = cache, func(string, bool) { consulted++ }
		names, err := f.Root.Listing()
		require.NoError(t, err)
		return names, consulted
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a"), nil, 0o644))
	_, consulted := list(cache)
	require.NoError(t, os.Rename(filepath.Join(dir, "a"), filepath.Join(dir, "b")))
	names, again := list(cache)
	assert.Equal(t, []string{"a"}, names)
	assert.Equal(t, consulted, again, "a cached path is still an input of the run")
	names, _ = list(nil)
	assert.Equal(t, []string{"b"}, names)
}
