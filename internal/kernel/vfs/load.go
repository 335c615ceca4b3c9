package vfs

import (
	"fmt"
	"slices"
	"strings"
)

// A durable directory entry is stored as an empty file whose name holds an entryRecord, so the disk's rules for names
// apply to it. If a crash interrupts a rename that replaces an entry, two records claim one name and the newer wins.
type entryRecord struct {
	serial, dir, inode uint64
	mode               uint32
	name               string // followed by a slash and a symbolic link's target
}

// entryFormat makes records sort by age.
const entryFormat = "entry %016x %d %d %o %x"

func (r entryRecord) String() string {
	return fmt.Sprintf(entryFormat, r.serial, r.dir, r.inode, r.mode, r.name)
}

func (n *Inode) stored() bool { return n.Volume == Durable && n.fs.disk != nil }

// storeEntry records an entry, replacing the record of old unless it is nil.
func (f *FS) storeEntry(e, old *entry) (err error) {
	if !e.dir.stored() {
		return nil
	}
	f.serial++
	name := entryRecord{f.serial, e.dir.Number, e.inode.Number, e.inode.Mode, e.name + "/" + e.inode.Target}.String()
	if old == nil {
		err = f.disk.Create(name)
	} else {
		err = f.disk.Rename(old.stored, name)
	}
	if err == nil {
		e.stored = name
	}
	return DiskError(err)
}

// Load reads the tree on a disk, which may be nil, and returns its root for [FS.Attach]. It may be called once.
func (f *FS) Load(disk Disk) (*Inode, error) {
	root := f.NewInode(Durable, TypeDir|0o700)
	if f.disk = disk; disk == nil {
		return root, nil
	}
	names, err := disk.List()
	if err != nil {
		return nil, err
	}
	names = slices.Sorted(slices.Values(names))
	l := loader{fs: f, records: map[uint64][]entryRecord{}, inodes: map[uint64]*Inode{}, unused: map[string]bool{}}
	highest := root.Number
	for _, name := range slices.Backward(names) {
		var r entryRecord
		if _, err := fmt.Sscanf(name, entryFormat, &r.serial, &r.dir, &r.inode, &r.mode, &r.name); err == nil {
			l.records[r.dir] = append(l.records[r.dir], r)
		} else if _, err := fmt.Sscanf(name, "data %d", &r.inode); err != nil {
			continue // the disk's owner may keep other files there
		}
		l.unused[name] = true
		f.serial, highest = max(f.serial, r.serial), max(highest, r.inode)
	}
	if err := l.fill(root); err != nil {
		return nil, err
	}
	f.numbers[Durable] = highest
	for _, name := range slices.Backward(names) {
		if l.unused[name] {
			if err := disk.Remove(name); err != nil {
				return nil, err
			}
		}
	}
	return root, nil
}

type loader struct {
	fs      *FS
	records map[uint64][]entryRecord // by directory, newest first
	inodes  map[uint64]*Inode
	unused  map[string]bool
}

// fill loads a file's contents or a directory's entries.
func (l *loader) fill(n *Inode) error {
	if n.Is(TypeRegular) {
		n.log = logName(n.Number)
		delete(l.unused, n.log)
		log, err := l.fs.disk.ReadFile(n.log)
		n.replay(log)
		return err
	}
	for _, r := range l.records[n.Number] {
		name, target, _ := strings.Cut(r.name, "/")
		if n.children[name] != nil {
			continue
		}
		child := l.inodes[r.inode]
		if child == nil {
			child = l.fs.NewInode(Durable, r.mode)
			child.Number, child.Target = r.inode, target
			l.inodes[r.inode] = child
			if err := l.fill(child); err != nil {
				return err
			}
		}
		e := &entry{dir: n, name: name, inode: child, stored: r.String()}
		e.insert()
		delete(l.unused, e.stored)
		if r.mode != child.Mode { // a crash interrupted Chmod of a file with several names
			if err := l.fs.storeEntry(e, e); err != nil {
				return err
			}
		}
	}
	return nil
}
