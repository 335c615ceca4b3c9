// Package vfs models one host's file tree. The tree combines three kinds of files: a read-only view of the real file
// system, files in memory, and files in memory whose changes are also recorded on a [Disk].
//
// Errors are [syscall.Errno] values, as Linux returns them.
package vfs

import (
	"maps"
	"os"
	"path"
	"slices"
	"strings"
	"syscall"
)

// File types, as in st_mode.
const (
	TypeMask    = 0o170000
	TypeFIFO    = 0o010000
	TypeDevice  = 0o020000
	TypeDir     = 0o040000
	TypeRegular = 0o100000
	TypeSymlink = 0o120000
	TypeSocket  = 0o140000
)

// Volume says where an inode is stored. Links and renames cannot cross volumes.
type Volume uint8

// The volumes, which double as device numbers.
const (
	ReadOnly Volume = iota + 1
	Memory
	Durable
)

const maxName, maxSymlinks = 255, 40

// Inode is a file of any type.
type Inode struct {
	Volume Volume
	Number uint64
	Mode   uint32
	Links  int
	// ModTime is in Unix nanoseconds.
	ModTime int64
	// Target is a symbolic link's text. If Jump is set, the link leads there instead, as those in /proc do.
	Target string
	Jump   *Inode
	// Generate, if set, returns a directory's current entries.
	Generate func() map[string]*Inode
	// Tag belongs to the caller.
	Tag any

	fs *FS
	// real is the path of the real file, or of the real directory whose entries show through.
	real     string
	mounted  bool              // the root of a mount
	children map[string]*entry // nil values hide real entries
	entries  []*entry          // the names of this inode
	contents
	journal
}

// entry is a name in a directory.
type entry struct {
	dir, inode *Inode
	name       string
	stored     string // the name of its record on the disk
}

// FS is a file tree.
type FS struct {
	Root *Inode

	now     func() int64
	disk    Disk
	numbers [Durable + 1]uint64
	serial  uint64 // of the newest entry record
	used    int64
	backed  []*Inode // inodes that hold a real descriptor
}

// New returns a read-only view of the real file system. now returns the time in Unix nanoseconds.
func New(now func() int64) *FS {
	f := &FS{now: now}
	f.Root = f.NewInode(ReadOnly, TypeDir|0o755)
	f.Root.real, f.Root.Links = "/", 1
	return f
}

// Used returns the bytes of memory that file contents and their records on the disk occupy.
func (f *FS) Used() int64 { return f.used }

// NewInode returns an inode without a name.
func (f *FS) NewInode(v Volume, mode uint32) *Inode {
	f.numbers[v]++
	n := &Inode{fs: f, Volume: v, Number: f.numbers[v], Mode: mode, ModTime: f.now()}
	if n.Is(TypeDir) {
		n.children = map[string]*entry{}
	}
	return n
}

// Is reports whether the inode has the given type.
func (n *Inode) Is(fileType uint32) bool { return n.Mode&TypeMask == fileType }

// Path returns an absolute path of the inode, which must have a name.
func (n *Inode) Path() string {
	if len(n.entries) == 0 {
		return "/"
	}
	return path.Join(n.parent().Path(), n.entries[0].name)
}

func (n *Inode) parent() *Inode {
	if len(n.entries) == 0 {
		return n
	}
	return n.entries[0].dir
}

// Child returns a directory's entry, or nil.
func (n *Inode) Child(name string) *Inode {
	switch e, known := n.children[name]; {
	case name == ".":
		return n
	case name == ".." && n.mounted:
		return n.realParent()
	case name == "..":
		return n.parent()
	case e != nil:
		return e.inode
	case n.Generate != nil:
		return n.Generate()[name]
	case !known && n.real != "":
		return n.realChild(name)
	}
	return nil
}

// Names returns a directory's entries in order.
func (n *Inode) Names() ([]string, error) {
	names := slices.Collect(maps.Keys(n.children))
	if n.Generate != nil {
		names = slices.AppendSeq(names, maps.Keys(n.Generate()))
	}
	if n.real != "" && n.Volume == ReadOnly {
		list, err := os.ReadDir(n.real)
		if err != nil {
			return nil, err
		}
		for _, e := range list {
			names = append(names, e.Name())
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return n.Child(name) == nil }), nil
}

// Location is a resolved path. Inode is nil if Dir has no entry called Name.
type Location struct {
	Dir   *Inode
	Name  string
	Inode *Inode
}

// Resolve looks a path up, starting at dir if it is relative. follow applies to a symbolic link at its end.
func (f *FS) Resolve(dir *Inode, name string, follow bool) (Location, error) {
	return f.resolve(dir, name, follow, new(int))
}

func (f *FS) resolve(dir *Inode, name string, follow bool, symlinks *int) (Location, error) {
	if name == "" {
		return Location{}, syscall.ENOENT
	}
	if name[0] == '/' {
		dir = f.Root
	}
	at, wantDir := Location{dir, ".", dir}, strings.HasSuffix(name, "/")
	parts := strings.FieldsFunc(name, func(r rune) bool { return r == '/' })
	for i, part := range parts {
		switch {
		case at.Inode == nil:
			return at, syscall.ENOENT
		case !at.Inode.Is(TypeDir):
			return at, syscall.ENOTDIR
		case len(part) > maxName:
			return at, syscall.ENAMETOOLONG
		}
		at = Location{at.Inode, part, at.Inode.Child(part)}
		if at.Inode == nil || !at.Inode.Is(TypeSymlink) || i == len(parts)-1 && !follow && !wantDir {
			continue
		}
		if *symlinks++; *symlinks > maxSymlinks {
			return at, syscall.ELOOP
		}
		var err error
		if at.Inode.Jump != nil {
			at.Inode = at.Inode.Jump
		} else if at, err = f.resolve(at.Dir, at.Inode.Target, true, symlinks); err != nil {
			return at, err
		}
	}
	if wantDir && at.Inode != nil && !at.Inode.Is(TypeDir) {
		return at, syscall.ENOTDIR
	}
	return at, nil
}

// Attach places an inode at an absolute path, creating directories as needed. A nil inode hides the path.
func (f *FS) Attach(name string, n *Inode) {
	name = path.Clean(name)
	at, err := f.Resolve(f.Root, path.Dir(name)+"/", true)
	dir := at.Inode
	if err != nil || dir == nil {
		dir = f.NewInode(ReadOnly, TypeDir|0o755)
		f.Attach(path.Dir(name), dir)
	}
	dir.children[path.Base(name)] = nil
	if n != nil {
		(&entry{dir: dir, name: path.Base(name), inode: n}).insert()
	}
}

func (e *entry) insert() {
	e.dir.children[e.name] = e
	e.inode.entries = append(e.inode.entries, e)
	e.inode.Links++
}

func (e *entry) detach() {
	if e.dir.children[e.name] == e {
		delete(e.dir.children, e.name)
	}
	e.inode.entries = slices.DeleteFunc(e.inode.entries, func(other *entry) bool { return other == e })
	e.inode.Links--
}
