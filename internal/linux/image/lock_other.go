//go:build !(linux || darwin || freebsd || netbsd || openbsd)

package image

import (
	"errors"
	"io/fs"
	"os"
)

var errNoLocks = errors.New("images cannot be unpacked on this system; use Linux")

func tryLock(*os.File) (bool, error) { return false, errNoLocks }
func lockShared(*os.File) error      { return errNoLocks }
func owned(fs.FileInfo) bool         { return true }
func executable(string) bool         { return true }
func unlessReadOnly(err error) error { return err }
