//go:build !(linux || darwin || freebsd || netbsd || openbsd)

package image

import (
	"errors"
	"io/fs"
)

func checkSystem() error { return errors.New("images cannot be unpacked on this system; use Linux") }

func owned(fs.FileInfo) bool         { return true }
func executable(string) bool         { return true }
func unlessReadOnly(err error) error { return err }
