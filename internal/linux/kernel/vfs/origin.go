package vfs

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"syscall"

	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/rootfs"
)

// An inode may start as a file of an image or of a bind mount: its origin. Changes are copy-on-write, and go to the
// disk like those of any other file. An origin that is a real directory has its path in Real, and no Entries.

// bindTime is the modification time of all files of bind mounts, 2000-01-01. The real one differs between checkouts.
const bindTime = 946684800e9

// RealOrigin returns the origin for a real file or directory.
func (f *FS) RealOrigin(realPath string) (*rootfs.File, error) {
	f.consult(realPath, false)
	info, err := os.Stat(realPath)
	if err != nil {
		return nil, err
	}
	if origin := describeReal(realPath, info); origin != nil {
		return origin, nil
	}
	return nil, fmt.Errorf("%s is neither a regular file nor a directory", realPath)
}

// describeReal returns nil for devices, sockets and pipes, which would connect a guest to the outside. It drops the
// permissions that depend on the user's umask.
func describeReal(realPath string, info fs.FileInfo) *rootfs.File {
	origin := &rootfs.File{Mode: uint32(info.Mode().Perm()) &^ 0o022, ModTime: bindTime, Real: realPath}
	switch info.Mode().Type() {
	case fs.ModeDir:
		origin.Mode |= TypeDir
	case 0:
		origin.Mode, origin.Size = origin.Mode|TypeRegular, info.Size()
	case fs.ModeSymlink:
		target, err := os.Readlink(realPath)
		if err != nil {
			return nil
		}
		origin.Mode, origin.Target, origin.Real = TypeSymlink|0o777, GuestPath(target), ""
	default:
		return nil
	}
	return origin
}

// ReadOnlyLayer returns a tree without a name that shows origin.
func (f *FS) ReadOnlyLayer(origin *rootfs.File) *Inode { return f.inodeFrom(ReadOnly, origin) }

// Layer returns a writable tree without a name that starts as origin. The disk, which may be nil, stores the changes
// under an absolute path.
func (f *FS) Layer(disk Disk, name string, origin *rootfs.File) *Inode {
	if disk == nil {
		return f.inodeFrom(Durable, origin)
	}
	return f.newLoader(disk).load(f.drive.RootFrom(f.DiskPrefix+name, origin))
}

func (f *FS) inodeFrom(v Volume, origin *rootfs.File) *Inode {
	n := f.NewInode(v, origin.Mode)
	n.Target, n.ModTime, n.UID, n.GID = origin.Target, origin.ModTime, origin.UID, origin.GID
	n.setOrigin(origin)
	f.pages += n.pages.Len()
	return n
}

func (n *Inode) setOrigin(origin *rootfs.File) {
	if n.origin = origin; origin.Is(TypeRegular) {
		n.real = origin.Real
		n.pages.Resize(origin.Size)
		if origin.Data != nil {
			n.pages.Write(origin.Data, 0)
		}
	}
}

func (n *Inode) originChild(name string) *Inode {
	origin := n.origin.Entries[name]
	if n.origin.Real != "" {
		realPath := filepath.Join(n.origin.Real, name)
		n.fs.consult(realPath, false)
		if info, err := os.Lstat(realPath); err == nil {
			origin = describeReal(realPath, info)
		}
	}
	if origin == nil {
		return nil
	}
	return n.adopt(name, origin)
}

// adopt adds an entry that the directory has had from the start. It returns nil if an earlier boot has removed it.
func (n *Inode) adopt(name string, origin *rootfs.File) *Inode {
	var stored *drive.File
	if n.Stored() {
		if stored = n.fs.drive.Adopt(n.stored, name, origin); stored == nil {
			return nil
		}
	}
	child := n.fs.inodeFrom(n.Volume, origin)
	if stored != nil {
		child.stored, child.Number = stored, stored.Number
	}
	(&entry{dir: n, name: name, inode: child}).insert()
	return child
}

