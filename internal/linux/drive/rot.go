package drive

import (
	"bytes"
	"slices"
)

// Flip is a bit that has changed on the drive.
type Flip struct {
	Path   string
	Offset int64
	Bit    uint8
}

// Rot flips a random bit in one of the files whose paths match, and reports whether there was any. Each file is equally
// likely. Holes, and the zeros at the end of a page, are left out, because they are mostly space that is not in use.
// A running program keeps seeing its page cache.
func (d *Drive) Rot(matches func(path string) bool) (Flip, bool) {
	type candidate struct {
		path    string
		file    *File
		extents []extent
	}
	var candidates []candidate
	d.View().walk(func(path string, f *File) {
		if !matches(path) {
			return
		}
		contents := f.Contents()
		if extents := contents.used(); len(extents) > 0 {
			candidates = append(candidates, candidate{path, f, extents})
		}
	})
	if len(candidates) == 0 {
		return Flip{}, false
	}
	c := candidates[d.env.Draw("rot file", uint64(len(candidates)))]
	offset := int64(d.env.Draw("rot", uint64(Extents(c.extents).Len())))
	for _, x := range c.extents {
		if offset < x.to-x.from {
			offset += x.from
			break
		}
		offset -= x.to - x.from
	}
	flip := Flip{c.path, offset, uint8(d.env.Draw("rot bit", 8))}
	c.file.flip(flip)
	return flip, true
}

// used returns the byte ranges from the start of each page to its last byte that is not zero.
func (p *Pages) used() (extents []extent) {
	for _, index := range p.Indexes() {
		if length := len(bytes.TrimRight(p.pages[index][:], "\x00")); length > 0 {
			extents = append(extents, extent{index * PageSize, index*PageSize + int64(length)})
		}
	}
	return extents
}

// flip changes every version of the byte, so the damage does not depend on which writes become durable.
func (f *File) flip(at Flip) {
	if page := f.pages.pages[at.Offset/PageSize]; page != nil && at.Offset < f.pages.size {
		page[at.Offset%PageSize] ^= 1 << at.Bit
	}
	for i := range f.changes {
		if c := &f.changes[i]; c.offset <= at.Offset && at.Offset < c.end() {
			c.data = slices.Clone(c.data)
			c.data[at.Offset-c.offset] ^= 1 << at.Bit
		}
	}
}
