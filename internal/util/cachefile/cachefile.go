// Package cachefile writes the files of a bounded cache that several processes share.
package cachefile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// Write replaces a file atomically, and removes the oldest files of its directory beyond maxEntries. It reports whether
// the file was written. A directory that is missing or read-only is no error, because containers often have none.
func Write(path string, data []byte, maxEntries int) (written bool, err error) {
	file, ok := createBeside(path)
	if !ok {
		return false, nil
	}
	_, err = file.Write(data)
	err = errors.Join(err, file.Close())
	if err == nil {
		err = os.Rename(file.Name(), path)
	}
	if err != nil {
		return false, errors.Join(err, os.Remove(file.Name()))
	}
	return true, Prune(filepath.Dir(path), "*", maxEntries)
}

// createBeside creates a temporary file in the directory of a path.
func createBeside(path string) (file *os.File, ok bool) {
	dir := filepath.Dir(path)
	if os.MkdirAll(dir, 0o700) != nil {
		return nil, false
	}
	file, err := os.CreateTemp(dir, "new-")
	return file, err == nil
}

// Prune keeps only the newest of a directory's files that match a pattern. Other processes may be doing the same.
func Prune(dir, pattern string, maxEntries int) error {
	files, err := fs.Glob(os.DirFS(dir), pattern)
	if err != nil || len(files) <= maxEntries {
		return err
	}
	written := map[string]time.Time{}
	for _, file := range files {
		if info, err := os.Stat(filepath.Join(dir, file)); err == nil {
			written[file] = info.ModTime()
		}
	}
	slices.SortFunc(files, func(a, b string) int { return written[b].Compare(written[a]) })
	for _, file := range files[maxEntries:] {
		if err := os.Remove(filepath.Join(dir, file)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
