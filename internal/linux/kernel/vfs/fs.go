// Package vfs models the file tree of a WASI or native program during one boot. The tree combines three kinds of files:
// a view of real files or of an image, which are never changed, files in memory, and files in memory whose changes are
// also recorded on a [Disk].
//
// Errors are [syscall.Errno] values, as Linux returns them.
package vfs

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"
	"syscall"

	"raftsim/internal/linux/drive"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/linux/rootfs"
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
	// UID and GID are the owner. They do not affect permissions; see [Inode.Permits].
	UID, GID uint32
	// The times are in Unix nanoseconds. Reads do not advance AccessTime, as with the mount option noatime.
	AccessTime, ModTime, ChangeTime int64
	// Target is a symbolic link's text. If Jump is set, the link leads there instead, as those in /proc do.
	Target string
	Jump   *Inode
	// Generate, if set, returns a directory's current entries.
	Generate func() map[string]*Inode
	// Fill, if set, is called before a directory is searched or listed, and may add entries.
	Fill func() error
	// Tag belongs to the caller.
	Tag any

	fs *FS
	// real is the path of the real file, or of the real directory whose entries show through.
	real     string
	mounted  bool         // the root of a mount
	unlisted bool         // the real entries are not listed
	origin   *rootfs.File // see [drive.File.Origin]
	stored   *drive.File
	children map[string]*entry // nil values hide real entries
	entries  []*entry          // the names of this inode
	contents
}

// entry is a name in a directory.
type entry struct {
	dir, inode *Inode
	name       string
	attached   bool // by Attach, so the drive does not know of it
}

// FS is a file tree.
type FS struct {
	Root *Inode

	// Order selects the order in which writable directories are listed. 0 sorts them by name.
	Order uint64
	// DiskPrefix precedes the names of the drive's roots, so that several trees can share it.
	DiskPrefix string
	// User, if set, returns the IDs of the current process, which owns the inodes that it creates.
	User func() (uid, gid uint32)
	// Mapped, if set, is called when a stored file is mapped for writing.
	Mapped func()
	// Interrupt, if set, is called before an operation whose outcome is to yield or to stall.
	Interrupt func(fileop.Outcome)
	// Consulted, if set, is called before a real path is examined, or listed as a directory.
	Consulted func(realPath string, listed bool)
	// RealCache, if set, may be shared with other trees of the same simulation.
	RealCache *RealCache

	now     func() int64
	disk    Disk
	drive   *drive.Drive
	numbers [Durable + 1]uint64
	pages   int      // in all files
	backed  []*Inode // inodes that hold a real descriptor
	refused []string
	// CrossedMount is the mount point in memory from which a rename to the disk has last failed, or "".
	CrossedMount string
	// outcome is valid during [FS.WithOutcome], which sets outcomeKnown.
	outcome      fileop.Outcome
	outcomeKnown bool
	// syncErrors holds the injected errors of the syncs in flight, by ticket.
	syncErrors map[uint64]error
}

// New returns a tree on the given volume that shows the real directory realRoot, or is empty if that is "". On the
// Memory volume, real files appear writable. now returns the time in Unix nanoseconds.
func New(v Volume, realRoot string, now func() int64) *FS {
	f := &FS{now: now}
	f.Root = f.NewInode(v, TypeDir|0o755)
	f.Root.real, f.Root.Links = realRoot, 1
	return f
}

// Used returns the bytes of memory that file contents and unsynced writes occupy.
func (f *FS) Used() int64 {
	if f.drive == nil {
		return int64(f.pages) * pageSize
	}
	return int64(f.pages)*pageSize + f.drive.UnsyncedBytes()
}

// NewInode returns an inode without a name.
func (f *FS) NewInode(v Volume, mode uint32) *Inode {
	f.numbers[v]++
	now := f.now()
	n := &Inode{fs: f, Volume: v, Number: f.numbers[v], Mode: mode, AccessTime: now, ModTime: now, ChangeTime: now}
	if f.User != nil {
		n.UID, n.GID = f.User()
	}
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

// Location returns the inode's first name, and reports whether it has one.
func (n *Inode) Location() (Location, bool) {
	if len(n.entries) == 0 {
		return Location{}, false
	}
	return Location{Dir: n.entries[0].dir, Name: n.entries[0].name, Inode: n}, true
}

// Gone reports whether the inode has neither a name nor is open.
func (n *Inode) Gone() bool { return n.Links == 0 && n.opens == 0 }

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
	case !known && n.origin != nil:
		return n.originChild(name)
	case !known && n.real != "":
		return n.realChild(name)
	}
	return nil
}

// Known returns the sorted names in a directory that were looked up or created. It does not consult the real directory.
func (n *Inode) Known() []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(n.children)), func(name string) bool {
		return n.children[name] == nil
	})
}

// Listing returns a directory's entries in the order that a program sees. As on ext4, that of a writable directory
// follows a hash of the names. The order is fixed if real files or an image provide entries, because those are the
// input of a run.
func (n *Inode) Listing() ([]string, error) {
	names, inherited, err := n.names()
	if order := n.fs.Order; order != 0 && n.real == "" && !inherited && n.Volume != ReadOnly {
		slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(hash(a, order), hash(b, order)) })
	}
	return names, err
}

