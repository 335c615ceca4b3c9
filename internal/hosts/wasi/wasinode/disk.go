package wasinode

import (
	"errors"
	"time"

	"raftsim/internal/hosts/wasi"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/linux/kernel/vfs"
	"raftsim/raft/wal"
)

// How long a good solid-state drive takes for a change of a name, and for a write that is not synced.
const (
	nameTime  = 100 * time.Microsecond
	writeTime = 10 * time.Microsecond
)

// disk makes changes of files take time, and syncs wait for the node's disk.
type disk struct{ node *node }

// loadFiles returns the files on the node's disk.
func (n *node) loadFiles() (*wasi.Tree, error) {
	stored, ok := n.env.(vfs.Disk)
	if !ok {
		return nil, errors.New("WASI programs run only in the simulator")
	}
	files := vfs.New(vfs.Durable, "", func() int64 { return int64(n.clock.read(true)) })
	files.Order = n.env.Draw("directory order", 1<<32)
	files.Interrupt = func(o fileop.Outcome) { n.mustYield = o == fileop.Yield }
	files.Load(stored, "/")
	t := wasi.TreeOf(files, room-files.Used())
	t.TempDir, t.Store = "tmp", disk{n}
	return t, nil
}

func (d disk) pass(t time.Duration) wasi.Errno {
	d.node.takes(t)
	return wasi.Success
}

func (d disk) Make(*wasi.File, string, *wasi.File) wasi.Errno   { return d.pass(nameTime) }
func (d disk) Link(*wasi.File, string, *wasi.File) wasi.Errno   { return d.pass(nameTime) }
func (d disk) Remove(*wasi.File, string, *wasi.File) wasi.Errno { return d.pass(nameTime) }
func (d disk) Cut(*wasi.File, int64) wasi.Errno                 { return d.pass(writeTime) }

func (d disk) Rename(_ *wasi.File, _ string, _ *wasi.File, _ string, _, _ *wasi.File) wasi.Errno {
	return d.pass(nameTime)
}

func (d disk) Write(_ *wasi.File, p []byte, _ int64) wasi.Errno {
	return d.pass(writeTime + time.Duration(len(p)))
}

// Sync suspends the program until the disk is done.
func (d disk) Sync(f *wasi.File) wasi.Errno {
	poll := d.StartSync(f)
	if e := poll(); e != wasi.Again {
		return e
	}
	d.node.pause(syncing)
	return poll()
}

// StartSync starts a sync that does not block the program.
func (d disk) StartSync(f *wasi.File) (poll func() wasi.Errno) {
	n := d.node
	n.ticket++
	ticket := n.ticket
	if err := f.Tag.(*vfs.Inode).Sync(0, 0, uint64(ticket)); err != nil {
		n.synced[ticket] = err
	}
	return func() wasi.Errno { return n.syncResult(f, ticket) }
}

func (n *node) syncResult(f *wasi.File, ticket wal.SyncTicket) wasi.Errno {
	err, done := n.synced[ticket]
	if !done {
		return wasi.Again
	}
	if delete(n.synced, ticket); err != nil {
		return wasi.SyncError(f, uint64(ticket))
	}
	return wasi.Success
}
