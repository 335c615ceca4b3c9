package filelock

import (
	"errors"
	"math"
	"os"

	"golang.org/x/sys/windows"
)

func lock(file *os.File, m mode) error {
	flags := uint32(windows.LOCKFILE_EXCLUSIVE_LOCK)
	if m.shared {
		flags = 0
	}
	if !m.wait {
		flags |= windows.LOCKFILE_FAIL_IMMEDIATELY
	}
	// Windows refuses reads of a locked range, so the locked byte lies beyond any content.
	err := windows.LockFileEx(windows.Handle(file.Fd()), flags, 0, 1, 0, &windows.Overlapped{OffsetHigh: math.MaxInt32})
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
		return ErrLocked
	}
	return os.NewSyscallError("LockFileEx", err)
}
