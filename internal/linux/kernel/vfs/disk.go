package vfs

import (
	"maps"
	"path"
	"slices"

	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/fileop"
)

// Disk is the storage behind the [Durable] volume.
type Disk interface {
	// Drive returns the stored files, which outlive a boot.
	Drive() *drive.Drive
	// StartSync starts a sync. A later event calls finish, and then reports the result to the program under the ticket.
	StartSync(ticket uint64, finish func(ok bool))
}

// Staller is a [Disk] that can keep the syncs of some files waiting.
type Staller interface {
	// Stall reports whether a sync of the file has to wait. If so, a later event calls start.
	Stall(path func() string, start func()) bool
}

// Load places a directory of the disk at an absolute path, and returns it. Without a disk it starts empty.
func (f *FS) Load(disk Disk, name string) *Inode {
	var root *Inode
	if disk == nil {
		root = f.NewInode(Durable, TypeDir|0o700)
	} else {
		l := f.newLoader(disk)
		stored := f.drive.Root(f.DiskPrefix + name)
		if f.User != nil {
			stored.UID, stored.GID = f.User()
		}
		root = l.load(stored)
	}
	f.Attach(name, root)
	return root
}

// newLoader connects the tree to its disk, which must be the same in all calls.
func (f *FS) newLoader(disk Disk) loader {
	if f.disk == nil {
		if f.disk, f.drive = disk, disk.Drive(); !f.drive.POSIX {
			// The page cache outlives a process, but few programs sync what they find there. Linux may write it back.
			f.drive.Flush()
		}
	}
	return loader{f, f.drive.View(), map[*drive.File]*Inode{}}
}

type loader struct {
	fs     *FS
	view   drive.View
	inodes map[*drive.File]*Inode
}

func (l loader) load(stored *drive.File) *Inode {
	if n := l.inodes[stored]; n != nil {
		return n
	}
	n := l.fs.NewInode(Durable, l.view.Mode(stored))
	n.stored, n.Number, n.Target, n.ModTime = stored, stored.Number, stored.Target, stored.ModTime
	n.pages, n.reserved = stored.Contents(), stored.Reserved
	n.UID, n.GID = stored.UID, stored.GID
	n.setOrigin(stored.Origin)
	l.fs.pages += n.pages.Len()
	l.inodes[stored] = n
	entries := l.view.Entries(stored)
	for _, name := range slices.Sorted(maps.Keys(entries)) {
		(&entry{dir: n, name: name, inode: l.load(entries[name])}).insert()
	}
	return n
}

func (at Location) path() string { return path.Join(at.Dir.Path(), at.Name) }

func (at Location) stored() drive.Name {
	return drive.Name{Dir: at.Dir.stored, Name: at.Name, Path: at.path()}
}

// Stored reports whether changes of the inode are recorded on a disk.
func (n *Inode) Stored() bool { return n.stored != nil }

// Full reports whether the inode is on a disk without free space.
func (n *Inode) Full() bool { return n.Stored() && n.fs.drive.Full }

// ReportFull is like [Inode.Full], for an answer that the program gets. It agrees with an injected ENOSPC.
func (n *Inode) ReportFull() bool {
	return n.Stored() && (n.fs.drive.ReportFull() || slices.Contains(n.fs.drive.Errors.LacksSpace[:], true))
}

// Sync starts to make a stored file or directory durable. Of the pages changed through mappings, it covers those
// between from and to.
func (n *Inode) Sync(from, to int64, ticket uint64) error {
	if err := n.collect(from, to); err != nil {
		return err
	}
	finish := n.fs.drive.Sync(n.stored)
	start := func() {
		op := fileop.Op{Kind: fileop.Sync}
		if n.Is(TypeRegular) {
			op.Space = fileop.FitsInPlace
		}
		n.fs.noteSync(ticket, n.admit(op))
		n.fs.disk.StartSync(ticket, finish)
	}
	if disk, ok := n.fs.disk.(Staller); !ok || !disk.Stall(n.Path, start) {
		start()
	}
	return nil
}

// SyncErrors counts the failed syncs that left writes to the file unsaved.
func (n *Inode) SyncErrors() int {
	if !n.Stored() {
		return 0
	}
	return n.stored.SyncErrors
}

// SyncAll starts to make everything on the disk durable. There must be a disk.
func (f *FS) SyncAll(ticket uint64) error { return f.syncAll(ticket, false) }

// SyncFS is like [FS.SyncAll], for a call that reports errors to the program, so a fault can be aimed at it.
func (f *FS) SyncFS(ticket uint64) error { return f.syncAll(ticket, true) }

func (f *FS) syncAll(ticket uint64, reportsErrors bool) error {
	if _, err := f.CollectMapped(); err != nil {
		return err
	}
	finish := f.drive.Sync(nil)
	if reportsErrors && f.Intercepted() {
		op := fileop.Op{Kind: fileop.Sync, Path: "/", Space: fileop.FitsInPlace}
		outcome := f.ask(op)
		f.interruptFor(outcome)
		if outcome.Fails() {
			f.noteSync(ticket, f.inject(op, outcome, op.Path))
		}
	}
	f.disk.StartSync(ticket, finish)
	return nil
}
