package wasi

import (
	"cmp"
	"path"
	"strings"

	"raftsim/internal/linux/kernel/vfs"
)

// followLink is the lookup flag that follows a symbolic link at the end of a path.
const followLink = 1

// locate resolves a path in the program's memory, starting at an open directory. With creating, a path in
// [Tree.TempDir] creates that directory.
func (i *instance) locate(fd, address, n, lookup uint64, creating bool) (vfs.Location, Errno) {
	d, e := i.fileAt(fd)
	if e != Success {
		return vfs.Location{}, e
	}
	if uint32(n) > longestPath {
		return vfs.Location{}, NameTooLong
	}
	name, e := i.text(address, n)
	if e != Success || strings.Contains(name, "\x00") {
		return vfs.Location{}, cmp.Or(e, Invalid)
	}
	t := i.start.Files
	if creating && d.file == t.Root && path.Dir(path.Clean(name)) == t.TempDir && t.Find(t.TempDir) == nil {
		if e := i.create(vfs.Location{Dir: t.fs.Root, Name: t.TempDir}, t.Folder(nil)); e != Success {
			return vfs.Location{}, e
		}
	}
	at, err := t.fs.Resolve(d.file.inode, name, lookup&followLink != 0)
	return at, errnoOf(err)
}

// find is like locate, for a file that must exist.
func (i *instance) find(fd, address, n, lookup uint64) (*File, Errno) {
	at, e := i.locate(fd, address, n, lookup, false)
	if e != Success || at.Inode == nil {
		return nil, cmp.Or(e, NoEntry)
	}
	return i.fileOf(at.Inode), Success
}

func (i *instance) fileOf(n *vfs.Inode) *File { return i.start.Files.file(n) }

// change makes a change of names, if it is valid and the store accepts it.
func (i *instance) change(invalid error, notify func(Store) Errno, apply func() error, dirs ...*vfs.Inode) Errno {
	if invalid != nil {
		return errnoOf(invalid)
	}
	if e := i.start.Files.notify(notify); e != Success {
		return e
	}
	e := errnoOf(apply())
	for _, dir := range dirs {
		e = i.touch(e, i.fileOf(dir))
	}
	return e
}

func (i *instance) create(at vfs.Location, f *File) Errno {
	f.Modified, f.changed = i.world.Clock(true), f.inode.Is(vfs.TypeRegular)
	return i.change(at.CanCreate(),
		func(s Store) Errno { return s.Make(i.fileOf(at.Dir), at.Name, f) },
		func() error { return f.tree.fs.Add(at, f.inode) }, at.Dir)
}

// free returns the space of a file that has lost its last name. It passes e through.
func (i *instance) free(n *vfs.Inode, e Errno) Errno {
	if e == Success && n != nil && n.Links == 0 && n.Is(vfs.TypeRegular) {
		i.start.Files.Room += n.Size()
	}
	return e
}

func (i *instance) pathCreateDirectory(a []uint64) Errno {
	at, e := i.locate(a[0], a[1], a[2], 0, true)
	if e != Success {
		return e
	}
	return i.create(at, i.start.Files.Folder(nil))
}

func (i *instance) pathFilestatGet(a []uint64) Errno {
	f, e := i.find(a[0], a[2], a[3], a[1])
	if e != Success {
		return e
	}
	return i.putStat(a[4], f)
}

func (i *instance) pathFilestatSetTimes(a []uint64) Errno {
	f, e := i.find(a[0], a[2], a[3], a[1])
	if e != Success {
		return e
	}
	return i.setTimes(f, a[4], a[5], a[6])
}

// linker is a [Store] that supports hard links.
type linker interface {
	Link(dir *File, name string, f *File) Errno
}

