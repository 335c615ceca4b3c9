//go:build linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"slices"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
	"raftsim/internal/linux/tracer"
)

// maxQueuedEvents is the default of fs.inotify.max_queued_events.
const maxQueuedEvents = 16384

// inotify is an inotify instance. events holds whole records, as read returns them.
type inotify struct {
	base
	events    [][]byte
	lastWatch int32
}

type watch struct {
	owner *inotify
	inode *vfs.Inode
	id    int32
	mask  uint32
}

func (in *inotify) poll() uint32 { return flagIf(len(in.events) > 0, unix.POLLIN) }

func (in *inotify) available() (size int) {
	for _, e := range in.events {
		size += len(e)
	}
	return size
}

func (in *inotify) read(n int, _ bool) (m message, err error) {
	if len(in.events) == 0 {
		return m, unix.EAGAIN
	}
	ensure(len(in.events[0]) <= n, unix.EINVAL)
	for len(in.events) > 0 && len(m.data)+len(in.events[0]) <= n {
		m.data, in.events = append(m.data, in.events[0]...), in.events[1:]
	}
	return m, nil
}

func (in *inotify) close() {
	in.host.watches = slices.DeleteFunc(in.host.watches, func(w *watch) bool { return w.owner == in })
}

// queue adds an event, unless it repeats the last unread event.
func (in *inotify) queue(e unix.InotifyEvent, name string) {
	if len(in.events) >= maxQueuedEvents {
		e, name = unix.InotifyEvent{Wd: -1, Mask: unix.IN_Q_OVERFLOW}, ""
	}
	if name != "" {
		e.Len = uint32(len(name)/unix.SizeofInotifyEvent+1) * unix.SizeofInotifyEvent
	}
	record := make([]byte, unix.SizeofInotifyEvent+e.Len)
	copy(record[copy(record, tracer.Bytes(&e)[:unix.SizeofInotifyEvent]):], name)
	if last := len(in.events) - 1; last < 0 || !bytes.Equal(in.events[last], record) {
		in.events = append(in.events, record)
		in.notify(unix.POLLIN)
	}
}

func sysInotifyInit(t *thread) int64 {
	ensure(t.arg(0)&^(unix.IN_NONBLOCK|unix.IN_CLOEXEC) == 0, unix.EINVAL)
	return t.open(&inotify{}, unix.O_RDONLY|t.arg(0))
}

func sysInotifyAddWatch(t *thread) int64 {
	h, in, mask := t.host, objectAt[*inotify](t, 0, unix.EINVAL), uint32(t.args[2])
	const either = unix.IN_MASK_ADD | unix.IN_MASK_CREATE
	ensure(mask != 0 && mask&either != either, unix.EINVAL)
	n := must(h.fs.Resolve(t.cwd, t.readString(t.args[1]), mask&unix.IN_DONT_FOLLOW == 0)).Inode
	ensure(n != nil, unix.ENOENT)
	ensure(mask&unix.IN_ONLYDIR == 0 || n.Is(vfs.TypeDir), unix.ENOTDIR)
	checkAccess(n, unix.R_OK)
	i := slices.IndexFunc(h.watches, func(w *watch) bool { return w.owner == in && w.inode == n })
	if i < 0 {
		in.lastWatch++
		h.watches = append(h.watches, &watch{in, n, in.lastWatch, mask})
		return int64(in.lastWatch)
	}
	ensure(mask&unix.IN_MASK_CREATE == 0, unix.EEXIST)
	w := h.watches[i]
	w.mask = mask | flagIf(mask&unix.IN_MASK_ADD != 0, w.mask)
	return int64(w.id)
}

func sysInotifyRmWatch(t *thread) int64 {
	in := objectAt[*inotify](t, 0, unix.EINVAL)
	i := slices.IndexFunc(t.host.watches, func(w *watch) bool { return w.owner == in && int(w.id) == t.arg(1) })
	ensure(i >= 0, unix.EINVAL)
	t.host.dropWatch(t.host.watches[i])
	return 0
}

func (h *Host) dropWatch(w *watch) {
	h.watches = without(h.watches, w)
	w.owner.queue(unix.InotifyEvent{Wd: w.id, Mask: unix.IN_IGNORED}, "")
}

// report sends an event to the watches of an inode. name is the entry that it concerns, if any.
func (h *Host) report(watched *vfs.Inode, name string, event, cookie uint32) {
	h.watchChange(watched, name, event)
	for _, w := range slices.Clone(h.watches) {
		if w.inode != watched {
			continue
		}
		wanted := w.mask&event&unix.IN_ALL_EVENTS != 0
		if wanted {
			w.owner.queue(unix.InotifyEvent{Wd: w.id, Mask: event, Cookie: cookie}, name)
		}
		if wanted && w.mask&unix.IN_ONESHOT != 0 || event == unix.IN_DELETE_SELF {
			h.dropWatch(w)
		}
	}
}

func kindFlag(n *vfs.Inode) uint32 { return flagIf(n.Is(vfs.TypeDir), unix.IN_ISDIR) }

// reportUse reports an event on a file to the watches of its directory, and to its own.
func (h *Host) reportUse(n *vfs.Inode, event uint32) {
	if at, named := n.Location(); named {
		h.report(at.Dir, at.Name, event|kindFlag(n), 0)
	}
	h.report(n, "", event|kindFlag(n), 0)
}

// reportUnlinked reports that an inode has lost a name. It ends with its last name and its last description.
func (h *Host) reportUnlinked(n *vfs.Inode) {
	if !n.Is(vfs.TypeDir) {
		h.report(n, "", unix.IN_ATTRIB, 0)
	}
	h.reportIfGone(n)
}

func (h *Host) reportIfGone(n *vfs.Inode) {
	if n.Gone() {
		h.report(n, "", unix.IN_DELETE_SELF, 0)
	}
}

func (h *Host) reportRename(from, to vfs.Location) {
	h.watchRename(from, to)
	h.lastCookie++
	h.report(from.Dir, from.Name, unix.IN_MOVED_FROM|kindFlag(from.Inode), h.lastCookie)
	h.report(to.Dir, to.Name, unix.IN_MOVED_TO|kindFlag(from.Inode), h.lastCookie)
	if to.Inode != nil {
		h.report(to.Inode, "", unix.IN_ATTRIB|kindFlag(to.Inode), 0)
	}
	h.report(from.Inode, "", unix.IN_MOVE_SELF, 0)
	if to.Inode != nil {
		h.reportIfGone(to.Inode)
	}
}
