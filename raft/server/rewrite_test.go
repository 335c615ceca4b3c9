package server

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRewriteLeavesTheOriginalUntouched(t *testing.T) {
	const name, text = "00000000000000000001.wal", "acknowledged entries"
	dir := t.TempDir()
	path := filepath.Join(dir, name)
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, copyName), []byte("left by a crash"), 0o600))
	original := filepath.Join(t.TempDir(), "original")
	require.NoError(t, os.Link(path, original))

	d, err := openDisk(dir, nil, nil)
	require.NoError(t, err)
	defer d.close()
	require.NoError(t, d.Rewrite(name, 4))

	data, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, text, string(data))
	before, err := os.Stat(original)
	require.NoError(t, err)
	after, err := os.Stat(path)
	require.NoError(t, err)
	require.False(t, os.SameFile(before, after), "the file was overwritten in place")
	names, err := d.List()
	require.NoError(t, err)
	require.Equal(t, []string{name}, names)
	require.NoFileExists(t, filepath.Join(dir, copyName))
}

func TestOnlyLackOfSpaceAllowsAnOverwrite(t *testing.T) {
	require.True(t, isFailedSync(errors.Join(&fs.PathError{Op: "sync", Err: syscall.EIO})))
	require.False(t, isFailedSync(&fs.PathError{Op: "sync", Err: syscall.ENOSPC}))
	require.False(t, isFailedSync(&fs.PathError{Op: "write", Err: syscall.ENOSPC}))
	require.False(t, isFailedSync(nil))
}
