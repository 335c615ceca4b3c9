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
	// windows are the other steps, and counts has their number for each kind.
	windows []*window
	counts  map[kind]int
}

func (c *comparison) wants(table *source.Table, site int) bool {
	return c.unseen[table.LineOf(site)] != nil
}

func (c *comparison) finished(uint64) bool { return len(c.unseen) == 0 }

func (c *comparison) collect(open []*window, h hit, _ int) bool {
	line := h.table.LineOf(h.site)
	c.unseen[line] = slices.DeleteFunc(c.unseen[line], func(k kind) bool {
		return slices.ContainsFunc(open, func(w *window) bool { return w.kind == k })
	})
	if len(c.unseen[line]) == 0 {
		delete(c.unseen, line)
	}
	return false
}

// compare returns the comparison for the steps in focus, whose paths are in described.
func (s *steps) compare(described []Step, focus []*step) *comparison {
	c := &comparison{unseen: map[source.Line][]kind{}, counts: map[kind]int{}}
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
				c.unseen[at] = append(c.unseen[at], f.kind)
			}
		}
	}
	return c
}

// markUnusual marks the lines of the steps in focus that ran in no other step of the same kind.
func (c *comparison) markUnusual(described []Step, focus []*step) {
	for i, f := range focus {
		described[i].Compared = c.counts[f.kind]
		for k := range described[i].Lines {
			line := &described[i].Lines[k]
			line.Unusual = !line.Concurrent && slices.Contains(c.unseen[line.position()], f.kind)
		}
	}
}
