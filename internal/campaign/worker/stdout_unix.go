//go:build unix

package worker

import (
	"os"

	"golang.org/x/sys/unix"
)

// takeStdout reserves stdout for replies, and sends everything else written to it to stderr. It redirects the
// descriptor, because a subject's logger may have captured os.Stdout at initialization.
func takeStdout() (*os.File, error) {
	fd, err := unix.Dup(unix.Stdout)
	if err != nil {
		return nil, err
	}
	unix.CloseOnExec(fd)
	return os.NewFile(uintptr(fd), "replies"), unix.Dup2(unix.Stderr, unix.Stdout)
}
