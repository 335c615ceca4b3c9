package vfs

import (
	"slices"
	"syscall"

	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/fileop"
)

// maxRefused bounds the result of [FS.Refused].
const maxRefused = 8

// Refused returns the first paths that could not be created or opened for writing because they are read-only.
func (f *FS) Refused() []string { return slices.Clone(f.refused) }

// Refuse adds a path to [FS.Refused] and returns EROFS.
func (f *FS) Refuse(path string) error {
	if len(f.refused) < maxRefused && !slices.Contains(f.refused, path) {
		f.refused = append(f.refused, path)
	}
	return syscall.EROFS
}

// CanCreate returns the error, other than a lack of space, with which creating the entry would fail.
func (at Location) CanCreate() error {
	switch {
	case at.Inode != nil:
		return syscall.EEXIST
	case at.Dir.Volume == ReadOnly:
		return at.Dir.fs.Refuse(at.path())
	case at.Dir.Links == 0:
		return syscall.ENOENT
	case !at.Dir.Permits(0o2):
		return syscall.EACCES
	}
	return nil
}

// CanCreateFile is like CanCreate, for anything but a directory.
func (at Location) CanCreateFile() error {
	if at.Inode == nil && at.Slash {
		return syscall.ENOENT
	}
	return at.CanCreate()
}

// CanLink returns the error with which [FS.Link] would fail.
func (at Location) CanLink(n *Inode) error {
	switch err := at.CanCreateFile(); {
	case err != nil:
		return err
	case n.Volume != at.Dir.Volume:
		return syscall.EXDEV
	case n.Is(TypeDir):
		return syscall.EPERM
	case n.Links == 0:
		return syscall.ENOENT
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
	case !at.Dir.Permits(0o2):
		return syscall.EACCES
	case at.Dir.children[at.Name].attached && at.Dir.Stored():
		return syscall.EBUSY
	}
	return nil
}

// CanRemove returns the error with which [FS.Remove] would fail.
func (at Location) CanRemove(asDir bool) error {
	switch err := at.movable(); {
	case err != nil:
		return err
	case (asDir || at.Slash) && !at.Inode.Is(TypeDir):
		return syscall.ENOTDIR
	case !asDir && at.Inode.Is(TypeDir):
		return syscall.EISDIR
	case !asDir:
		return nil
	}
	names, err := at.Inode.Names()
	if len(names) > 0 {
		return syscall.ENOTEMPTY
	}
	return err
}

// CanRename returns the error with which [FS.Rename] would fail.
func (at Location) CanRename(to Location) error {
	if at.Inode != nil && at.Dir.Volume != to.Dir.Volume && at.Dir.Volume != ReadOnly {
		if mount := at.Dir; to.Dir.Volume == Durable {
			for mount != mount.fs.Root && mount.parent().Volume == Memory {
				mount = mount.parent()
			}
			mount.fs.CrossedMount = mount.Path()
		}
		return syscall.EXDEV
	}
	if at.Inode != nil && !at.Inode.Is(TypeDir) && (at.Slash || to.Slash) {
		return syscall.ENOTDIR
	}
	if err := at.movable(); err != nil || at.Inode == to.Inode {
		return err
	}
	for dir := to.Dir; dir != dir.parent(); dir = dir.parent() {
		if dir == at.Inode {
			return syscall.EINVAL
		}
	}
	if to.Inode != nil {
		return to.CanRemove(at.Inode.Is(TypeDir))
	}
	return to.CanCreate()
}

// Create adds an inode. target is the text of a symbolic link.
func (f *FS) Create(at Location, mode uint32, target string) (*Inode, error) {
	if mode&TypeMask != TypeDir {
		if err := at.CanCreateFile(); err != nil {
			return nil, err
		}
	}
	n := f.NewInode(at.Dir.Volume, mode)
	n.Target = target
	return n, f.Add(at, n)
}

// Add gives a new inode its first name.
func (f *FS) Add(at Location, n *Inode) error {
	if err := at.CanCreate(); err != nil {
		return err
	}
	if err := at.admit(fileop.Create); err != nil {
		return err
	}
	if at.Dir.Stored() {
		if n.stored = f.drive.Create(at.stored(), n.Mode, n.Target); n.stored == nil {
			return syscall.ENOSPC
		}
		n.Number, n.stored.ModTime, n.stored.UID, n.stored.GID = n.stored.Number, n.ModTime, n.UID, n.GID
	}
	at.link(n)
	return nil
}

// Link adds a name to a file.
func (f *FS) Link(at Location, n *Inode) error {
	if err := at.CanLink(n); err != nil {
		return err
	}
	if err := at.admit(fileop.Create); err != nil {
		return err
	}
	if n.Stored() {
		f.drive.Link(n.stored, at.stored())
	}
	at.link(n)
	return nil
}

func (at Location) link(n *Inode) {
	(&entry{dir: at.Dir, name: at.Name, inode: n}).insert()
	at.Dir.Touch()
	n.ChangeTime = at.Dir.ModTime
}

func (at Location) unlink() {
	at.Dir.children[at.Name].detach()
	at.Dir.Touch()
	at.Inode.ChangeTime = at.Dir.ModTime
}

// Remove deletes a file's name or, if dir is set, an empty directory.
func (f *FS) Remove(at Location, dir bool) error {
	if err := at.CanRemove(dir); err != nil {
		return err
	}
	if err := at.admit(fileop.Remove); err != nil {
		return err
	}
	if at.Inode.Stored() {
		f.drive.Remove(at.Inode.stored, at.stored())
	}
	at.unlink()
	return at.Inode.reclaim()
}

// Rename moves an entry, atomically replacing the destination.
func (f *FS) Rename(from, to Location) error {
	if err := from.CanRename(to); err != nil || from.Inode == to.Inode {
		return err
	}
	if err := to.admit(fileop.Rename); err != nil {
		return err
	}
	var replaced *drive.File
	if to.Inode != nil {
		replaced = to.Inode.stored
		to.unlink()
	}
	if from.Inode.Stored() {
		f.drive.Rename(from.Inode.stored, from.stored(), to.stored(), replaced)
	}
	from.unlink()
	to.link(from.Inode)
	if to.Inode == nil {
		return nil
	}
	return to.Inode.reclaim()
}

// Chmod sets the permission bits.
func (n *Inode) Chmod(permissions uint32) error {
	if n.Volume == ReadOnly {
		return syscall.EROFS
	}
	n.Mode, n.ChangeTime = n.Mode&TypeMask|permissions&0o7777, n.fs.now()
	if n.Stored() && n.Links > 0 {
		n.fs.drive.Chmod(n.stored, n.Path(), n.Mode)
	}
	return nil
}
