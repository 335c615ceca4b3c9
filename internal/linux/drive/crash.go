package drive

import (
	"cmp"
	"slices"
)

// sectorSize is the unit that a drive writes atomically.
const sectorSize = 512

// Fate selects how a power failure treats the changes that are not durable.
type Fate uint8

// The fates, in the order of those of package sim.
const (
	// Drawn draws the outcome for the names, and for each file.
	Drawn Fate = iota
	Kept
	Lost
	// Torn keeps the names, and tears each file.
	Torn
)

// What a power failure can do to one file's changes. 0 is benign.
const (
	keepAll = iota
	loseAll
	// shorten keeps a prefix of the changes.
	shorten
	// tear is like shorten, but the length also covers one more change, which is incomplete.
	tear
	// scatter is like shorten, but each sector may stay behind.
	scatter
	outcomes
)

// Crash is a power failure. What survives is durable afterwards. It returns the lost name changes in the order in which
// they were made, and then the lost data by file.
func (d *Drive) Crash(fate Fate) []Loss {
	d.WriteBack()
	plan := d.plan
	d.plan = nil
	if fate == Kept {
		plan = nil
	}
	paths := map[*File]string{}
	notePath := func(path string, f *File) { paths[f] = cmp.Or(paths[f], path) }
	d.View().walk(notePath)
	losses := d.crashNames(fate, plan)
	d.View().walk(notePath)
	for _, f := range d.dirty {
		if path := paths[f]; path != "" && len(f.changes) > 0 {
			c := fileCrash{drive: d, file: f, path: path, behind: map[int64]bool{}}
			losses = append(losses, c.runOrSpare(fate, plan)...)
		}
		d.setChanges(f, nil)
		f.listed = false
	}
	d.dirty = nil
	return losses
}

// Spare makes later power failures keep the data and the name of the file at a path. The other changes fare as they
// would otherwise, so a comparison shows whether that file's loss matters.
func (d *Drive) Spare(path string) { d.spared = path }

// crashNames keeps a prefix of the journal. The POSIX rules may keep later changes too.
func (d *Drive) crashNames(fate Fate, plan *State) (losses []Loss) {
	undone, reorder := uint64(0), false
	if count := uint64(len(d.journal)); plan != nil {
		if first := slices.IndexFunc(d.journal, func(c *nameChange) bool { return c.serial > plan.Names }); first >= 0 {
			undone = count - uint64(first)
		}
	} else if fate == Lost {
		undone = count
	} else if fate == Drawn && count > 0 {
		undone = d.env.Draw("crash names", count+1)
		reorder = d.POSIX && d.env.Draw("crash reorders names", 2) == 1
	}
	prefix := d.journal[:uint64(len(d.journal))-undone]
	kept := d.closure(func(c *nameChange) bool {
		spared := d.spared != "" && cmp.Or(c.to.Path, c.from.Path) == d.spared
		if plan != nil && c.serial == plan.Skipped {
			return spared
		}
		return len(prefix) > 0 && c.serial <= prefix[len(prefix)-1].serial ||
			reorder && d.env.Draw("crash keeps name", 2) == 1 || spared
	}, false)
	overtaken := false
	for i, c := range slices.Backward(d.journal) {
		if kept[i] {
			overtaken = overtaken || !d.safeOnLinux(c.stamp)
			continue
		}
		if c.file.replacement == c.serial {
			c.file.replacement = 0
		}
		loss := Loss{Kind: c.kind, Path: cmp.Or(c.to.Path, c.from.Path), At: c.at}
		if c.kind == Rename {
			loss.From = c.from.Path
		}
		loss.POSIXOnly = overtaken || d.safeOnLinux(c.stamp)
		losses = append(losses, loss)
	}
	d.commitNames(kept)
	d.journal = nil
	slices.Reverse(losses)
	return losses
}

// safeOnLinux reports whether a change is at risk only because of the POSIX rules.
func (d *Drive) safeOnLinux(s stamp) bool { return d.POSIX && !d.Lies && (s.safe || d.expired(s)) }

// fileCrash applies the surviving changes of one file, and accounts for the others.
type fileCrash struct {
	drive *Drive
	file  *File
	path  string
	// behind holds the sectors that missed a write, and therefore miss all later ones.
	behind map[int64]bool

	writes, resizes Loss
	// firstWrite and lastWrite are the serials of the writes that were lost first and last.
	firstWrite, lastWrite uint64
}

func (c *fileCrash) draw(purpose string, n int) int { return int(c.drive.env.Draw(purpose, uint64(n))) }

