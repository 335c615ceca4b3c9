package wasi

import (
	"slices"
	"strings"
	"time"
)

// Tree is the in-memory file system of one program.
type Tree struct {
	Root *File
	// Store, if not nil, is notified before every change.
	Store Store
	// Room is the free space in bytes.
	Room int64
	// TempDir, if set, names a directory under the root that is created when a program first puts a file in it.
	TempDir string

	last uint64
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

	id      uint64
	kind    fileKind
	data    []byte
	entries []Entry
	above   *File
	target  string
	// size is that of a file which is not loaded yet. shared bytes are copied before they are changed.
	size            int64
	shared, changed bool
	// extraLinks counts the hard links beyond the first.
	extraLinks uint64
}

type fileKind uint8

const (
	regular fileKind = iota
	folder
	link
	null
)

// Entry is a directory entry.
type Entry struct {
	Name string
	File *File
}

// What a path and a file may be like.
const (
	longestName, longestPath = 255, 4096
	mostLinks                = 40
	// mostBytes is how large a file may be.
	mostBytes = 1 << 32
)

// NewTree returns an empty tree with the given capacity in bytes.
func NewTree(room int64) *Tree {
	t := &Tree{Room: room}
	t.Root = t.Folder(nil)
	t.Root.above = t.Root
	return t
}

// Folder creates a directory, to be attached with [File.Put].
func (t *Tree) Folder(load func(*File) Errno) *File { return t.file(folder, load) }

// Regular creates a file of the given size, to be attached with [File.Put].
func (t *Tree) Regular(size int64, load func(*File) Errno) *File {
	f := t.file(regular, load)
	f.size = size
	return f
}

// Null creates a file that behaves like /dev/null.
func (t *Tree) Null() *File { return t.file(null, nil) }

// Link creates a symbolic link, to be attached with [File.Put].
func (t *Tree) Link(target string) *File {
	f := t.file(link, nil)
	f.target = target
	return f
}

func (t *Tree) file(k fileKind, load func(*File) Errno) *File {
	t.last++
	return &File{id: t.last, kind: k, Load: load}
}

// IsDir reports whether the file is a directory.
func (f *File) IsDir() bool { return f.kind == folder }

// IsLink reports whether the file is a symbolic link.
func (f *File) IsLink() bool { return f.kind == link }

// Bytes returns the file's read-only contents.
func (f *File) Bytes() []byte { return f.data }

// Changed reports whether the program has written to the file.
func (f *File) Changed() bool { return f.changed }

// Entries returns a directory's read-only entries, sorted by name. It does not trigger lazy loading.
func (f *File) Entries() []Entry { return f.entries }

// Put adds a file to a directory, replacing any entry with that name.
func (f *File) Put(name string, file *File) {
	k, there := f.search(name)
	if there {
		f.entries[k].File = file
	} else {
		f.entries = slices.Insert(f.entries, k, Entry{name, file})
	}
	file.above = f
}

// Share sets the file's initial contents to shared, copy-on-write bytes.
func (f *File) Share(data []byte) { f.data, f.shared = data[:len(data):len(data)], true }

func (f *File) take(name string) {
	if k, there := f.search(name); there {
		f.entries = slices.Delete(f.entries, k, k+1)
	}
}

func (f *File) search(name string) (int, bool) {
	return slices.BinarySearchFunc(f.entries, name, func(e Entry, name string) int { return strings.Compare(e.Name, name) })
}

func (f *File) wasiType() byte {
	switch f.kind {
	case folder:
		return typeFolder
	case link:
		return typeLink
	case null:
		return typeCharacters
	}
	return typeRegular
}

func (t *Tree) load(f *File) Errno {
	if f.Load == nil {
		return Success
	}
	load := f.Load
	f.Load = nil
	if e := load(f); e != Success {
		f.Load = load
		return e
	}
	return Success
}

func (t *Tree) above(f *File) *File {
	if f.above == nil {
		return f // it was removed
	}
	return f.above
}

// ---- paths ----

// find follows a path from a folder, and a symbolic link at its end if asked to.
func (t *Tree) find(from *File, path string, follow bool) (*File, Errno) {
	links := 0
	return t.walk(from, path, follow, &links)
}

