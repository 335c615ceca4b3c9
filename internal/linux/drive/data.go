package drive

import (
	"bytes"
	"slices"
)

// dataChange is the part of a write that falls into one page or, without data, a new length.
type dataChange struct {
	stamp
	offset int64
	data   []byte
	// failed is set after a sync failed. Linux then marks the page clean, so later syncs skip it until it is written
	// again.
	failed bool
}

func (c *dataChange) end() int64 { return c.offset + int64(len(c.data)) }

func (c *dataChange) applyTo(p *Pages) {
	if c.data == nil {
		p.Resize(c.offset)
	} else {
		p.Write(c.data, c.offset)
	}
}

// Contents returns a copy of the file's bytes, as a program would find them now.
func (f *File) Contents() Pages {
	pages := f.pages.clone()
	for i := range f.changes {
		f.changes[i].applyTo(&pages)
	}
	return pages
}

// Size returns the length of [File.Contents].
func (f *File) Size() int64 {
	size := f.pages.Size()
	for i := range f.changes {
		if c := &f.changes[i]; c.data == nil {
			size = c.offset
		} else {
			size = max(size, c.end())
		}
	}
	return size
}

// Write records a write. It does not retain p.
func (d *Drive) Write(f *File, p []byte, at int64) {
	s := d.stamp()
	first, last := at/PageSize, (at+int64(len(p))-1)/PageSize
	f.retry(func(c *dataChange) bool { return first <= c.offset/PageSize && c.offset/PageSize <= last })
	for p = bytes.Clone(p); len(p) > 0; {
		n := min(int64(len(p)), PageSize-at%PageSize)
		d.addData(f, dataChange{stamp: s, offset: at, data: p[:n]})
		p, at = p[n:], at+n
	}
}

// Resize records a new length.
func (d *Drive) Resize(f *File, size int64) { d.addData(f, dataChange{stamp: d.stamp(), offset: size}) }

func (d *Drive) addData(f *File, c dataChange) {
	d.followTears(f, &c)
	f.changes = append(f.changes, c)
	d.unsyncedBytes += int64(len(c.data))
	if !f.listed {
		f.listed = true
		d.dirty = append(d.dirty, f)
	}
}

// ReportFull answers a program that asks whether the drive is full. A yes counts as a disk fault, because the program
// may act on it as it would on ENOSPC.
func (d *Drive) ReportFull() bool {
	if d.Full {
		d.env.Refused()
	}
	return d.Full
}

// Allocate returns how many of the requested blocks the drive provides. A full drive runs out at a drawn block.
func (d *Drive) Allocate(blocks int64) int64 {
	if !d.Full || blocks == 0 {
		return blocks
	}
	d.env.Refused()
	return int64(d.env.Draw("free blocks", uint64(blocks)))
}

// fail marks the covered writes as failed, except in pages that have been written again since the sync began.
func (f *File) fail(covered func(stamp) bool) {
	rewritten, before := map[int64]bool{}, f.failed
	for i := len(f.changes) - 1; i >= 0; i-- {
		switch c := &f.changes[i]; {
		case c.data == nil || c.failed:
		case !covered(c.stamp):
			rewritten[c.offset/PageSize] = true
		case !rewritten[c.offset/PageSize]:
			c.failed = true
			f.failed++
		}
	}
	if f.failed > before {
		f.SyncErrors++
	}
}

// retry makes the selected failed writes dirty again.
func (f *File) retry(selected func(*dataChange) bool) {
	for i := 0; i < len(f.changes) && f.failed > 0; i++ {
		if c := &f.changes[i]; c.failed && selected(c) {
			c.failed = false
			f.failed--
		}
	}
}

// commitData persists a file's covered changes. Failed writes remain, as far as no truncation has removed them.
func (d *Drive) commitData(f *File, covered func(stamp) bool) {
	var remaining []dataChange
	for _, c := range f.changes {
		if c.failed || !covered(c.stamp) {
			remaining = append(remaining, c)
			continue
		}
		c.applyTo(&f.pages)
		if c.data == nil {
			remaining = truncateWrites(remaining, c.offset)
		}
	}
	d.setChanges(f, remaining)
}

func truncateWrites(writes []dataChange, size int64) []dataChange {
	writes = slices.DeleteFunc(writes, func(c dataChange) bool { return c.offset >= size })
	for i := range writes {
		c := &writes[i]
		c.data = c.data[:min(c.end(), size)-c.offset]
	}
	return writes
}

func (d *Drive) setChanges(f *File, changes []dataChange) {
	for _, c := range f.changes {
		d.unsyncedBytes -= int64(len(c.data))
	}
	f.changes, f.failed = changes, 0
	for _, c := range changes {
		d.unsyncedBytes += int64(len(c.data))
		if c.failed {
			f.failed++
		}
	}
}
