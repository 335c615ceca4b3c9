package wasi

// path reads a path of the program's, which begins at an open folder.
func (i *instance) path(fd, address, n uint64) (*File, string, Errno) {
	d, e := i.fileAt(fd)
	if e != Success {
		return nil, "", e
	}
	if !d.file.IsDir() {
		return nil, "", NotDirectory
	}
	if uint32(n) > longestPath {
		return nil, "", NameTooLong
	}
	path, e := i.text(address, n)
	return d.file, path, e
}

func (i *instance) pathCreateDirectory(a []uint64) Errno {
	from, path, e := i.path(a[0], a[1], a[2])
	if e != Success {
		return e
	}
	t := i.start.Files
	dir, name, e := t.place(from, path)
	if e != Success {
		return e
	}
	_, e = t.make(dir, name, folder, i.world.Clock(true))
	return e
}

func (i *instance) pathFilestatGet(a []uint64) Errno {
	from, path, e := i.path(a[0], a[2], a[3])
	if e != Success {
		return e
	}
	f, e := i.start.Files.find(from, path, a[1]&1 != 0)
	if e != Success {
		return e
	}
	return i.putStat(a[4], f)
}

func (i *instance) pathFilestatSetTimes(a []uint64) Errno {
	from, path, e := i.path(a[0], a[2], a[3])
	if e != Success {
		return e
	}
	f, e := i.start.Files.find(from, path, a[1]&1 != 0)
	if e != Success {
		return e
	}
	return i.setTimes(f, a[4], a[5], a[6])
}

func (i *instance) pathLink(a []uint64) Errno {
	from, path, e := i.path(a[0], a[2], a[3])
	if e != Success {
		return e
	}
	to, newPath, e := i.path(a[4], a[5], a[6])
	if e != Success {
		return e
	}
	t := i.start.Files
	f, e := t.find(from, path, a[1]&1 != 0)
	if e != Success {
		return e
	}
	dir, name, e := t.place(to, newPath)
	if e != Success {
		return e
	}
	return i.touch(t.hardLink(dir, name, f), dir)
}

// How to open a file.
const (
	openCreate, openFolder, openNew, openCut = 1, 2, 4, 8
)

func (i *instance) pathOpen(a []uint64) Errno {
	from, path, e := i.path(a[0], a[2], a[3])
	if e != Success {
		return e
	}
	t, how, rights := i.start.Files, a[4], a[5]
	f, e := t.find(from, path, a[1]&1 != 0)
	switch {
	case e == NoEntry && how&openCreate != 0 && how&openFolder == 0:
		dir, name, at := t.place(from, path)
		if at != Success {
			return at
		}
		if f, e = t.make(dir, name, regular, i.world.Clock(true)); e != Success {
			return e
		}
	case e != Success:
		return e
	case how&openNew != 0 && how&openCreate != 0:
		return Exists
	case how&openFolder != 0 && !f.IsDir():
		return NotDirectory
	case f.kind == link:
		return Loop
	case f.IsDir() && (rights&rightWrite != 0 || how&openCut != 0) && how&openFolder == 0:
		return IsDirectory
	case how&openCut != 0:
		if e := i.touch(t.Resize(f, 0), f); e != Success {
			return e
		}
	}
	fd, e := i.add(&descriptor{
		file: f, flags: uint16(a[7]), reads: rights&rightRead != 0 || f.IsDir(), writes: rights&rightWrite != 0 && !f.IsDir(),
	})
	if e != Success {
		return e
	}
	return i.put32(a[8], fd)
}

func (i *instance) pathReadlink(a []uint64) Errno {
	from, path, e := i.path(a[0], a[1], a[2])
	if e != Success {
		return e
	}
	f, e := i.start.Files.find(from, path, false)
	switch {
	case e != Success:
		return e
	case f.kind != link:
		return Invalid
	}
	to := i.at(a[3], uint32(a[4]))
	if to == nil {
		return Fault
	}
	return i.put32(a[5], uint32(copy(to, f.target)))
}

func (i *instance) pathRemoveDirectory(a []uint64) Errno { return i.remove(a, true) }
func (i *instance) pathUnlinkFile(a []uint64) Errno      { return i.remove(a, false) }

func (i *instance) remove(a []uint64, folder bool) Errno {
	from, path, e := i.path(a[0], a[1], a[2])
	if e != Success {
		return e
	}
	dir, name, e := i.start.Files.place(from, path)
	if e != Success {
		return e
	}
	return i.touch(i.start.Files.remove(dir, name, folder), dir)
}

func (i *instance) pathRename(a []uint64) Errno {
	from, path, e := i.path(a[0], a[1], a[2])
	if e != Success {
		return e
	}
	to, newPath, e := i.path(a[3], a[4], a[5])
	if e != Success {
		return e
	}
	t := i.start.Files
	oldDir, oldName, e := t.place(from, path)
	if e != Success {
		return e
	}
	newDir, newName, e := t.place(to, newPath)
	if e != Success {
		return e
	}
	return i.touch(t.rename(oldDir, oldName, newDir, newName), oldDir, newDir)
}

func (i *instance) pathSymlink(a []uint64) Errno {
	if uint32(a[1]) > longestPath {
		return NameTooLong
	}
	target, e := i.text(a[0], a[1])
	if e != Success {
		return e
	}
	from, path, e := i.path(a[2], a[3], a[4])
	if e != Success {
		return e
	}
	t := i.start.Files
	dir, name, e := t.place(from, path)
	if e != Success {
		return e
	}
	return t.symlink(dir, name, target, i.world.Clock(true))
}
