package vfs

import "syscall"

func (at Location) vacant() error {
	switch {
	case at.Inode != nil:
		return syscall.EEXIST
	case at.Dir.Volume == ReadOnly:
		return syscall.EROFS
	case at.Dir.Links == 0:
		return syscall.ENOENT
	case at.Dir.Mode&0o200 == 0:
		return syscall.EACCES
	}
	return nil
}

func (at Location) movable() error {
	switch {
	case at.Inode == nil:
		return syscall.ENOENT
	case at.Name == "." || at.Name == "..":
		return syscall.EINVAL
	case at.Dir.Volume == ReadOnly || at.Inode.Volume != at.Dir.Volume:
		return syscall.EROFS
	case at.Dir.Mode&0o200 == 0:
		return syscall.EACCES
	}
	return nil
}

func (at Location) removable(asDir bool) error {
	switch err := at.movable(); {
	case err != nil:
		return err
	case asDir && !at.Inode.Is(TypeDir):
		return syscall.ENOTDIR
	case !asDir && at.Inode.Is(TypeDir):
		return syscall.EISDIR
	case len(at.Inode.children) > 0:
		return syscall.ENOTEMPTY
	}
	return nil
}

// Create adds an inode. target is the text of a symbolic link.
func (f *FS) Create(at Location, mode uint32, target string) (*Inode, error) {
	if err := at.vacant(); err != nil {
		return nil, err
	}
	n := f.NewInode(at.Dir.Volume, mode)
	n.Target = target
	if n.stored() && n.Is(TypeRegular) {
		n.log, n.fresh = logName(n.Number), true
		if err := f.disk.Create(n.log); err != nil {
			return nil, DiskError(err)
		}
	}
	return n, f.link(at, n, nil)
}

// Link adds a name to a file.
func (f *FS) Link(at Location, n *Inode) error {
	switch err := at.vacant(); {
	case err != nil:
		return err
	case n.Volume != at.Dir.Volume:
		return syscall.EXDEV
	case n.Is(TypeDir):
		return syscall.EPERM
	case n.Links == 0:
		return syscall.ENOENT
	}
	return f.link(at, n, nil)
}

// link adds an entry and, in the same step on the disk, removes old unless it is nil.
func (f *FS) link(at Location, n *Inode, old *entry) error {
	e := &entry{dir: at.Dir, name: at.Name, inode: n}
	if err := f.storeEntry(e, old); err != nil {
		return err
	}
	if old != nil {
		old.detach()
		old.dir.ModTime = f.now()
	}
	e.insert()
	e.dir.ModTime = f.now()
	return nil
}

// Remove deletes a file's name or, if dir is set, an empty directory.
func (f *FS) Remove(at Location, dir bool) error {
	if err := at.removable(dir); err != nil {
		return err
	}
	return f.unlink(at.Dir.children[at.Name])
}

func (f *FS) unlink(e *entry) error {
	n := e.inode
	if n.stored() {
		if err := f.disk.Remove(e.stored); err != nil {
			return DiskError(err)
		}
	}
	e.detach()
	e.dir.ModTime = f.now()
	if n.Links == 0 && n.log != "" {
		if err := f.disk.Remove(n.log); err != nil {
			return DiskError(err)
		}
		f.used -= n.logSize
		n.journal = journal{}
	}
	return n.reclaim()
}

// Rename moves an entry, atomically replacing the destination.
func (f *FS) Rename(from, to Location) error {
	if err := from.movable(); err != nil || from.Inode == to.Inode {
		return err
	}
	if from.Dir.Volume != to.Dir.Volume {
		return syscall.EXDEV
	}
	for dir := to.Dir; dir != dir.parent(); dir = dir.parent() {
		if dir == from.Inode {
			return syscall.EINVAL
		}
	}
	err := to.vacant()
	if to.Inode != nil {
		err = to.removable(from.Inode.Is(TypeDir))
	}
	if err != nil {
		return err
	}
	replaced := to.Dir.children[to.Name]
	if err := f.link(to, from.Inode, from.Dir.children[from.Name]); err != nil || replaced == nil {
		return err
	}
	return f.unlink(replaced)
}

// Chmod sets the permission bits.
func (n *Inode) Chmod(permissions uint32) error {
	if n.Volume == ReadOnly {
		return syscall.EROFS
	}
	n.Mode = n.Mode&TypeMask | permissions&0o7777
	for _, e := range n.entries {
		if err := n.fs.storeEntry(e, e); err != nil {
			return err
		}
	}
	return nil
}