// originNames returns the entries that a directory started with.
func (n *Inode) originNames() ([]string, error) {
	switch {
	case n.origin == nil:
		return nil, nil
	case n.origin.Real != "":
		return n.fs.realNames(n.origin.Real)
	}
	return slices.Sorted(maps.Keys(n.origin.Entries)), nil
}

// inherited reports whether a regular file still has the contents of a real file or of its origin.
func (n *Inode) inherited() bool { return n.Is(TypeRegular) && (n.real != "" || n.origin != nil) }

// copyUp gives a regular file its own copy of its origin's contents.
func (n *Inode) copyUp(contents []byte) {
	if n.origin = nil; n.Stored() {
		n.stored.CopyUp(contents)
	}
	n.fs.pages -= n.pages.Len()
	n.pages.Write(contents, 0)
	n.fs.pages += n.pages.Len()
}

// changed reports whether a guest has created or written the file, or any file below it, on the [Durable] volume.
func (n *Inode) changed() bool {
	return n.Volume == Durable && n.origin == nil ||
		slices.ContainsFunc(n.Known(), func(name string) bool { return n.Child(name).changed() })
}

// Written returns the contents of the regular files below a directory that guests have written on the [Durable]
// volume, and whose paths match.
func (n *Inode) Written(match func(path string) bool) (map[string][]byte, error) {
	files := map[string][]byte{}
	var err error
	var visit func(*Inode)
	visit = func(n *Inode) {
		if n.Is(TypeRegular) && n.changed() && match(n.Path()) {
			data := make([]byte, n.Size())
			_, problem := n.Read(data, 0)
			files[n.Path()], err = data, errors.Join(err, problem)
		}
		for _, name := range n.Known() {
			visit(n.Child(name))
		}
	}
	visit(n)
	return files, err
}

// MakeDirs returns the directory at an absolute path. Missing directories are added as if they had always existed, as
// a container runtime does for mount points and the working directory.
func (f *FS) MakeDirs(name string) (*Inode, error) {
	at, err := f.resolveBelowDirs(name)
	switch {
	case err != nil:
		return nil, err
	case at.Inode != nil && !at.Inode.Is(TypeDir):
		return nil, syscall.ENOTDIR
	case at.Inode != nil:
		return at.Inode, nil
	}
	if dir := at.Dir.adopt(at.Name, rootfs.NewDir()); dir != nil {
		return dir, nil
	}
	return f.Create(at, TypeDir|0o755, "")
}

// storedDir is like [FS.MakeDirs], for a directory on the disk, which belongs to the owner of its parent. It returns
// nil for any other path.
func (f *FS) storedDir(name string) *Inode {
	if at, err := f.Resolve(f.Root, name, true); err == nil && at.Inode != nil {
		if at.Inode.Stored() && at.Inode.Is(TypeDir) {
			return at.Inode
		}
		return nil
	}
	parent := f.storedDir(path.Dir(name))
	if parent == nil {
		return nil
	}
	dir := rootfs.NewDir()
	dir.UID, dir.GID = parent.UID, parent.GID
	return parent.adopt(path.Base(name), dir)
}

// resolveBelowDirs resolves an absolute path after creating its parents.
func (f *FS) resolveBelowDirs(name string) (Location, error) {
	name = path.Join("/", name)
	at, err := f.Resolve(f.Root, name, true)
	if !errors.Is(err, syscall.ENOENT) {
		return at, err
	}
	if _, err := f.MakeDirs(path.Dir(name)); err != nil {
		return at, err
	}
	return f.Resolve(f.Root, name, true)
}

// Graft is like [FS.Attach], but follows a symbolic link at the end of the path, and creates missing parents with
// [FS.MakeDirs].
func (f *FS) Graft(name string, n *Inode) error {
	at, err := f.resolveBelowDirs(name)
	if err == nil && at.Inode != nil {
		var named bool
		if at, named = at.Inode.Location(); !named {
			return syscall.EBUSY
		}
	}
	if errors.Is(err, syscall.ENOENT) { // a link into a directory that does not exist
		at, err = f.Resolve(f.Root, path.Join("/", name), false)
	}
	if err == nil {
		at.Dir.Put(at.Name, n)
	}
	return err
}
