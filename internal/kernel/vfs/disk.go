package vfs

import (
	"maps"
	"path"
	"slices"

	"raftsim/internal/drive"
)

// Disk is the storage behind the [Durable] volume.
type Disk interface {
	// Drive returns the stored files, which outlive a boot.
	Drive() *drive.Drive
	// StartSync starts a sync. A later event calls finish, and then reports the result to the program under the ticket.
	StartSync(ticket uint64, finish func(ok bool))
}

// Load places the disk's directories at absolute paths, and returns them. Without a disk they start empty. It may be
// called once.
func (f *FS) Load(disk Disk, paths ...string) (roots []*Inode) {
	if disk == nil {
		for _, name := range paths {
			roots = append(roots, f.NewInode(Durable, TypeDir|0o700))
			f.Attach(name, roots[len(roots)-1])
		}
		return roots
	}
	f.disk, f.drive = disk, disk.Drive()
	if !f.drive.POSIX {
		// The page cache outlives a process, but few programs sync what they find there. Linux may write it back.
		f.drive.Flush()
	}
	l := loader{f, f.drive.View(), map[*drive.File]*Inode{}}
	for _, name := range paths {
		roots = append(roots, l.load(f.drive.Root(f.DiskPrefix+name)))
		f.Attach(name, roots[len(roots)-1])
	}
	return roots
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

// Sync starts to make a stored file or directory durable. Of the pages changed through mappings, it covers those
// between from and to.
func (n *Inode) Sync(from, to int64, ticket uint64) error {
	if err := n.collect(from, to); err != nil {
		return err
	}
	n.fs.disk.StartSync(ticket, n.fs.drive.Sync(n.stored))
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
func (f *FS) SyncAll(ticket uint64) error {
	if _, err := f.CollectMapped(); err != nil {
		return err
	}
	f.disk.StartSync(ticket, f.drive.Sync(nil))
	return nil
}