func (i *instance) pathLink(a []uint64) Errno {
	f, e := i.find(a[0], a[2], a[3], a[1])
	if e != Success {
		return e
	}
	at, e := i.locate(a[4], a[5], a[6], 0, true)
	if e != Success {
		return e
	}
	return i.change(at.CanLink(f.inode), func(s Store) Errno {
		if s, ok := s.(linker); ok {
			return s.Link(i.fileOf(at.Dir), at.Name, f)
		}
		return NotSupported
	}, func() error { return f.tree.fs.Link(at, f.inode) }, at.Dir)
}

// The flags of path_open.
const (
	openCreate, openFolder, openNew, openCut = 1, 2, 4, 8
)

func (i *instance) pathOpen(a []uint64) Errno {
	t, how, rights := i.start.Files, a[4], a[5]
	creating := how&(openCreate|openFolder) == openCreate
	at, e := i.locate(a[0], a[2], a[3], a[1], creating)
	if e != Success {
		return e
	}
	f := i.fileOf(at.Inode)
	switch {
	case f == nil && creating:
		f = t.Regular(0, nil)
		e = i.create(at, f)
	case f == nil:
		e = NoEntry
	case how&openNew != 0 && how&openCreate != 0:
		e = Exists
	case how&openFolder != 0 && !f.IsDir():
		e = NotDirectory
	case f.IsLink():
		e = Loop
	case f.IsDir() && (rights&rightWrite != 0 || how&openCut != 0) && how&openFolder == 0:
		e = IsDirectory
	default:
		e = errnoOf(f.inode.AdmitOpen(rights&rightWrite != 0 && !f.IsDir()))
		if e == Success && how&openCut != 0 {
			e = i.touch(t.Resize(f, 0), f)
		}
	}
	if e != Success {
		return e
	}
	fd, e := i.add(&descriptor{
		file: f, flags: uint16(a[7]),
		reads: rights&rightRead != 0 || f.IsDir(), writes: rights&rightWrite != 0 && !f.IsDir(),
	})
	if e != Success {
		return e
	}
	return i.put32(a[8], fd)
}

func (i *instance) pathReadlink(a []uint64) Errno {
	f, e := i.find(a[0], a[1], a[2], 0)
	switch {
	case e != Success:
		return e
	case !f.IsLink():
		return Invalid
	}
	to := i.at(a[3], uint32(a[4]))
	if to == nil {
		return Fault
	}
	return i.put32(a[5], uint32(copy(to, f.inode.Target)))
}

func (i *instance) pathRemoveDirectory(a []uint64) Errno { return i.remove(a, true) }
func (i *instance) pathUnlinkFile(a []uint64) Errno      { return i.remove(a, false) }

func (i *instance) remove(a []uint64, dir bool) Errno {
	at, e := i.locate(a[0], a[1], a[2], 0, false)
	if e != Success {
		return e
	}
	return i.free(at.Inode, i.change(at.CanRemove(dir),
		func(s Store) Errno { return s.Remove(i.fileOf(at.Dir), at.Name, i.fileOf(at.Inode)) },
		func() error { return i.start.Files.fs.Remove(at, dir) }, at.Dir))
}

func (i *instance) pathRename(a []uint64) Errno {
	from, e := i.locate(a[0], a[1], a[2], 0, false)
	if e != Success {
		return e
	}
	to, e := i.locate(a[3], a[4], a[5], 0, true)
	if e != Success || from.Inode != nil && from.Inode == to.Inode {
		return e
	}
	return i.free(to.Inode, i.change(from.CanRename(to), func(s Store) Errno {
		return s.Rename(i.fileOf(from.Dir), from.Name, i.fileOf(to.Dir), to.Name, i.fileOf(from.Inode), i.fileOf(to.Inode))
	}, func() error { return i.start.Files.fs.Rename(from, to) }, from.Dir, to.Dir))
}

func (i *instance) pathSymlink(a []uint64) Errno {
	if uint32(a[1]) > longestPath {
		return NameTooLong
	}
	target, e := i.text(a[0], a[1])
	if e != Success {
		return e
	}
	at, e := i.locate(a[2], a[3], a[4], 0, true)
	if e != Success {
		return e
	}
	return i.create(at, i.start.Files.Link(target))
}
