// Package filelock locks open files. Closing a file releases its lock, and so does the death of the process.
// A lock excludes other opens of the file in the same process too.
package filelock

import (
	"errors"
	"os"
)

// ErrLocked means that another open file holds a conflicting lock.
var ErrLocked = errors.New("the file is locked")

// The zero mode asks for an exclusive lock, and does not wait for it.
type mode struct{ shared, wait bool }

// Lock waits for an exclusive lock.
func Lock(file *os.File) error { return lock(file, mode{wait: true}) }

// TryLock takes an exclusive lock, or returns [ErrLocked]. Any other error means that the file cannot be locked.
func TryLock(file *os.File) error { return lock(file, mode{}) }

// RLock waits for a shared lock, which needs only read access.
func RLock(file *os.File) error { return lock(file, mode{shared: true, wait: true}) }

// TryRLock is like [TryLock] for a shared lock.
func TryRLock(file *os.File) error { return lock(file, mode{shared: true}) }
