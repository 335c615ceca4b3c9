//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"io"
	"path"
	"strings"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
)

// capture is the file whose writes are copied to Go code.
type capture struct {
	path string
	open func(Job) io.WriteCloser
	env  []string
}

// Capture creates a file in a new directory in memory. Each time a guest opens the file for writing, it calls open,
// and copies that descriptor's writes to the result, so truncating or recreating the file loses nothing. An error of
// the writer stops the host. The writer must not call into the host. env holds NAME=value pairs that tell programs
// about the file; they override those of every [Command]. open receives the guest's [Job], which may be nil.
func (h *Host) Capture(name string, env []string, open func(Job) io.WriteCloser) {
	h.capture = capture{name, open, env}
	h.fs.Attach(path.Dir(name), h.fs.NewInode(vfs.Memory, vfs.TypeDir|0o777))
	h.fs.Attach(name, h.fs.NewInode(vfs.Memory, vfs.TypeRegular|0o666))
}

// checkCapturePath stops the host if a guest tries to write to the captured file under a name with a carriage return.
// That is the work of a shell script with CRLF line endings, whose output would otherwise be lost without a trace.
func (h *Host) checkCapturePath(name string) {
	if strings.Contains(name, "\r") && strings.ReplaceAll(name, "\r", "") == h.capture.path {
		h.fail(fmt.Errorf("a program writes to %q, probably from a script with CRLF line endings; save it with LF", name))
	}
}

func (h *Host) startCapture(f *openFile, flags int, job Job) {
	c := &h.capture
	if c.open != nil && flags&unix.O_ACCMODE != 0 && f.inode.Volume == vfs.Memory && f.inode.Path() == c.path {
		f.capture = c.open(job)
	}
}

func (f *openFile) captureWrite(data []byte) {
	if f.capture != nil && f.host.err == nil {
		_, err := f.capture.Write(data)
		f.host.fail(err)
	}
}

func (f *openFile) endCapture() {
	if f.capture != nil && f.host.err == nil && !f.host.closed {
		f.host.fail(f.capture.Close())
	}
}
