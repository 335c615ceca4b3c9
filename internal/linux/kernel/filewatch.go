//go:build linux && (amd64 || arm64)

package kernel

import (
	"path"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/fileop"
	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/tracer/inproc"
)

// WatchFiles reports each operation on the host's [Disk] from now on, once it has taken effect. The function may call
// only [Host.Yield] and [Host.After].
func (h *Host) WatchFiles(report func(FileEvent)) { h.fileWatcher = report }

// watched reports whether the caller may yield after a write to a file or a console. A process must then stop at each
// such write, or it would make further calls first.
func (h *Host) watched() bool { return h.fileWatcher != nil }

// Yield returns control to the event loop before any guest's next system call. The host loses at most a quantum.
func (h *Host) Yield() {
	defer h.enter()()
	h.now = max(h.now, h.outer+quantum+1)
	h.at(h.now, func() {}) // while a timer is due, a thread answers no socket calls by itself
}

// permitWrite reports whether the running process may answer a write itself.
func (p *process) permitWrite(r inproc.WriteRequest) bool {
	if d := p.descriptor(int(r.FD)); d != nil {
		p.host.loan.outcome = d.inode.Ask(fileop.Write, int64(r.Size))
	}
	return p.host.loan.outcome == fileop.Succeed
}

// interrupt gives the current file operation its outcome.
func (h *Host) interrupt(outcome fileop.Outcome) {
	if outcome == fileop.Yield {
		h.Yield()
	} else if t := h.current; t != nil && t.runnable {
		t.stall(h.config.Disk.Drive().StallTime)
	}
}

// watchChange translates an inotify event of a directory.
func (h *Host) watchChange(dir *vfs.Inode, name string, event uint32) {
	if h.fileWatcher == nil || name == "" || !dir.Stored() {
		return
	}
	var op FileOp
	switch event &^ unix.IN_ISDIR {
	case unix.IN_CREATE:
		op = FileCreate
	case unix.IN_MODIFY:
		op = FileWrite
	case unix.IN_DELETE:
		op = FileRemove
	default:
		return
	}
	h.fileWatcher(FileEvent{Op: op, Path: path.Join(dir.Path(), name)})
}

func (h *Host) watchRename(from, to vfs.Location) {
	if h.fileWatcher != nil && to.Dir.Stored() {
		h.fileWatcher(FileEvent{FileRename, path.Join(to.Dir.Path(), to.Name), path.Join(from.Dir.Path(), from.Name)})
	}
}

// watchSyncs reports the files of a sync that has just ended.
func (h *Host) watchSyncs(g *syncGroup) {
	for _, n := range g.files {
		if h.fileWatcher != nil && n.Stored() && n.Links > 0 {
			h.fileWatcher(FileEvent{Op: FileSync, Path: n.Path()})
		}
	}
}
