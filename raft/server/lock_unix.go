//go:build unix

package server

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// lockFolder keeps other processes from using a data folder, for as long as the file is open and the process lives.
func lockFolder(dir string) (*os.File, error) {
	return flock(dir, os.O_RDWR|os.O_CREATE, syscall.LOCK_EX)
}

// lockFolderShared keeps a node from using a data directory, and needs only read access.
func lockFolderShared(dir string) (*os.File, error) { return flock(dir, os.O_RDONLY, syscall.LOCK_SH) }

func flock(dir string, flag, how int) (*os.File, error) {
	f, err := os.OpenFile(filepath.Join(dir, lockFile), flag, 0o600)
	if err != nil {
		return nil, fmt.Errorf("cannot lock the data directory %s; check the disk and the permissions: %w", dir, err)
	}
	if err := syscall.Flock(int(f.Fd()), how|syscall.LOCK_NB); err != nil {
		f.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, fmt.Errorf("the data directory %s is in use by another process: stop it first", dir)
		}
		return nil, fmt.Errorf("cannot lock the data directory %s; its file system may not support locks: %w", dir, err)
	}
	return f, nil
}
