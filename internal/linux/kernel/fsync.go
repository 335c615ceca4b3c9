//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"time"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/kernel/vfs"
)

const (
	// A host without a disk takes between minSyncTime and twice that for a sync, like a good solid-state drive.
	minSyncTime = time.Millisecond
	// mappedPeriod is how often pages changed through mappings are found, so that they are written back in time.
	mappedPeriod = 5 * time.Second
)

// syncGroup is the set of disk syncs that one operation waits for.
type syncGroup struct {
	host    *Host
	pending int
	err     error
	files   []*vfs.Inode
	// done, if set, is called when the last sync has ended.
	done func()
}

// start adds a sync, which begin starts under a ticket. On a host without a disk, only the time passes.
func (g *syncGroup) start(begin func(ticket uint64) error) {
	h := g.host
	h.lastTicket++
	ticket := h.lastTicket
	if h.config.Disk == nil {
		delay := minSyncTime + time.Duration(h.env.Draw("sync latency", uint64(minSyncTime)))
		h.at(later(h.now, delay), func() { h.finishSync(ticket, nil) })
	} else {
		check(begin(ticket))
	}
	h.syncs[ticket] = g
	g.pending++
}

// add syncs a file. Beside a disk, the other volumes are tmpfs, whose syncs do nothing.
func (g *syncGroup) add(r fileRange) {
	if r.inode.Stored() || g.host.config.Disk == nil {
		g.files = append(g.files, r.inode)
		g.start(func(ticket uint64) error { return r.inode.Sync(r.from, r.to, ticket) })
	}
}

func (h *Host) finishSync(ticket uint64, err error) {
	g := h.syncs[ticket]
	if g == nil {
		return
	}
	delete(h.syncs, ticket)
	if err != nil {
		g.err = h.fs.SyncError(ticket)
	}
	if g.pending--; g.pending == 0 {
		if h.watchSyncs(g); g.done != nil {
			g.done()
		}
	}
	h.stirred = true
}

func (t *thread) awaitSyncs(g *syncGroup, finish func() int64) int64 {
	t.host.checkFileMemory()
	return t.await(&wait{deadline: never, ready: func() bool { return g.pending == 0 }, finish: finish})
}

type fileRange struct {
	inode    *vfs.Inode
	from, to int64
}

// syncFile makes a file durable, including the given range of its mappings. finish turns the sync's status into the
// call's result.
func (t *thread) syncFile(f *openFile, from, to int64, finish func(status int64) int64) int64 {
	g := &syncGroup{host: t.host}
	g.add(fileRange{f.inode, from, to})
	return t.awaitSyncs(g, func() int64 { return finish(f.syncStatus(g)) })
}

// syncStatus also reports a failed sync through another description, once, because it may have dropped these writes.
func (f *openFile) syncStatus(g *syncGroup) int64 {
	if count := f.inode.SyncErrors(); count != f.syncErrors {
		f.syncErrors = count
		return status(cmp.Or(g.err, error(unix.EIO)))
	}
	return status(g.err)
}

func sysFsync(t *thread) int64 {
	f := t.fileAt(0, unix.EINVAL)
	return t.syncFile(f, 0, f.inode.Size(), func(status int64) int64 { return status })
}

// sysSync also implements syncfs, which unlike sync reports errors.
func sysSync(t *thread) int64 {
	if t.call == unix.SYS_SYNCFS {
		t.fd(0)
	}
	g := &syncGroup{host: t.host}
	if t.call == unix.SYS_SYNCFS {
		g.start(t.host.fs.SyncFS)
	} else {
		g.start(t.host.fs.SyncAll)
	}
	return t.awaitSyncs(g, func() int64 {
		if t.call == unix.SYS_SYNC {
			return 0
		}
		return status(g.err)
	})
}

// sysSyncFileRange only checks its arguments, because the call guarantees no durability.
func sysSyncFileRange(t *thread) int64 {
	const flags = unix.SYNC_FILE_RANGE_WAIT_BEFORE | unix.SYNC_FILE_RANGE_WRITE | unix.SYNC_FILE_RANGE_WAIT_AFTER
	t.fd(0)
	ensure(t.arg(3)&^flags == 0 && t.offset(1)+t.offset(2) >= 0, unix.EINVAL)
	t.fileAt(0, unix.ESPIPE)
	return 0
}

func sysMsync(t *thread) int64 {
	// The real call only validates the range.
	if result := t.tracee.Inject(unix.SYS_MSYNC, t.args[0], t.args[1], unix.MS_ASYNC); result < 0 {
		return result
	}
	g := &syncGroup{host: t.host}
	if t.args[2]&unix.MS_SYNC != 0 {
		for _, m := range t.memory.overlapping(t.args[0], wholePages(t.args[1])) {
			g.add(fileRange{m.inode, int64(m.offset), int64(m.offset + m.end - m.start)})
		}
	}
	return t.awaitSyncs(g, func() int64 { return status(g.err) })
}

// watchMappings collects mapped pages periodically, for as long as a stored file is mapped for writing.
func (h *Host) watchMappings() {
	if h.mappedTimer != nil {
		return
	}
	h.mappedTimer = h.at(later(h.now, mappedPeriod), func() {
		h.mappedTimer = nil
		mapped, err := h.fs.CollectMapped()
		if h.fail(err); mapped {
			h.watchMappings()
		}
	})
}
