package main

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBackupCheck(t *testing.T) {
	at, data := freeAddress(t), t.TempDir()
	n := startNode(t, "--id", "n1", "--data", data, "--listen", at, "--peers", "n1="+at, "--snapshot-keep", "0")
	n.says(t, "Node n1 becomes leader")
	for _, args := range [][]string{{"put", "a", "1"}, {"snapshot"}, {"put", "b", "marker"}, {"put", "c", "3"}} {
		require.Zero(t, raftd(t, append(args, "--endpoints", at)...).code)
	}
	n.kill()

	truncate := func(path string) error {
		text, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		return os.Truncate(path, int64(bytes.Index(text, []byte("marker"))))
	}
	chmod := func(dir string, mode fs.FileMode) error {
		return filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error { return os.Chmod(path, mode) })
	}
	for _, c := range []struct {
		name, pattern string
		change        func(path string) error
		check, dryRun int
		want          string
	}{
		{"read-only", ".", func(dir string) error { return chmod(dir, 0o500) }, exitDone, exitNot, "is intact"},
		{"no lock file", "lock", os.Remove, exitDone, exitNot, "has 3 keys"},
		{"truncated log", "log/*.wal", truncate, exitFailed, exitFailed, "The log is incomplete"},
		{"no snapshot", "log/*.snap", os.Remove, exitFailed, exitFailed, "snapshot"},
		{"no log.end", "log.end", os.Remove, exitUnknown, exitNot, "may be truncated"},
	} {
		t.Run(c.name, func(t *testing.T) {
			backup := t.TempDir()
			t.Cleanup(func() { require.NoError(t, chmod(backup, 0o700)) })
			require.NoError(t, os.CopyFS(backup, os.DirFS(data)))
			paths, err := filepath.Glob(filepath.Join(backup, c.pattern))
			require.NoError(t, err)
			require.NoError(t, c.change(paths[len(paths)-1]))
			got := raftd(t, "recover", "--data", backup, "--check")
			require.Equal(t, c.check, got.code, got.out+got.err)
			require.Contains(t, got.out+got.err, c.want)
			require.Equal(t, c.dryRun, raftd(t, "recover", "--data", backup).code)
		})
	}
}
