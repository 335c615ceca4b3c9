package fuzz

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"raftsim/internal/campaign/userfile"
	"raftsim/internal/util/filelock"
)

// ErrInUse means that a results file has another writer.
var ErrInUse = errors.New("another process is writing it; try again when that process has ended, or use another file")

// A lock is tried several times, because it is also held briefly by a process that is exiting, or that only finds that
// the file exists.
const (
	lockAttempts = 25
	lockInterval = 10 * time.Millisecond
)

// lockedFile is a results file that has no other writer until it is closed.
type lockedFile struct {
	*os.File
	// empty is set if the file had no content when it was locked.
	empty bool
	// lockErr is set if the file system has no locks, as on some clusters. The file is then used without one.
	lockErr error
}

// openLocked opens a regular file for reading and writing. The error wraps [ErrInUse] if it has another writer.
func openLocked(path string, flag int) (*lockedFile, error) {
	file, err := os.OpenFile(path, os.O_RDWR|flag, 0o666)
	if err != nil {
		return nil, err
	}
	lockErr := filelock.TryLock(file)
	for i := 1; i < lockAttempts && errors.Is(lockErr, filelock.ErrLocked); i++ {
		time.Sleep(lockInterval)
		lockErr = filelock.TryLock(file)
	}
	info, err := file.Stat()
	switch {
	case err != nil:
	case !info.Mode().IsRegular():
		err = fmt.Errorf("cannot resume %s: not a regular file", path)
	case errors.Is(lockErr, filelock.ErrLocked):
		err = fmt.Errorf("%s: %w", path, ErrInUse)
	default:
		return &lockedFile{File: file, empty: info.Size() == 0, lockErr: lockErr}, nil
	}
	return nil, errors.Join(err, file.Close())
}

// createLocked is like openLocked, for a file that must not exist.
func createLocked(path string) (*lockedFile, error) {
	exists := fmt.Errorf("%s already exists; use --resume to continue it", path)
	file, err := openLocked(path, os.O_CREATE|os.O_EXCL)
	switch {
	case err == nil && !file.empty: // another process has resumed the new file before it was locked
		return nil, errors.Join(exists, file.Close())
	case !errors.Is(err, fs.ErrExist):
		return file, err
	case !userfile.IsRegular(path):
		return nil, exists
	}
	file, err = openLocked(path, 0)
	switch {
	case err == nil:
		return nil, errors.Join(exists, file.Close())
	case errors.Is(err, ErrInUse):
		return nil, err
	}
	return nil, exists
}

// LockError returns the reason why a log's file is written without a lock, or nil.
func LockError(l *Log) error {
	if file, ok := l.file.(*lockedFile); ok {
		return file.lockErr
	}
	return nil
}
