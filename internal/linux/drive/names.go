package drive

import (
	"maps"
	"path"
	"slices"

	"raftsim/internal/linux/rootfs"
)

// Name is a directory entry. Path is its absolute path, for reports.
type Name struct {
	Dir        *File
	Name, Path string
}

// nameChange is an atomic change of directories or of a file's mode. It removes from and adds to, either of which may
// be zero.
type nameChange struct {
	stamp
	kind     Kind
	file     *File
	from, to Name
	// replaced is the file that had the name to.
	replaced *File
	mode     uint32
}

// Create records a new file. It returns nil if the drive is full.
func (d *Drive) Create(at Name, mode uint32, target string) *File {
	if d.Allocate(1) == 0 {
		return nil
	}
	f := d.newFile(mode, target)
	d.addName(nameChange{kind: Create, file: f, to: at})
	return f
}

// Link records another name of a file.
func (d *Drive) Link(f *File, at Name) { d.addName(nameChange{kind: Create, file: f, to: at}) }

// Remove records the removal of a file's name.
func (d *Drive) Remove(f *File, at Name) { d.addName(nameChange{kind: Remove, file: f, from: at}) }

// Rename records a rename. replaced may be nil.
func (d *Drive) Rename(f *File, from, to Name, replaced *File) {
	d.addName(nameChange{kind: Rename, file: f, from: from, to: to, replaced: replaced})
	if replaced != nil {
		f.replacement = d.lastChange
	}
}

// Chmod records a new mode of the file at a path.
func (d *Drive) Chmod(f *File, path string, mode uint32) {
	d.addName(nameChange{kind: Chmod, file: f, to: Name{Path: path}, mode: mode})
}

func (d *Drive) addName(c nameChange) {
	c.stamp = d.stamp()
	d.journal = append(d.journal, &c)
}

func (c *nameChange) in(dir *File) bool { return c.from.Dir == dir || c.to.Dir == dir }

func (c *nameChange) movesDirectory() bool {
	return c.kind == Rename && c.file.mode&rootfs.TypeMask == rootfs.TypeDir
}

// syncNames persists the name changes that a sync of f implies. POSIX promises only a directory's entries and a file's
// mode. ext4, XFS and btrfs also persist the file's own names, and the directories that lead to them.
func (d *Drive) syncNames(f *File, covered func(stamp) bool) {
	linux := d.closure(func(c *nameChange) bool { return covered(c.stamp) && (c.in(f) || c.file == f) }, true)
	if !d.POSIX {
		d.commitNames(linux)
		return
	}
	for i, c := range d.journal {
		c.safe = c.safe || linux[i]
	}
	d.commitNames(d.closure(func(c *nameChange) bool {
		return covered(c.stamp) && (c.in(f) || c.file == f && c.kind == Chmod)
	}, false))
}

// closure reports, for each change in the journal, whether it is selected or a selected change depends on it. A change
// depends on the earlier changes of the same names and files. The removal of a directory depends on the changes that
// emptied it, and moves of directories stay in order so that they cannot form a cycle. With parents, a new name also
// depends on the name of its directory.
func (d *Drive) closure(selected func(*nameChange) bool, parents bool) []bool {
	type slot struct {
		dir  *File
		name string
	}
	needed := make([]bool, len(d.journal))
	slots, files, modes, emptied := map[slot]bool{}, map[*File]bool{}, map[*File]bool{}, map[*File]bool{}
	moves := false
	for i, c := range slices.Backward(d.journal) {
		from, to := slot{c.from.Dir, c.from.Name}, slot{c.to.Dir, c.to.Name}
		needed[i] = selected(c) || files[c.file] || c.kind == Chmod && modes[c.file] || moves && c.movesDirectory() ||
			from.dir != nil && (slots[from] || emptied[from.dir]) || to.dir != nil && slots[to]
		switch {
		case !needed[i]:
		case c.kind == Chmod:
			modes[c.file] = true
		default:
			slots[from], slots[to], files[c.file], emptied[c.unlinked()] = true, true, true, true
			files[to.dir] = files[to.dir] || parents
			moves = moves || c.movesDirectory()
		}
	}
	return needed
}

// unlinked returns the file that loses a name, or nil.
func (c *nameChange) unlinked() *File {
	if c.kind == Remove {
		return c.file
	}
	return c.replaced
}

// commitNames persists the marked changes of the journal.
func (d *Drive) commitNames(marked []bool) {
	var remaining []*nameChange
	var unlinked []*File
	named := map[*File]bool{}
	for i, c := range d.journal {
		if !marked[i] {
			remaining = append(remaining, c)
			named[c.file] = true
			continue
		}
		c.applyTo(func(dir *File) map[string]*File { return dir.entries })
		switch c.kind {
		case Chmod:
			c.file.mode = c.mode
		case Create:
			c.file.links++
		}
		if f := c.unlinked(); f != nil {
			f.links--
			unlinked = append(unlinked, f)
		}
	}
	d.journal = remaining
	for _, f := range unlinked {
		if f.links == 0 && !named[f] { // no crash can bring the file back
			d.setChanges(f, nil)
		}
	}
}

func (c *nameChange) applyTo(entries func(dir *File) map[string]*File) {
	if c.from.Dir != nil {
		delete(entries(c.from.Dir), c.from.Name)
	}
	if c.to.Dir != nil {
		entries(c.to.Dir)[c.to.Name] = c.file
	}
}

// View shows names and modes as a program would find them. It is valid until the drive changes.
type View struct {
	roots   map[string]*File
	entries map[*File]map[string]*File
	modes   map[*File]uint32
}

// View returns the durable tree with the journal applied.
func (d *Drive) View() View {
	v := View{d.roots, map[*File]map[string]*File{}, map[*File]uint32{}}
	for _, c := range d.journal {
		if c.kind == Chmod {
			v.modes[c.file] = c.mode
		}
		c.applyTo(func(dir *File) map[string]*File {
			if v.entries[dir] == nil {
				v.entries[dir] = maps.Clone(dir.entries)
			}
			return v.entries[dir]
		})
	}
	return v
}

// Entries returns a directory's entries, which the caller must not modify.
func (v View) Entries(dir *File) map[string]*File {
	if entries, changed := v.entries[dir]; changed {
		return entries
	}
	return dir.entries
}

// Mode returns a file's type and permissions, as in st_mode.
func (v View) Mode(f *File) uint32 {
	if mode, changed := v.modes[f]; changed {
		return mode
	}
	return f.mode
}

// walk visits the files that programs have created or written, in a fixed order. It leaves out the root directories.
func (v View) walk(visit func(path string, f *File)) {
	var descend func(string, *File)
	descend = func(parent string, dir *File) {
		entries := v.Entries(dir)
		for _, name := range slices.Sorted(maps.Keys(entries)) {
			if entries[name].Origin == nil {
				visit(path.Join(parent, name), entries[name])
			}
			descend(path.Join(parent, name), entries[name])
		}
	}
	for _, name := range slices.Sorted(maps.Keys(v.roots)) {
		root := v.roots[name]
		if root.Origin == nil && root.mode&rootfs.TypeMask == rootfs.TypeRegular {
			visit(name, root)
		}
		descend(name, root)
	}
}
