package wasi

import (
	"errors"
	"io/fs"
	"slices"
	"syscall"
	"time"

	"raftsim/internal/linux/kernel/vfs"
)

// Tree is the file system of one program. It presents the model that native programs use in WASI's terms.
type Tree struct {
	Root *File
	// Store, if not nil, is notified before every change.
	Store Store
	// Room is the free space in bytes.
	Room int64
	// TempDir, if set, names a directory under the root that is created when a program first puts a file in it.
	TempDir string

	fs *vfs.FS
}

// Store mirrors changes to a Tree. If a method returns an error, the change is not made and the program gets that
// error.
type Store interface {
	// Make creates a file, directory or symbolic link.
	Make(dir *File, name string, f *File) Errno
	// Write writes bytes at an offset no greater than the file's size.
	Write(f *File, p []byte, at int64) Errno
	// Cut truncates a file.
	Cut(f *File, size int64) Errno
	Remove(dir *File, name string, f *File) Errno
	// Rename moves f, replacing any existing target.
	Rename(dir *File, name string, newDir *File, newName string, f, gone *File) Errno
	// Sync returns once the file or directory is durable.
	Sync(f *File) Errno
}

// File is a file, directory or symbolic link.
type File struct {
	// Modified is the modification time since the Unix epoch.
	Modified time.Duration
	// Load, if not nil, lazily loads the contents on first use.
	Load func(*File) Errno
	// Tag is for the tree's [Store].
	Tag any

	tree  *Tree
	inode *vfs.Inode
	// size is the length of a file until it is loaded.
	size    int64
	changed bool
}

// Entry is a directory entry.
type Entry struct {
	Name string
	File *File
}

const (
	longestPath = 4096
	// mostBytes bounds the size of a file.
	mostBytes = 1 << 32
)

// NewTree returns an empty tree with the given capacity in bytes.
func NewTree(room int64) *Tree {
	return TreeOf(vfs.New(vfs.Memory, "", func() int64 { return 0 }), room)
}

// TreeOf is for raftsim's own hosts. It returns a tree that shows a file system. Each file's Tag is its inode.
func TreeOf(files *vfs.FS, room int64) *Tree {
	t := &Tree{Room: room, fs: files}
	t.Root = t.file(files.Root)
	return t
}

// file returns the File of an inode, or nil for nil.
func (t *Tree) file(n *vfs.Inode) *File {
	if n == nil {
		return nil
	}
	if n.Tag == nil {
		f := &File{Modified: time.Duration(n.ModTime), Tag: n, tree: t, inode: n}
		n.Tag, n.Fill = f, f.load
	}
	return n.Tag.(*File)
}

func (t *Tree) newFile(fileType uint32, load func(*File) Errno) *File {
	f := t.file(t.fs.NewInode(t.fs.Root.Volume, fileType|0o777))
	f.Load = load
	return f
}

// Folder creates a directory, to be attached with [File.Put].
func (t *Tree) Folder(load func(*File) Errno) *File { return t.newFile(vfs.TypeDir, load) }

// Regular creates a file of the given size, to be attached with [File.Put].
func (t *Tree) Regular(size int64, load func(*File) Errno) *File {
	f := t.newFile(vfs.TypeRegular, load)
	f.size = size
	return f
}

// Null creates a file that behaves like /dev/null.
func (t *Tree) Null() *File { return t.newFile(vfs.TypeDevice, nil) }

// Link creates a symbolic link, to be attached with [File.Put].
func (t *Tree) Link(target string) *File {
	f := t.newFile(vfs.TypeSymlink, nil)
	f.inode.Target = target
	return f
}

// IsDir reports whether the file is a directory.
func (f *File) IsDir() bool { return f.inode.Is(vfs.TypeDir) }

// IsLink reports whether the file is a symbolic link.
func (f *File) IsLink() bool { return f.inode.Is(vfs.TypeSymlink) }

// Bytes returns a copy of the file's contents. It does not trigger lazy loading.
func (f *File) Bytes() []byte {
	if f.inode.Real() {
		return nil
	}
	data := make([]byte, f.inode.Size())
	n, err := f.inode.Read(data, 0)
	if err != nil {
		return nil
	}
	return data[:n]
}

// Changed reports whether the program has written to the file.
func (f *File) Changed() bool { return f.changed }

// Entries returns a directory's entries, sorted by name. It does not trigger lazy loading.
func (f *File) Entries() []Entry { return f.entries(f.inode.Known()) }

func (f *File) entries(names []string) (list []Entry) {
	for _, name := range names {
		list = append(list, Entry{name, f.tree.file(f.inode.Child(name))})
	}
	return list
}

// Put adds a file to a directory, replacing any entry with that name.
func (f *File) Put(name string, file *File) { f.inode.Put(name, file.inode) }

// Share sets the file's initial contents. It does not modify data.
func (f *File) Share(data []byte) {
	if err := errors.Join(f.inode.Truncate(0), f.inode.Write(data, 0)); err != nil {
		f.Load = func(*File) Errno { return errnoOf(err) }
	}
}

