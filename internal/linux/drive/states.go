package drive

import (
	"cmp"
	"slices"
)

// This file lets a caller choose the outcome of a power failure, among those that [Drive.Crash] can draw.

// Change is a change that is not durable, as the program has made it.
type Change struct {
	// Serial orders the changes of a drive.
	Serial uint64
	Kind   Kind
	// Path is the file's current path. From is the old path of a rename.
	Path, From string
	// Offset is the start of a write, or the new length. Size is the length of a write.
	Offset, Size int64
	// Grows is set for a write that ends beyond the file.
	Grows bool
	// Skippable is set if the change can be lost while later changes of its file, or later names, survive.
	Skippable bool
}

// OnData reports whether the change is a write or a new length.
func (c Change) OnData() bool { return c.Kind == Write || c.Kind == Resize }

// Tear is a way in which a write survives in part. Except after [Short], the file is long enough for the whole write.
type Tear string

// The tears.
const (
	// Blank: no sector has arrived.
	Blank Tear = "blank"
	// NoTail and NoHead: all sectors have arrived but the last, or the first.
	NoTail Tear = "no tail"
	NoHead Tear = "no head"
	// Short: the write ends at a page boundary or, under the POSIX rules, in its middle.
	Short Tear = "short"
)

// State is an outcome of a power failure.
type State struct {
	// Names and Data are the serials up to which name changes, and changes of data, survive.
	Names, Data uint64
	// Without is the path of a file that loses its changes of data all the same, or "".
	Without string
	// Skipped is the serial of a skippable change that is lost all the same, or 0. A write keeps the sectors that it
	// shares with later writes.
	Skipped uint64
	// Torn is the serial of a write after Data that survives in part, or 0. It must be its file's next change.
	Torn uint64
	Tear Tear
}

// Keeps reports whether a change survives whole.
func (s State) Keeps(c Change) bool {
	if c.Serial == s.Skipped {
		return false
	}
	if c.OnData() {
		return c.Serial <= s.Data && c.Path != s.Without
	}
	return c.Serial <= s.Names
}

// Tears returns the tears that leave a write neither whole nor absent.
func (c Change) Tears(posix bool) (tears []Tear) {
	if c.Kind != Write {
		return nil
	}
	last := c.Offset + c.Size - 1
	if c.Grows {
		tears = append(tears, Blank)
	}
	if c.Offset/sectorSize < last/sectorSize {
		tears = append(tears, NoTail, NoHead)
	}
	if c.Grows && c.Offset/PageSize < last/PageSize || posix && c.Size > 1 {
		tears = append(tears, Short)
	}
	return tears
}

// WatchSyncs makes the drive call started at the start of each sync. nil ends that.
func (d *Drive) WatchSyncs(started func(*File)) { d.syncStarted = started }

// Path returns the current path of a file or directory, or "" if it has none.
func (d *Drive) Path(f *File) string { return d.paths()[f] }

func (d *Drive) paths() map[*File]string {
	paths := map[*File]string{}
	d.View().walk(func(path string, f *File) { paths[f] = cmp.Or(paths[f], path) })
	// determinism: each root is a different file
	for path, root := range d.roots {
		paths[root] = path
	}
	return paths
}

// Pending returns the changes that a power failure could lose now, oldest first. It leaves out the data of files that
// have no name.
func (d *Drive) Pending() (pending []Change) {
	d.WriteBack()
	for i, c := range d.journal {
		change := Change{Serial: c.serial, Kind: c.kind, Path: cmp.Or(c.to.Path, c.from.Path)}
		if c.kind == Rename {
			change.From = c.from.Path
		}
		change.Skippable = d.canSkipName(i)
		pending = append(pending, change)
	}
	paths := d.paths()
	for _, f := range d.dirty {
		if path := paths[f]; path != "" {
			pending = append(pending, d.markSkippable(f.pending(path))...)
		}
	}
	slices.SortFunc(pending, func(a, b Change) int { return cmp.Compare(a.Serial, b.Serial) })
	return pending
}

// pending joins the parts of each write.
func (f *File) pending(path string) (pending []Change) {
	size := f.pages.Size()
	for _, c := range f.changes {
		if c.data == nil {
			size = c.offset
			pending = append(pending, Change{Serial: c.serial, Kind: Resize, Path: path, Offset: c.offset})
			continue
		}
		if len(pending) == 0 || pending[len(pending)-1].Serial != c.serial {
			pending = append(pending, Change{Serial: c.serial, Kind: Write, Path: path, Offset: c.offset})
		}
		write := &pending[len(pending)-1]
		write.Size, write.Grows = c.end()-write.Offset, c.end() > size
		size = max(size, c.end())
	}
	return pending
}

// Plan sets the outcome of the next [Drive.Crash], unless that keeps everything.
func (d *Drive) Plan(s State) { d.plan = &s }

// follow applies the changes of the file that survive in a state.
func (c *fileCrash) follow(s *State) []Loss {
	var torn []dataChange
	for i := range c.file.changes {
		switch change := &c.file.changes[i]; {
		case change.serial == s.Torn:
			torn = append(torn, *change)
		case change.serial == s.Skipped:
			c.skip(change, c.file.changes[i+1:])
		case change.serial <= s.Data && c.path != s.Without:
			change.applyTo(&c.file.pages)
		default:
			c.lose(change, change.offset, change.end())
		}
	}
	if len(torn) > 0 {
		c.tearAs(s.Tear, torn)
	}
	return c.losses()
}

// tearAs applies a part of one write, which is given page by page.
func (c *fileCrash) tearAs(tear Tear, write []dataChange) {
	start, end := write[0].offset, write[len(write)-1].end()
	from, to := start, start // the range that arrives
	switch {
	case tear == NoTail:
		to = (end - 1) / sectorSize * sectorSize
	case tear == NoHead:
		from, to = (start/sectorSize+1)*sectorSize, end
	case tear == Short && len(write) > 1:
		to = write[len(write)-1].offset
	case tear == Short:
		to = (start + end) / 2
	}
	for i := range write {
		part := &write[i]
		if first, last := max(from, part.offset), min(to, part.end()); first < last {
			c.file.pages.Write(part.data[first-part.offset:last-part.offset], first)
		}
	}
	lostFrom, lostTo := to, end
	if tear == NoHead {
		lostFrom, lostTo = start, from
	}
	c.lose(&write[0], lostFrom, lostTo)
	if tear != Short {
		c.extend(lostFrom, lostTo)
	}
	c.writes.POSIXOnly = c.writes.POSIXOnly || tear == Short && len(write) == 1
}

// Files returns the drive's files and directories by their current paths.
func (d *Drive) Files() map[string]*File {
	files := map[string]*File{}
	// determinism: each file has its own path
	for f, path := range d.paths() {
		files[path] = f
	}
	return files
}
