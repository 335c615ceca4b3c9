package drive

import (
	"maps"
	"slices"
)

// PageSize is the unit of caching and of allocation.
const PageSize = 4096

// Pages holds the bytes of a sparse file. Missing pages, and all bytes past the size, are zero.
type Pages struct {
	size  int64
	pages map[int64]*[PageSize]byte
}

// Size returns the file's length.
func (p *Pages) Size() int64 { return p.size }

// Len returns the number of pages that were written.
func (p *Pages) Len() int { return len(p.pages) }

// Has reports whether the page with the given index was written.
func (p *Pages) Has(index int64) bool { return p.pages[index] != nil }

// Indexes returns the sorted indexes of the pages that were written.
func (p *Pages) Indexes() []int64 {
	return slices.Sorted(maps.Keys(p.pages))
}

// Read fills b from an offset.
func (p *Pages) Read(b []byte, at int64) {
	for len(b) > 0 {
		part := b[:min(int64(len(b)), PageSize-at%PageSize)]
		if page := p.pages[at/PageSize]; page != nil {
			copy(part, page[at%PageSize:])
		} else {
			clear(part)
		}
		b, at = b[len(part):], at+int64(len(part))
	}
}

// Write stores b at an offset, and extends the file to its end.
func (p *Pages) Write(b []byte, at int64) {
	if p.pages == nil {
		p.pages = map[int64]*[PageSize]byte{}
	}
	for len(b) > 0 {
		page := p.pages[at/PageSize]
		if page == nil {
			page = new([PageSize]byte)
			p.pages[at/PageSize] = page
		}
		count := copy(page[at%PageSize:], b)
		b, at = b[count:], at+int64(count)
	}
	p.size = max(p.size, at)
}

// Resize sets the file's length.
func (p *Pages) Resize(size int64) {
	if size < p.size {
		// determinism: each page is handled independently
		for index, page := range p.pages {
			if keep := size - index*PageSize; keep <= 0 {
				delete(p.pages, index)
			} else if keep < PageSize {
				clear(page[keep:])
			}
		}
	}
	p.size = size
}

func (p *Pages) clone() Pages {
	clone := Pages{size: p.size, pages: make(map[int64]*[PageSize]byte, len(p.pages))}
	for _, index := range p.Indexes() {
		clone.pages[index] = new(*p.pages[index])
	}
	return clone
}

// Extents is a set of page indexes, as disjoint ranges.
type Extents []extent

type extent struct{ from, to int64 }

// Has reports whether the set contains a page.
func (e Extents) Has(index int64) bool {
	return slices.ContainsFunc(e, func(x extent) bool { return x.from <= index && index < x.to })
}

// Len returns the number of pages in the set.
func (e Extents) Len() (pages int64) {
	for _, x := range e {
		pages += x.to - x.from
	}
	return pages
}

// With returns the union of the set and the pages in [from,to).
func (e Extents) With(from, to int64) (union Extents) {
	for _, x := range e {
		if x.to < from || x.from > to {
			union = append(union, x)
		} else {
			from, to = min(from, x.from), max(to, x.to)
		}
	}
	return append(union, extent{from, to})
}

// Below returns the pages whose index is less than end.
func (e Extents) Below(end int64) (rest Extents) {
	for _, x := range e {
		if x.from < end {
			rest = append(rest, extent{x.from, min(x.to, end)})
		}
	}
	return rest
}