func (f *File) wasiType() byte {
	switch f.inode.Mode & vfs.TypeMask {
	case vfs.TypeDir:
		return typeFolder
	case vfs.TypeSymlink:
		return typeLink
	case vfs.TypeDevice:
		return typeCharacters
	}
	return typeRegular
}

func (f *File) load() error {
	load := f.Load
	if load == nil {
		return nil
	}
	f.Load = nil
	if e := load(f); e != Success {
		f.Load = load
		return e
	}
	return nil
}

// SyncError returns the error of a sync that the disk has reported as failed.
func SyncError(f *File, ticket uint64) Errno { return errnoOf(f.inode.SyncError(ticket)) }

// errnoOf converts an error of package vfs, of a real file, or of a Load function.
func errnoOf(err error) Errno {
	if e, ok := errors.AsType[Errno](err); ok || err == nil {
		return e
	}
	for _, known := range []struct {
		error
		Errno
	}{
		{syscall.ENOTDIR, NotDirectory}, {syscall.ENOTEMPTY, NotEmpty}, {syscall.EPERM, NotPermitted},
		{syscall.EISDIR, IsDirectory}, {syscall.EINVAL, Invalid}, {syscall.ELOOP, Loop}, {syscall.EFBIG, TooBig},
		{syscall.ENAMETOOLONG, NameTooLong}, {syscall.ENOSPC, NoSpace}, {syscall.EROFS, readOnly},
		{syscall.EMFILE, tooManyFiles}, {syscall.ENOMEM, noMemory},
		{fs.ErrExist, Exists}, {fs.ErrNotExist, NoEntry}, {fs.ErrPermission, Access},
	} {
		if errors.Is(err, known.error) {
			return known.Errno
		}
	}
	return IO
}

// Find returns the file at an absolute path, nil when there is none.
func (t *Tree) Find(path string) *File {
	at, err := t.fs.Resolve(t.fs.Root, path, true)
	if err != nil {
		return nil
	}
	return t.file(at.Inode)
}

// Size returns a file's length, or the length of a link's target path.
func (t *Tree) Size(f *File) (int64, Errno) {
	if f.Load != nil {
		return f.size, Success
	}
	return f.inode.Size(), Success
}

// List returns a directory's entries, sorted by name.
func (t *Tree) List(f *File) ([]Entry, Errno) {
	names, err := f.inode.Names()
	return f.entries(names), errnoOf(err)
}

// ReadAt reads at an offset. It returns fewer bytes at the end of the file.
func (t *Tree) ReadAt(f *File, p []byte, at int64) (int, Errno) {
	if err := f.load(); err != nil {
		return 0, errnoOf(err)
	}
	n, err := f.inode.ReadForProgram(p, at)
	return n, errnoOf(err)
}

// WriteAt writes all of p, or nothing.
func (t *Tree) WriteAt(f *File, p []byte, at int64) Errno {
	n, e := t.write(f, p, at)
	if e == Success && n < len(p) {
		return NoSpace
	}
	return e
}

// write is like WriteAt, but a simulated disk that fills up may take a prefix.
func (t *Tree) write(f *File, p []byte, at int64) (int, Errno) {
	if f.inode.Is(vfs.TypeDevice) {
		return len(p), Success
	}
	if err := f.load(); err != nil {
		return 0, errnoOf(err)
	}
	size := f.inode.Size()
	switch {
	case at > mostBytes-int64(len(p)):
		return 0, TooBig
	case at+int64(len(p))-size > max(t.Room, 0):
		return 0, NoSpace
	}
	if e := t.notify(func(s Store) Errno {
		if at <= size {
			return s.Write(f, p, at)
		}
		return s.Write(f, slices.Concat(make([]byte, at-size), p), size)
	}); e != Success {
		return 0, e
	}
	n, err := f.inode.WriteSome(p, at)
	t.Room, f.changed = t.Room+size-f.inode.Size(), true
	return n, errnoOf(err)
}

// Resize truncates a file or extends it with zeros.
func (t *Tree) Resize(f *File, size int64) Errno {
	switch {
	case f.inode.Is(vfs.TypeDevice):
		return Success
	case f.IsDir():
		return IsDirectory
	case size == 0:
		f.Load = nil
	}
	if err := f.load(); err != nil {
		return errnoOf(err)
	}
	old := f.inode.Size()
	switch {
	case size == old:
		return Success
	case size-old > max(t.Room, 0):
		return NoSpace
	}
	if e := t.notify(func(s Store) Errno {
		if size < old {
			return s.Cut(f, size)
		}
		return s.Write(f, make([]byte, size-old), old)
	}); e != Success {
		return e
	}
	err := f.inode.Truncate(size)
	t.Room, f.changed = t.Room+old-f.inode.Size(), true
	return errnoOf(err)
}

// Sync makes a file or directory durable.
func (t *Tree) Sync(f *File) Errno { return t.notify(func(s Store) Errno { return s.Sync(f) }) }

func (t *Tree) notify(call func(Store) Errno) Errno {
	if t.Store == nil {
		return Success
	}
	return call(t.Store)
}
