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
	return true, prune(filepath.Dir(path), maxEntries)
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

// prune removes the oldest files of a directory. Other processes may be doing the same.
func prune(dir string, maxEntries int) error {
	files, err := os.ReadDir(dir)
	if err != nil || len(files) <= maxEntries {
		return err
	}
	written := map[string]time.Time{}
	for _, file := range files {
		if info, err := file.Info(); err == nil {
			written[file.Name()] = info.ModTime()
		}
	}
	slices.SortFunc(files, func(a, b fs.DirEntry) int { return written[b.Name()].Compare(written[a.Name()]) })
	for _, file := range files[maxEntries:] {
		if err := os.Remove(filepath.Join(dir, file.Name())); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
