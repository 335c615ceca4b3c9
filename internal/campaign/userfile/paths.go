package userfile

import (
	"bufio"
	"io"
	"os"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/util/dirwalk"
)

// Exists reports whether a path names anything, even a dangling link.
func Exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// IsDirectory reports whether a path leads to a directory.
func IsDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// IsRegular reports whether a path leads to a regular file.
func IsRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// Same reports whether two paths lead to one existing file.
func Same(a, b string) bool {
	x, err1 := os.Stat(a)
	y, err2 := os.Stat(b)
	return err1 == nil && err2 == nil && os.SameFile(x, y)
}

// SamePath reports whether two paths name one file, which need not exist yet.
func SamePath(a, b string) bool {
	return Same(a, b) || dirwalk.Resolve(a) == dirwalk.Resolve(b)
}

// Write makes a file of what fill writes.
func Write(path string, fill func(io.Writer) error) error {
	return verdict.FillFile(path, func(w *bufio.Writer) error { return fill(w) })
}