func hash(name string, seed uint64) uint64 {
	h := seed
	for _, c := range []byte(name) {
		h = (h ^ uint64(c)) * 0x9e3779b97f4a7c15
		h ^= h >> 29
	}
	return h
}

func (n *Inode) fill() error {
	if n.Fill == nil {
		return nil
	}
	return n.Fill()
}

// Names returns a directory's sorted entries.
func (n *Inode) Names() ([]string, error) {
	names, _, err := n.names()
	return names, err
}

// names also reports whether the directory started with any entries.
func (n *Inode) names() (names []string, inherited bool, err error) {
	if err := n.fill(); err != nil {
		return nil, false, err
	}
	if n.real != "" && !n.unlisted {
		names, err = n.fs.realNames(n.real)
	} else {
		names, err = n.originNames()
	}
	if err != nil {
		return nil, false, err
	}
	inherited, names = len(names) > 0, append(names, n.Known()...)
	if n.Generate != nil {
		names = append(names, slices.Sorted(maps.Keys(n.Generate()))...)
	}
	slices.Sort(names)
	names = slices.DeleteFunc(slices.Compact(names), func(name string) bool { return n.Child(name) == nil })
	return names, inherited, nil
}

// Location is a resolved path. Inode is nil if Dir has no entry called Name.
type Location struct {
	Dir   *Inode
	Name  string
	Inode *Inode
	// Slash is set if the path ended with a slash, and so must name a directory.
	Slash bool
}

// Resolve looks a path up, starting at dir if it is relative. follow applies to a symbolic link at its end.
func (f *FS) Resolve(dir *Inode, name string, follow bool) (Location, error) {
	return f.resolve(dir, name, follow, new(int))
}

// ResolveEntry looks up an entry that is to be created, removed or renamed. Unlike Resolve, it does not follow a
// symbolic link that only slashes come after.
func (f *FS) ResolveEntry(dir *Inode, name string) (Location, error) {
	trimmed := strings.TrimRight(name, "/")
	at, err := f.Resolve(dir, cmp.Or(trimmed, name), false)
	at.Slash = trimmed != name
	return at, err
}

func (f *FS) resolve(dir *Inode, name string, follow bool, symlinks *int) (Location, error) {
	if name == "" {
		return Location{}, syscall.ENOENT
	}
	if name[0] == '/' {
		dir = f.Root
	}
	at, wantDir := Location{Dir: dir, Name: ".", Inode: dir}, strings.HasSuffix(name, "/")
	for rest := strings.Trim(name, "/"); rest != ""; {
		var part string
		switch part, rest, _ = strings.Cut(rest, "/"); {
		case part == "":
			continue
		case at.Inode == nil:
			return at, syscall.ENOENT
		case !at.Inode.Is(TypeDir):
			return at, syscall.ENOTDIR
		case len(part) > maxName:
			return at, syscall.ENAMETOOLONG
		case !at.Inode.Permits(0o1):
			return at, syscall.EACCES
		}
		if err := at.Inode.fill(); err != nil {
			return at, err
		}
		at = Location{Dir: at.Inode, Name: part, Inode: at.Inode.Child(part)}
		if at.Inode == nil || !at.Inode.Is(TypeSymlink) || rest == "" && !follow && !wantDir {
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
	at.Slash = at.Slash || wantDir
	return at, nil
}

// Attach places an inode at an absolute path, creating directories as needed. Those are read-only, unless they are on
// the disk. A nil inode hides the path.
func (f *FS) Attach(name string, n *Inode) {
	if name = path.Clean(name); name == "/" {
		f.Root, n.Links = n, 1
		return
	}
	at, err := f.Resolve(f.Root, path.Dir(name)+"/", true)
	dir := at.Inode
	if err != nil || dir == nil {
		dir = f.storedDir(path.Dir(name))
	}
	if dir == nil {
		dir = f.NewInode(ReadOnly, TypeDir|0o755)
		f.Attach(path.Dir(name), dir)
	}
	dir.Put(path.Base(name), n)
}

// Put sets a directory's entry without recording it on the disk. A nil inode hides the name.
func (n *Inode) Put(name string, child *Inode) {
	if old := n.children[name]; old != nil {
		old.detach()
	}
	n.children[name] = nil
	if child != nil {
		(&entry{dir: n, name: name, inode: child, attached: true}).insert()
	}
}

func (e *entry) insert() {
	e.dir.children[e.name] = e
	e.inode.entries = append(e.inode.entries, e)
	e.inode.Links++
}

func (e *entry) detach() {
	delete(e.dir.children, e.name)
	if e.dir.real != "" || e.dir.origin != nil {
		e.dir.children[e.name] = nil
	}
	e.inode.entries = slices.DeleteFunc(e.inode.entries, func(other *entry) bool { return other == e })
	e.inode.Links--
}
