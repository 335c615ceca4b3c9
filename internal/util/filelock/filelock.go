// Package filelock locks open files exclusively. Closing a file releases its lock, and so does the death of the
// process. A lock excludes other opens of the file in the same process too.
package filelock

import (
	"errors"
	"os"
)

// ErrLocked means that another open file holds the lock.
var ErrLocked = errors.New("the file is locked")

// Lock waits for the lock.
func Lock(file *os.File) error { return lock(file, true) }

// TryLock takes the lock, or returns [ErrLocked]. Any other error means that the file cannot be locked.
func TryLock(file *os.File) error { return lock(file, false) }
