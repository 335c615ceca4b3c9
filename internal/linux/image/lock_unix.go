//go:build linux || darwin || freebsd || netbsd || openbsd

package image

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
)

// tryLock reports whether it has locked a file exclusively. Closing the file releases the lock.
func tryLock(file *os.File) (bool, error) {
	err := flock(file, syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return false, nil
	}
	return err == nil, err
}

// lockShared waits for a shared lock.
func lockShared(file *os.File) error { return flock(file, syscall.LOCK_SH) }

func flock(file *os.File, how int) error {
	for {
		if err := syscall.Flock(int(file.Fd()), how); !errors.Is(err, syscall.EINTR) {
			return os.NewSyscallError("flock", err)
		}
	}
}

// owned reports whether a file belongs to the current user.
func owned(info fs.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == os.Getuid()
}

// executable reports whether a file can be executed, which its file system may forbid.
func executable(name string) bool {
	const execute = 1
	return syscall.Access(name, execute) == nil
}

// unlessReadOnly drops the error of a change to a cache that this user can only read.
func unlessReadOnly(err error) error {
	if errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS) {
		return nil
	}
	return err
}
