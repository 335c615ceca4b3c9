//go:build linux && amd64

package kernel

import (
	"cmp"

	"golang.org/x/sys/unix"

	"raftsim/internal/kernel/vfs"
)

// syncGroup is the set of disk syncs that one call waits for.
type syncGroup struct {
	host    *Host
	pending int
	err     error
}

func (g *syncGroup) ticket() uint64 {
	h := g.host
	h.lastTicket++
	h.syncs[h.lastTicket] = g
	g.pending++
	return h.lastTicket
}

func (h *Host) finishSync(ticket uint64, err error) {
	if g := h.syncs[ticket]; g != nil {
		delete(h.syncs, ticket)
		g.pending--
		g.err = cmp.Or(g.err, vfs.DiskError(err))
		h.stirred = true
	}
}

func (t *thread) awaitSyncs(g *syncGroup, finish func() int64) int64 {
	t.host.checkFileMemory()
	return t.await(&wait{deadline: never, ready: func() bool { return g.pending == 0 }, finish: func() int64 {
		check(g.err)
		return finish()
	}})
}

type fileRange struct {
	inode    *vfs.Inode
	from, to int64
}

// syncRanges returns result once the ranges are durable.
func (t *thread) syncRanges(result int64, ranges ...fileRange) int64 {
	g := &syncGroup{host: t.host}
	var creations []func()
	for _, r := range ranges {
		check(r.inode.Sync(r.from, r.to, g.ticket))
		if t.host.config.SyncCreates {
			creations = append(creations, r.inode.SyncCreation(g.ticket))
		}
	}
	return t.awaitSyncs(g, func() int64 {
		for _, done := range creations {
			done()
		}
		return result
	})
}

func sysFsync(t *thread) int64 {
	n := objectAt[*openFile](t, 0, unix.EINVAL).inode
	return t.syncRanges(0, fileRange{n, 0, n.Size()})
}

func sysSync(t *thread) int64 {
	g := &syncGroup{host: t.host}
	g.err = t.host.dataDir.SyncTree(g.ticket)
	return t.awaitSyncs(g, succeed)
}

func sysMsync(t *thread) int64 {
	// The real call only validates the range.
	if result := t.tracee.Inject(unix.SYS_MSYNC, t.args[0], t.args[1], unix.MS_ASYNC); result < 0 {
		return result
	}
	var ranges []fileRange
	if t.args[2]&unix.MS_SYNC != 0 {
		for _, m := range t.memory.overlapping(t.args[0], wholePages(t.args[1])) {
			ranges = append(ranges, fileRange{m.inode, int64(m.offset), int64(m.offset + m.end - m.start)})
		}
	}
	return t.syncRanges(0, ranges...)
}
