//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"

	"raftsim/internal/linux/kernel/vfs"
)

// Linux does not let a file be executed and open for writing at the same time. The later call fails with ETXTBSY.

// executes reports whether a process runs the file.
func (h *Host) executes(n *vfs.Inode) bool {
	return slices.ContainsFunc(h.processes, func(p *process) bool { return !p.dead && p.exe == n })
}

// writes reports whether a process has a descriptor that keeps the file from being executed.
func (h *Host) writes(n *vfs.Inode) bool {
	return slices.ContainsFunc(h.processes, func(p *process) bool {
		return slices.ContainsFunc(p.fds, func(s slot) bool {
			return s.description != nil && s.inode == n && s.writable() && !s.allowsExec
		})
	})
}

// closeWritable closes the real descriptors with which guests write to a file, because Linux would refuse to execute
// it.
func (h *Host) closeWritable(n *vfs.Inode) {
	backing, _ := n.Backed()
	for _, p := range h.processes {
		if backing != nil && len(p.threads) > 0 {
			p.threads[0].tracee.CloseWritable(backing)
		}
	}
}
