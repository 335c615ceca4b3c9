//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly || illumos

package filelock

import (
	"errors"
	"os"
	"syscall"
)

func lock(file *os.File, m mode) error {
	how := syscall.LOCK_EX
	if m.shared {
		how = syscall.LOCK_SH
	}
	if !m.wait {
		how |= syscall.LOCK_NB
	}
	for {
		err := syscall.Flock(int(file.Fd()), how)
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return ErrLocked
		}
		if !errors.Is(err, syscall.EINTR) {
			return os.NewSyscallError("flock", err)
		}
	}
}
