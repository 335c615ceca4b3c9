//go:build linux || darwin || freebsd || netbsd || openbsd || dragonfly

package cachefile

import (
	"errors"
	"os"
	"syscall"
)

func lock(file *os.File) error {
	for {
		if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX); !errors.Is(err, syscall.EINTR) {
			return os.NewSyscallError("flock", err)
		}
	}
}
