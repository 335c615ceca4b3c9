//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"strings"

	"raftsim/internal/linux/kernel/vfs"
)

// Peek returns the bytes from an offset on of a file that a guest has opened, or nil if there is no such file. The
// absolute path must not lead through a symbolic link. Peek changes nothing, so a [Tap] may call it.
func (h *Host) Peek(path string, offset int64) []byte {
	n := h.fs.Root
	for name := range strings.SplitSeq(strings.TrimPrefix(path, "/"), "/") {
		if !slices.Contains(n.Known(), name) { // a first lookup would give the file an inode number
			return nil
		}
		if n = n.Child(name); n == nil {
			return nil
		}
	}
	if !n.Is(vfs.TypeRegular) || n.Real() {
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