func (t *Tree) walk(from *File, path string, follow bool, links *int) (*File, Errno) {
	if path == "" {
		return nil, NoEntry
	}
	f := from
	if path[0] == '/' {
		f = t.Root
	}
	for path != "" {
		var name string
		name, path, _ = strings.Cut(path, "/")
		if !f.IsDir() {
			return nil, NotDirectory
		}
		if e := t.load(f); e != Success {
			return nil, e
		}
		switch name {
		case "", ".":
			continue
		case "..":
			f = t.above(f)
			continue
		}
		k, there := f.search(name)
		if !there {
			return nil, NoEntry
		}
		next := f.entries[k].File
		if next.kind == link && (path != "" || follow) {
			if *links++; *links > mostLinks {
				return nil, Loop
			}
			var e Errno
			if next, e = t.walk(f, next.target, true, links); e != Success {
				return nil, e
			}
		}
		f = next
	}
	return f, Success
}

// place finds the folder that a path ends in, and the name there.
func (t *Tree) place(from *File, path string) (*File, string, Errno) {
	path = strings.TrimRight(path, "/")
	k := strings.LastIndexByte(path, '/')
	name := path[k+1:]
	switch {
	case name == "" || name == "." || name == "..":
		return nil, "", Invalid
	case len(name) > longestName:
		return nil, "", NameTooLong
	case strings.IndexByte(name, 0) >= 0:
		return nil, "", Invalid
	}
	dir := from
	if k >= 0 {
		var e Errno
		dir, e = t.find(from, path[:k+1], true)
		if e == NoEntry && from == t.Root && path[:k] == t.TempDir {
			dir, e = t.make(from, t.TempDir, folder, 0)
		}
		if e != Success {
			return nil, "", e
		}
	}
	if !dir.IsDir() {
		return nil, "", NotDirectory
	}
	return dir, name, t.load(dir)
}

// ---- changing what is where ----

func (t *Tree) make(dir *File, name string, k fileKind, now time.Duration) (*File, Errno) {
	if _, there := dir.search(name); there {
		return nil, Exists
	}
	f := t.file(k, nil)
	f.Modified = now
	f.changed = k == regular
	if t.Store != nil {
		if e := t.Store.Make(dir, name, f); e != Success {
			return nil, e
		}
	}
	dir.Put(name, f)
	dir.Modified = now
	return f, Success
}

func (t *Tree) symlink(dir *File, name, target string, now time.Duration) Errno {
	f, e := t.make(dir, name, link, now)
	if e == Success {
		f.target = target
	}
	return e
}

// hardLink gives f another name. A [Store] supports this by having a Link method.
func (t *Tree) hardLink(dir *File, name string, f *File) Errno {
	if _, exists := dir.search(name); exists {
		return Exists
	}
	if f.IsDir() {
		return NotPermitted
	}
	if t.Store != nil {
		store, ok := t.Store.(interface {
			Link(dir *File, name string, f *File) Errno
		})
		if !ok {
			return NotSupported
		}
		if e := store.Link(dir, name, f); e != Success {
			return e
		}
	}
	f.extraLinks++
	dir.Put(name, f)
	return Success
}

func (t *Tree) remove(dir *File, name string, folder bool) Errno {
	k, there := dir.search(name)
	if !there {
		return NoEntry
	}
	f := dir.entries[k].File
	switch {
	case folder && !f.IsDir():
		return NotDirectory
	case !folder && f.IsDir():
		return IsDirectory
	}
	if e := t.empty(f); e != Success {
		return e
	}
	if t.Store != nil {
		if e := t.Store.Remove(dir, name, f); e != Success {
			return e
		}
	}
	dir.take(name)
	t.gone(f)
	return Success
}

// empty says NotEmpty of a folder that is not.
func (t *Tree) empty(f *File) Errno {
	if !f.IsDir() {
		return Success
	}
	if e := t.load(f); e != Success {
		return e
	}
	if len(f.entries) > 0 {
		return NotEmpty
	}
	return Success
}

// gone takes in that a file has lost its name. Who has it open may go on with it.
func (t *Tree) gone(f *File) {
	if f.extraLinks > 0 {
		f.extraLinks--
		return
	}
	f.above = nil
	t.Room += int64(len(f.data))
}

