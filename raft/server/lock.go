package server

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"raftsim/internal/util/filelock"
)

// lockFolder keeps other processes from using a data directory, until the file is closed or the process ends.
func lockFolder(dir string) (*os.File, error) {
	return openLocked(dir, os.O_RDWR|os.O_CREATE, filelock.TryLock)
}

// lockFolderShared keeps a node from using a data directory, and needs only read access.
func lockFolderShared(dir string) (*os.File, error) {
	return openLocked(dir, os.O_RDONLY, filelock.TryRLock)
}

func openLocked(dir string, flag int, lock func(*os.File) error) (*os.File, error) {
	if err := checkSystem(); err != nil {
		return nil, err
	}
	f, err := os.OpenFile(filepath.Join(dir, lockFile), flag, 0o600)
	if err != nil {
		return nil, fmt.Errorf("cannot lock the data directory %s; check the disk and the permissions: %w", dir, err)
	}
	if err := lock(f); err != nil {
		f.Close()
		if errors.Is(err, filelock.ErrLocked) {
			return nil, fmt.Errorf("the data directory %s is in use by another process: stop it first", dir)
		}
		return nil, fmt.Errorf("cannot lock the data directory %s; its file system may not support locks: %w", dir, err)
	}
	return f, nil
}
