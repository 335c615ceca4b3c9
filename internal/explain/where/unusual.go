package where

import (
	"slices"

	"raftsim/internal/linux/source"
)

// comparison looks for the lines of some steps in all other steps of their kinds. A line needs no trap once it has been
// seen, so the comparison costs little more than a run, and ends when all lines have been.
type comparison struct {
	// unseen lists, for each line, the kinds of step in which it is still looked for.
	unseen map[source.Line][]kind
	// numbers holds the numbers of those lines, which are faster to look up.
	numbers map[int32]bool
	// windows are the other steps, and counts has their number for each kind.
	windows []*window
	counts  map[kind]int
}

func (c *comparison) wants(_ *nodeTrace, table *source.Table, site int) bool {
	return c.numbers[table.Sites[site].Line] && c.mayWant(table, site)
}

func (c *comparison) mayWant(table *source.Table, site int) bool {
	return c.unseen[table.LineOf(site)] != nil
}

func (c *comparison) finished(uint64) bool { return len(c.unseen) == 0 }

func (c *comparison) collect(n *nodeTrace, h *hit) bool {
	line := h.table.LineOf(h.site)
	c.unseen[line] = slices.DeleteFunc(c.unseen[line], func(k kind) bool {
		return slices.ContainsFunc(n.open, func(w *window) bool { return w.kind == k })
	})
	if len(c.unseen[line]) == 0 {
		delete(c.unseen, line)
	}
	return false
}

// compare returns the comparison for the steps in focus.
func (s *steps) compare(described []*passage) *comparison {
	c := &comparison{unseen: map[source.Line][]kind{}, counts: map[kind]int{}, numbers: map[int32]bool{}}
	var focus []*step
	for _, p := range described {
		focus = append(focus, p.of)
	}
	for _, o := range s.all {
		sameKind := slices.ContainsFunc(focus, func(f *step) bool { return f.kind == o.kind })
		if sameKind && !slices.ContainsFunc(focus, o.overlaps) {
			c.windows = append(c.windows, s.windowOf(o))
			c.counts[o.kind]++
		}
	}
	for i, f := range focus {
		for _, line := range described[i].Lines {
			at := line.position()
			if c.counts[f.kind] > 0 && !line.Concurrent && !slices.Contains(c.unseen[at], f.kind) {
				c.unseen[at], c.numbers[int32(at.Number)] = append(c.unseen[at], f.kind), true
			}
		}
	}
	return c
}

// markUnusual marks the lines of the steps in focus that ran in no other step of the same kind.
func (c *comparison) markUnusual(described []*passage) {
	for _, p := range described {
		p.Compared = c.counts[p.of.kind]
		for k := range p.Lines {
			line := &p.Lines[k]
			line.Unusual = !line.Concurrent && slices.Contains(c.unseen[line.position()], p.of.kind)
		}
	}
}
