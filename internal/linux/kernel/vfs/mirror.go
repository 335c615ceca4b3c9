package vfs

import (
	"maps"
	"path"
	"slices"

	"raftsim/internal/linux/drive"
)

// StoredFile is an entry of a directory on another host's drive. A directory needs no File.
type StoredFile struct {
	Mode uint32
	File *drive.File
}

// Source returns the current entries of a directory, given its path relative to the top of a mirror.
type Source func(dir string) map[string]StoredFile

// Mirror places a read-only view of files on another drive at an absolute path. It shows what a program there would
// find now, also while that host is down. An open file keeps the contents that it had when it was opened.
func (f *FS) Mirror(name string, source Source) {
	m := &mirror{fs: f, source: source, numbers: map[*drive.File]uint64{}}
	f.Attach(name, m.directory("."))
}

type mirror struct {
	fs     *FS
	source Source
	// numbers keeps the inode number of each file stable.
	numbers map[*drive.File]uint64
}

// directory returns a directory whose every search renews its entries.
func (m *mirror) directory(at string) *Inode {
	dir := m.fs.NewInode(ReadOnly, TypeDir|0o755)
	dir.Fill = func() error {
		entries := m.source(at)
		for _, name := range dir.Known() {
			if !dir.Child(name).Is(TypeDir) || entries[name].Mode&TypeMask != TypeDir {
				dir.Put(name, nil)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			switch e := entries[name]; {
			case dir.Child(name) != nil:
			case e.Mode&TypeMask == TypeDir:
				dir.Put(name, m.directory(path.Join(at, name)))
			case e.Mode&TypeMask == TypeRegular || e.Mode&TypeMask == TypeSymlink: // sockets and pipes do not cross hosts
				dir.Put(name, m.file(e))
			}
		}
		return nil
	}
	return dir
}

func (m *mirror) file(e StoredFile) *Inode {
	n := m.fs.NewInode(ReadOnly, e.Mode|0o444)
	if m.numbers[e.File] == 0 {
		m.numbers[e.File] = n.Number
	}
	n.Number, n.ModTime, n.Target = m.numbers[e.File], e.File.ModTime, e.File.Target
	if n.Is(TypeRegular) {
		n.pages.Resize(e.File.Size())
		n.mirrored = e.File
	}
	return n
}

// openMirrored copies the contents of a mirrored file, which it holds only while it is open.
func (n *Inode) openMirrored() {
	if n.mirrored != nil && n.opens == 0 {
		n.pages = n.mirrored.Contents()
		n.fs.pages += n.pages.Len()
	}
}
