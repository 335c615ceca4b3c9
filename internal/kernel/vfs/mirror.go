package vfs

import (
	"maps"
	"slices"

	"raftsim/internal/drive"
)

// Source returns a directory on another host's drive, with the drive's current names. The directory is nil while it
// does not exist.
type Source func() (drive.View, *drive.File)

// Mirror places a read-only view of a directory on another drive at an absolute path. It shows what a program there
// would find now, also while that host is down. An open file keeps the contents that it had when it was opened.
func (f *FS) Mirror(name string, source Source) {
	m := &mirror{fs: f, source: source, numbers: map[*drive.File]uint64{}}
	f.Attach(name, m.directory(nil))
}

type mirror struct {
	fs     *FS
	source Source
	// numbers keeps the inode number of each file stable.
	numbers map[*drive.File]uint64
}

// directory mirrors a stored directory, or the source's own if that is nil. Each search renews its entries.
func (m *mirror) directory(stored *drive.File) *Inode {
	dir := m.fs.NewInode(ReadOnly, TypeDir|0o755)
	shown := map[string]*drive.File{}
	dir.Fill = func() error {
		view, source := m.source()
		if stored != nil {
			source = stored
		}
		var entries map[string]*drive.File
		if source != nil {
			entries = view.Entries(source)
		}
		for _, name := range dir.Known() {
			if old := dir.Child(name); entries[name] != shown[name] || !old.Is(TypeDir) {
				dir.Put(name, nil)
			}
		}
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			if dir.Child(name) == nil {
				dir.Put(name, m.inode(entries[name], view.Mode(entries[name])))
			}
		}
		shown = maps.Clone(entries)
		return nil
	}
	return dir
}

// inode returns nil for sockets and pipes, which do not work across hosts.
func (m *mirror) inode(stored *drive.File, mode uint32) *Inode {
	var n *Inode
	switch mode & TypeMask {
	case TypeDir:
		n = m.directory(stored)
	case TypeSymlink:
		n = m.fs.NewInode(ReadOnly, mode)
		n.Target = stored.Target
	case TypeRegular:
		n = m.fs.NewInode(ReadOnly, mode|0o444)
		if n.setOrigin(stored.Origin); stored.Origin == nil {
			n.pages.Resize(stored.Size())
			n.mirrored = stored
		}
	default:
		return nil
	}
	if m.numbers[stored] == 0 {
		m.numbers[stored] = n.Number
	}
	n.Number, n.ModTime = m.numbers[stored], stored.ModTime
	return n
}

// openMirrored copies the contents of a mirrored file, which it holds only while it is open.
func (n *Inode) openMirrored() {
	if n.mirrored != nil && n.opens == 0 {
		n.pages = n.mirrored.Contents()
		n.fs.pages += n.pages.Len()
	}
}
