package drive

import "slices"

// This file follows what a program does about a torn write. Recovery usually stops reading at the first damaged record,
// so the records that are appended after it are lost although they are synced.

// tornRange is the place of a write that has survived in part.
type tornRange struct {
	file *File
	loss Loss
	// start and end delimit the part of the write that is within the file.
	start, end int64
	// followed is set once the program has written beyond it.
	followed bool
}

// noteTear records a file's torn write, if the crash has left one.
func (c *fileCrash) noteTear() {
	if c.writes.Kind == "" {
		return
	}
	t := tornRange{file: c.file, loss: c.writes, start: c.writes.Offset, end: c.file.pages.Size()}
	t.loss.Path = c.path
	var end int64
	for i := range c.file.changes {
		if change := &c.file.changes[i]; change.serial == c.firstWrite {
			t.start, end = min(t.start, change.offset), max(end, change.end())
		}
	}
	if t.end = min(t.end, end); c.writes.Torn > 0 || t.start < c.writes.Offset {
		c.drive.tears = append(c.drive.tears, t)
	}
}

// followTears forgets the torn writes that a change cuts off or overwrites, and marks those that it follows.
func (d *Drive) followTears(f *File, c *dataChange) {
	d.tears = slices.DeleteFunc(d.tears, func(t tornRange) bool {
		return t.file == f && !t.followed && c.offset < t.end && (c.data == nil || c.end() > t.start)
	})
	for i := range d.tears {
		if t := &d.tears[i]; t.file == f && c.data != nil && c.offset >= t.end {
			t.followed = true
		}
	}
}

// FollowedTear returns the first torn write that a program has left in an existing file, and has written beyond.
func (d *Drive) FollowedTear() (torn Loss, found bool) {
	for _, t := range d.tears {
		if t.followed && d.Path(t.file) != "" {
			return t.loss, true
		}
	}
	return Loss{}, false
}