func (t *Tree) rename(dir *File, name string, newDir *File, newName string) Errno {
	k, there := dir.search(name)
	if !there {
		return NoEntry
	}
	f := dir.entries[k].File
	for up := newDir; f.IsDir(); up = up.above {
		if up == f {
			return Invalid // a folder into itself
		}
		if up == t.Root || up == nil {
			break
		}
	}
	var gone *File
	if k, there := newDir.search(newName); there {
		gone = newDir.entries[k].File
		switch {
		case gone == f:
			return Success
		case gone.IsDir() && !f.IsDir():
			return IsDirectory
		case !gone.IsDir() && f.IsDir():
			return NotDirectory
		}
		if e := t.empty(gone); e != Success {
			return e
		}
	}
	if t.Store != nil {
		if e := t.Store.Rename(dir, name, newDir, newName, f, gone); e != Success {
			return e
		}
	}
	if gone != nil {
		t.gone(gone)
	}
	dir.take(name)
	newDir.Put(newName, f)
	return Success
}

// ---- what is in files ----

// Size returns a file's length, or the length of a link's target path.
func (t *Tree) Size(f *File) (int64, Errno) {
	switch {
	case f.kind == link:
		return int64(len(f.target)), Success
	case f.Load != nil:
		return f.size, Success
	}
	return int64(len(f.data)), Success
}

// List returns a directory's entries, sorted by name.
func (t *Tree) List(f *File) ([]Entry, Errno) {
	if e := t.load(f); e != Success {
		return nil, e
	}
	return f.entries, Success
}

// ReadAt reads at an offset. It returns fewer bytes at the end of the file.
func (t *Tree) ReadAt(f *File, p []byte, at int64) (int, Errno) {
	if e := t.load(f); e != Success {
		return 0, e
	}
	if at >= int64(len(f.data)) {
		return 0, Success
	}
	return copy(p, f.data[at:]), Success
}

// WriteAt writes all of p, or nothing.
func (t *Tree) WriteAt(f *File, p []byte, at int64) Errno {
	if f.kind == null {
		return Success
	}
	if e := t.load(f); e != Success {
		return e
	}
	end := at + int64(len(p))
	if end > mostBytes {
		return TooBig
	}
	if at > int64(len(f.data)) {
		if e := t.Resize(f, at); e != Success {
			return e
		}
	}
	more := max(end-int64(len(f.data)), 0)
	if more > t.Room {
		return NoSpace
	}
	if t.Store != nil {
		if e := t.Store.Write(f, p, at); e != Success {
			return e
		}
	}
	t.Room -= more
	f.own(int(more))
	if more > 0 {
		f.data = f.data[:end]
	}
	copy(f.data[at:], p)
	return Success
}

// Resize truncates a file or extends it with zeros.
func (t *Tree) Resize(f *File, size int64) Errno {
	if f.kind == null {
		return Success
	}
	if f.IsDir() {
		return IsDirectory
	}
	if size == 0 {
		f.Load = nil // what is not needed is not read
	}
	if e := t.load(f); e != Success {
		return e
	}
	more := size - int64(len(f.data))
	switch {
	case more == 0:
		return Success
	case more > t.Room:
		return NoSpace
	case more > 0:
		return t.WriteAt(f, make([]byte, more), int64(len(f.data)))
	}
	if t.Store != nil {
		if e := t.Store.Cut(f, size); e != Success {
			return e
		}
	}
	t.Room -= more
	f.own(0)
	f.data = f.data[:size]
	return Success
}

// own makes a file's bytes its own, with room for more of them.
func (f *File) own(more int) {
	f.changed = true
	if f.shared {
		f.data, f.shared = append(make([]byte, 0, len(f.data)+more), f.data...), false
	}
	f.data = slices.Grow(f.data, more)
}

// Sync makes a file or directory durable.
func (t *Tree) Sync(f *File) Errno {
	if t.Store == nil {
		return Success
	}
	return t.Store.Sync(f)
}

// Find returns the file at an absolute path, nil when there is none.
func (t *Tree) Find(path string) *File {
	f, e := t.find(t.Root, path, true)
	if e != Success {
		return nil
	}
	return f
}
