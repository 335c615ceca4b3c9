//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/linux/kernel/vfs"
)

// Caller returns the ID of the process that is running or has run last, or 0. A [Tap] may call it.
func (h *Host) Caller() int {
	if h.current == nil {
		return 0
	}
	return h.current.pid
}

// Peek returns the bytes from an offset on of a file that a guest has opened, or nil if there is no such file. The
// absolute path must not lead through a symbolic link. Peek changes nothing, so a [Tap] may call it.
func (h *Host) Peek(path string, offset int64) []byte {
	n := h.knownFile(path)
	if n == nil {
		return nil
	}
	if n.Size() <= offset {
		return []byte{}
	}
	data := make([]byte, n.Size()-offset)
	size, err := n.Read(data, offset)
	if err != nil {
		return nil
	}
	return data[:size]
}

// Overwrite replaces the start of one of [Config].Files, also for the guests that have it open.
func (h *Host) Overwrite(path string, data []byte) error {
	n := h.knownFile(path)
	if n == nil {
		return fmt.Errorf("%s is not a generated file", path)
	}
	return n.Write(data, 0)
}

// knownFile returns a simulated regular file that has been looked up or generated, or nil.
func (h *Host) knownFile(path string) *vfs.Inode {
	n := h.fs.Root
	for name := range strings.SplitSeq(strings.TrimPrefix(path, "/"), "/") {
		if !slices.Contains(n.Known(), name) { // a first lookup would give the file an inode number
			return nil
		}
		n = n.Child(name)
		if n == nil {
			return nil
		}
	}
	if !n.Is(vfs.TypeRegular) || n.Real() {
		return nil
	}
	return n
}
