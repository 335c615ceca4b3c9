//go:build !(linux || darwin || freebsd || netbsd || openbsd || dragonfly || illumos || windows)

package filelock

import (
	"errors"
	"os"
)

func lock(*os.File, mode) error { return errors.ErrUnsupported }