func (c *fileCrash) runOrSpare(fate Fate, plan *State) []Loss {
	if c.path == c.drive.spared {
		whole := c.file.Contents()
		c.run(fate, plan) // the later files must get the same draws
		c.file.pages = whole
		return nil
	}
	losses := c.run(fate, plan)
	c.noteTear()
	return losses
}

func (c *fileCrash) run(fate Fate, plan *State) []Loss {
	if plan != nil {
		return c.follow(plan)
	}
	changes := c.file.changes
	outcome := [...]int{Kept: keepAll, Lost: loseAll, Torn: tear}[fate]
	if fate == Drawn {
		outcome = c.draw("crash bytes", outcomes)
	}
	kept := len(changes)
	switch outcome {
	case loseAll:
		kept = 0
	case shorten, tear:
		kept -= 1 + c.draw("crash length", kept)
	case scatter:
		kept -= c.draw("crash length", kept)
	}
	for i := range changes {
		switch change := &changes[i]; {
		case i == kept && outcome == tear && change.data != nil:
			c.tear(change)
		case i >= kept:
			c.lose(change, change.offset, change.end())
		case outcome == scatter:
			c.scatter(change)
		default:
			change.applyTo(&c.file.pages)
		}
	}
	return c.losses()
}

func (c *fileCrash) losses() (losses []Loss) {
	for _, loss := range []Loss{c.resizes, c.writes} {
		if loss.Kind != "" {
			loss.Path = c.path
			losses = append(losses, loss)
		}
	}
	return losses
}

// tear keeps a write up to a sector boundary. Under the POSIX rules it may end anywhere, and be followed by noise.
func (c *fileCrash) tear(change *dataChange) {
	cut := change.offset + int64(c.draw("crash tear", len(change.data)))
	const atomic, short, noisy, kinds = 0, 1, 2, 3
	kind := atomic
	if c.drive.POSIX {
		kind = c.draw("crash tear kind", kinds)
	}
	if kind == atomic {
		cut = max(change.offset, cut/sectorSize*sectorSize)
	}
	c.file.pages.Write(change.data[:cut-change.offset], change.offset)
	c.lose(change, cut, change.end())
	c.writes.POSIXOnly = c.writes.POSIXOnly || kind != atomic
	if kind != short {
		c.extend(cut, change.end())
	}
	if kind == noisy {
		noise := make([]byte, min(change.end(), (cut/sectorSize+1)*sectorSize)-cut)
		for i := range noise {
			noise[i] = byte(c.draw("crash noise", 256))
		}
		c.file.pages.Write(noise, cut)
	}
}

// scatter draws for each sector of a write whether it reached the drive. Under the POSIX rules, writes may also survive
// an earlier truncation that did not.
func (c *fileCrash) scatter(change *dataChange) {
	if change.data == nil && c.drive.POSIX && c.draw("crash resize", 2) == 1 {
		c.lose(change, change.offset, change.offset)
		c.resizes.POSIXOnly = true
	} else if change.data == nil {
		change.applyTo(&c.file.pages)
	}
	c.applySectors(change, func(sector int64) bool {
		c.behind[sector] = c.behind[sector] || c.draw("crash sector", 2) == 1
		return !c.behind[sector]
	})
}

// applySectors applies the sectors of a write that arrive, and loses the others.
func (c *fileCrash) applySectors(change *dataChange, arrives func(sector int64) bool) {
	for from := change.offset; from < change.end(); {
		sector := from / sectorSize
		to := min((sector+1)*sectorSize, change.end())
		if !arrives(sector) {
			c.lose(change, from, to)
			c.extend(from, to)
		} else {
			c.file.pages.Write(change.data[from-change.offset:to-change.offset], from)
		}
		from = to
	}
}

// extend makes the file long enough for a range whose data did not arrive.
func (c *fileCrash) extend(from, to int64) {
	c.writes.Torn += to - from
	c.file.pages.Resize(max(c.file.pages.Size(), to))
}

func (c *fileCrash) lose(change *dataChange, from, to int64) {
	loss, kind := &c.writes, Write
	if change.data == nil {
		loss, kind = &c.resizes, Resize
	}
	if loss.Kind == "" {
		*loss = Loss{Kind: kind, At: change.at, Offset: from}
	}
	loss.Offset = min(loss.Offset, from)
	loss.Bytes += to - from
	loss.POSIXOnly = loss.POSIXOnly || !change.failed && c.drive.safeOnLinux(change.stamp)
	loss.Replacing = loss.Replacing || !change.failed && !c.drive.Lies && change.serial < c.file.replacement
	if kind == Write && change.serial != c.lastWrite {
		c.firstWrite, c.lastWrite = cmp.Or(c.firstWrite, change.serial), change.serial
		loss.Writes++
	}
}
