//go:build linux && (amd64 || arm64)

package kernel

import "raftsim/internal/linux/kernel/vfs"

// Mirror shows a directory of another host's drive at an absolute path, read-only.
func (h *Host) Mirror(name string, source vfs.Source) { h.fs.Mirror(name, source) }
