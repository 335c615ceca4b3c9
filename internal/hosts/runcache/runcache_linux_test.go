package runcache

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

type result struct{ Lines []string }

func useTemporaryCache(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("RAFTSIM_CACHE", "")
}

// stored creates a few inputs in the working directory, and stores a result that depends on them.
func stored(t *testing.T) *Entry[result] {
	useTemporaryCache(t)
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("listed", 0o755))
	require.NoError(t, os.Mkdir("unlisted", 0o755))
	for _, name := range []string{"file", "target", "other"} {
		require.NoError(t, os.WriteFile(name, []byte("old"), 0o644))
	}
	require.NoError(t, os.Symlink("target", "link"))
	e := Open[result]("test", "key")
	for _, name := range []string{"file", "link", "missing", "listed", "unlisted"} {
		e.Consult(name, false)
	}
	e.Consult("listed", true)
	require.NoError(t, e.Store(result{[]string{"a"}}))
	return e
}

func TestChangedInputsInvalidateEntry(t *testing.T) {
	write := func(name string) func() error {
		return func() error { return os.WriteFile(name, []byte("new"), 0o644) }
	}
	for name, c := range map[string]struct {
		change func() error
		valid  bool
	}{
		"unrelated file":         {write("other"), true},
		"unlisted directory":     {write("unlisted/new"), true},
		"contents":               {write("file"), false},
		"target of link":         {write("target"), false},
		"missing file appears":   {write("missing"), false},
		"listed directory grows": {write("listed/new"), false},
		"file removed":           {func() error { return os.Remove("file") }, false},
		"permissions":            {func() error { return os.Chmod("file", 0o755) }, false},
	} {
		t.Run(name, func(t *testing.T) {
			stored(t)
			require.NoError(t, c.change())
			value, ok := Open[result]("test", "key").Load()
			require.Equal(t, c.valid, ok)
			if ok {
				assert.Equal(t, []string{"a"}, value.Lines)
			}
		})
	}
}

func TestChangeWithinOneTimestampIsDetected(t *testing.T) {
	stored(t)
	in := input{Path: "file"}
	was := state{Hash: hashFile("file")}
	require.NoError(t, os.WriteFile("file", []byte("new"), 0o644))
	was.Metadata, _ = in.describe()
	assert.False(t, unchanged(map[input]state{in: was}))
}

func TestOtherKeyMisses(t *testing.T) {
	stored(t)
	_, ok := Open[result]("test", "k", "ey").Load()
	assert.False(t, ok)
}

func TestCacheCanBeDisabled(t *testing.T) {
	stored(t)
	t.Setenv("RAFTSIM_CACHE", "off")
	_, ok := Open[result]("test", "key").Load()
	assert.False(t, ok)
}

func TestDamagedEntryMisses(t *testing.T) {
	e := stored(t)
	data, err := os.ReadFile(e.path)
	require.NoError(t, err)
	for i := range data {
		data[i] ^= 2
		require.NoError(t, os.WriteFile(e.path, data, 0o600))
		_, ok := e.Load()
		require.False(t, ok, "byte %d", i)
		data[i] ^= 2
	}
	require.NoError(t, os.WriteFile(e.path, data[:5], 0o600))
	_, ok := e.Load()
	assert.False(t, ok)
}

func TestLossyResultIsRefused(t *testing.T) {
	useTemporaryCache(t)
	type lossy struct{ hidden int }
	e := Open[lossy]("test")
	require.ErrorContains(t, e.Store(lossy{1}), "does not survive")
	_, ok := e.Load()
	assert.False(t, ok)
}

func TestEntriesAreBounded(t *testing.T) {
	useTemporaryCache(t)
	for i := range maxEntries + 3 {
		require.NoError(t, Open[int]("test", fmt.Sprint(i)).Store(i))
	}
	files, err := os.ReadDir(filepath.Dir(Open[int]("test").path))
	require.NoError(t, err)
	assert.Len(t, files, maxEntries)
}
