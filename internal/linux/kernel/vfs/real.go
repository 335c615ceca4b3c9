package vfs

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// maxCopy bounds the size of a real file that a guest can change.
const maxCopy = 1 << 30

// consult must precede every access to a real path on which a guest's view depends.
func (f *FS) consult(realPath string, listed bool) {
	if f.Consulted != nil {
		f.Consulted(realPath, listed)
	}
}

// Mount makes a real file or directory visible, read-only, at an absolute path. In a mounted directory, ".." leads to
// the real parent, so that relative paths keep working, unless the root is an image.
func (f *FS) Mount(name, realPath string) error {
	f.consult(realPath, false)
	info, err := os.Stat(realPath)
	if err != nil {
		return err
	}
	n := f.realInode(ReadOnly, realPath, info)
	if n == nil {
		return fmt.Errorf("%s is neither a regular file nor a directory", realPath)
	}
	n.mounted = filepath.IsAbs(realPath) && f.Root.origin == nil
	f.Attach(name, n)
	return nil
}

// Overlay places a directory in memory over a real one, whose entries can be used but are not listed. Changes to them
// stay in memory too.
func (f *FS) Overlay(name string) {
	n := f.NewInode(Memory, TypeDir|0o1777)
	n.real, n.unlisted = name, true
	f.Attach(name, n)
}

// realParent returns the directory that contains the source of a mount, unless that is hidden.
func (n *Inode) realParent() *Inode {
	if at, err := n.fs.Resolve(n.fs.Root, n.real, true); err == nil && at.Inode != nil {
		return at.Inode.parent()
	}
	return n.parent()
}

func (f *FS) realNames(dir string) ([]string, error) {
	f.consult(dir, true)
	return f.RealCache.names(dir)
}

func (n *Inode) realChild(name string) *Inode {
	realPath := filepath.Join(n.real, name)
	n.fs.consult(realPath, false)
	info := n.fs.RealCache.lstat(realPath)
	if info == nil {
		return nil
	}
	child := n.fs.realInode(n.Volume, realPath, info)
	if child != nil {
		(&entry{dir: n, name: name, inode: child}).insert()
	}
	return child
}

// realInode returns nil for devices, sockets and pipes, which would connect a guest to the outside.
func (f *FS) realInode(v Volume, realPath string, info fs.FileInfo) *Inode {
	var n *Inode
	switch info.Mode().Type() {
	case fs.ModeDir:
		n = f.NewInode(v, TypeDir|0o755)
	case fs.ModeSymlink:
		target, err := os.Readlink(realPath)
		if err != nil {
			return nil
		}
		n = f.NewInode(v, TypeSymlink|0o777)
		n.Target = GuestPath(target)
	case 0:
		n = f.NewInode(v, TypeRegular|uint32(info.Mode().Perm()))
		n.pages.Resize(info.Size())
		n.ModTime = info.ModTime().UnixNano() // Python validates cached bytecode by the size and time
	default:
		return nil
	}
	n.real = realPath
	return n
}

// GuestPath converts a real path to a guest's, which has no volume name and uses slashes.
func GuestPath(name string) string { return filepath.ToSlash(name[len(filepath.VolumeName(name)):]) }

// Real reports whether the inode shows a real file or directory. A file stops doing so when it is changed.
func (n *Inode) Real() bool { return n.real != "" }

func (n *Inode) openReal() error {
	if n.real == "" || !n.Is(TypeRegular) || n.backing != nil {
		return nil
	}
	// The flag has no effect on a regular file, but spares package os four calls that would set and clear it.
	file, err := os.OpenFile(n.real, os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err == nil {
		n.setBacking(file)
	}
	return err
}

// Own copies a real file into memory. It must precede any access that can change the file.
func (n *Inode) Own() error { return n.copyReal(n.pages.Size()) }

// copyReal is like Own, but keeps only a prefix.
func (n *Inode) copyReal(size int64) error {
	if !n.inherited() {
		return nil
	}
	if size > maxCopy {
		return syscall.EFBIG
	}
	data := make([]byte, size)
	if _, err := n.Read(data, 0); err != nil {
		return err
	}
	n.real = ""
	if n.origin != nil {
		n.copyUp(data)
	} else {
		n.store(data, 0)
	}
	return n.closeBacking()
}

// Export copies the directories, regular files and symbolic links that guests have created or written on the [Durable]
// volume below a directory, except those in skip, to a real directory. It does not replace existing files, and has no
// effect on the simulation.
func (n *Inode) Export(to string, skip *Inode) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	for _, name := range n.Known() {
		var err error
		switch child, target := n.Child(name), filepath.Join(to, name); {
		case child == skip || !child.changed():
		case child.Is(TypeDir):
			if err = makeRealDir(target, fs.FileMode(child.Mode).Perm()|0o700); err == nil {
				err = child.Export(target, skip)
			}
		case child.Is(TypeSymlink):
			err = os.Symlink(child.Target, target)
		case child.Is(TypeRegular):
			err = child.exportFile(target)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// makeRealDir accepts an existing directory, but not a symbolic link, which could lead anywhere.
func makeRealDir(name string, mode fs.FileMode) error {
	if info, err := os.Lstat(name); err == nil && info.IsDir() {
		return nil
	}
	return os.Mkdir(name, mode)
}

func (n *Inode) exportFile(to string) error {
	file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, fs.FileMode(n.Mode).Perm()|0o600)
	if err != nil {
		return err
	}
	if err = n.copyTo(file); err == nil && n.shared {
		err = n.scanBacking(0, n.Size(), func(at int64, data []byte) error {
			_, err := file.WriteAt(data, at)
			return err
		})
	}
	return errors.Join(err, file.Close())
}
