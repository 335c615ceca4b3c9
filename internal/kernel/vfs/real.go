package vfs

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// Mount makes a real file or directory visible, read-only, at an absolute path. In a mounted directory, ".." leads to
// the real parent, so that relative paths keep working.
func (f *FS) Mount(name, realPath string) error {
	info, err := os.Stat(realPath)
	if err != nil {
		return err
	}
	n := f.realInode(realPath, info)
	if n == nil {
		return fmt.Errorf("%s is neither a regular file nor a directory", realPath)
	}
	n.mounted = filepath.IsAbs(realPath)
	f.Attach(name, n)
	return nil
}

// Overlay places a writable directory in memory over a real one. The real entries remain readable but are not listed.
func (f *FS) Overlay(name string) {
	n := f.NewInode(Memory, TypeDir|0o1777)
	n.real = name
	f.Attach(name, n)
}

// realParent returns the directory that contains the source of a mount, unless that is hidden.
func (n *Inode) realParent() *Inode {
	if at, err := n.fs.Resolve(n.fs.Root, n.real, true); err == nil && at.Inode != nil {
		return at.Inode.parent()
	}
	return n.parent()
}

func (n *Inode) realChild(name string) *Inode {
	realPath := filepath.Join(n.real, name)
	info, err := os.Lstat(realPath)
	if err != nil {
		return nil
	}
	child := n.fs.realInode(realPath, info)
	if child != nil {
		(&entry{dir: n, name: name, inode: child}).insert()
	}
	return child
}

// realInode returns nil for devices, sockets and pipes, which would connect a guest to the outside.
func (f *FS) realInode(realPath string, info fs.FileInfo) *Inode {
	var n *Inode
	switch info.Mode().Type() {
	case fs.ModeDir:
		n = f.NewInode(ReadOnly, TypeDir|0o755)
	case fs.ModeSymlink:
		target, err := os.Readlink(realPath)
		if err != nil {
			return nil
		}
		n = f.NewInode(ReadOnly, TypeSymlink|0o777)
		n.Target = target
	case 0:
		n = f.NewInode(ReadOnly, TypeRegular|uint32(info.Mode().Perm()))
		n.size, n.ModTime = info.Size(), info.ModTime().UnixNano() // Python validates cached bytecode by these
	default:
		return nil
	}
	n.real = realPath
	return n
}

// Export copies the directories, regular files and symbolic links under a directory to a real directory. It does not
// replace existing files, and has no effect on the simulation.
func (n *Inode) Export(to string) error {
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(n.children)) {
		var err error
		switch child, target := n.Child(name), filepath.Join(to, name); {
		case child == nil || child.Volume != n.Volume:
		case child.Is(TypeDir):
			// Mkdir fails on an existing symbolic link, which could lead anywhere.
			if err = os.Mkdir(target, fs.FileMode(child.Mode).Perm()|0o700); err == nil {
				err = child.Export(target)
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

func (n *Inode) exportFile(to string) error {
	file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, fs.FileMode(n.Mode).Perm()|0o600)
	if err != nil {
		return err
	}
	if err = n.copyTo(file); err == nil && n.shared {
		err = n.scanBacking(0, n.size, func(at int64, data []byte) error {
			_, err := file.WriteAt(data, at)
			return err
		})
	}
	return errors.Join(err, file.Close())
}
