package cachefile

import (
	"errors"
	"os"
	"path/filepath"

	"raftsim/internal/util/filelock"
)

// Locked calls update while no other caller does for the same directory, in any process. The lock file lies beside the
// directory, where [Write] cannot remove it. The system releases the lock of a process that dies.
func Locked(dir string, update func() error) (err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	file, err := os.OpenFile(filepath.Clean(dir)+".lock", os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	if err := filelock.Lock(file); err != nil {
		return err
	}
	return update()
}
