//go:build linux || darwin || freebsd || netbsd || openbsd

package image

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
)

func checkSystem() error { return nil }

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
