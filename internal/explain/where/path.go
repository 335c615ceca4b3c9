package where

import (
	"cmp"
	"slices"

	"raftsim/internal/linux/source"
)

// maxRepeats bounds the hits of one site in a step, and maxHits those of all sites.
const maxRepeats, maxHits = 64, 50_000

// pathCollector adds every hit to the windows that have a path.
type pathCollector struct {
	// only, unless it is nil, holds all lines that can run. lastID ends the last window.
	only   map[source.Line]bool
	lastID uint64
}

func (c *pathCollector) mayWant(table *source.Table, site int) bool {
	return c.lastID > 0 && (c.only == nil || c.only[table.LineOf(site)])
}

func (*pathCollector) wants(n *nodeTrace, _ *source.Table, _ int) bool {
	return slices.ContainsFunc(n.open, func(w *window) bool { return w.repeats != nil })
}

func (c *pathCollector) finished(event uint64) bool { return event > c.lastID }

func (*pathCollector) collect(n *nodeTrace, h *hit) (again bool) {
	for _, w := range n.open {
		if w.repeats == nil {
			continue
		}
		w.repeats[h.siteKey]++
		if w.repeats[h.siteKey] <= maxRepeats && len(w.hits) < maxHits {
			w.hits, again = append(w.hits, h.withStack()), true
		} else {
			w.truncated = true
		}
	}
	return again
}

// frame is a call of one of the user's functions.
type frame struct {
	table    *source.Table
	function int32
	// current is the function's latest line, and inlined holds the lines of other functions that it has run there.
	current source.Line
	inlined []source.Line
	// line describes current.
	line *Line
}

// task is a goroutine or thread. Its stack is inferred from the hits, and starts with the first function that was seen.
type task struct {
	number     int
	concurrent bool
	stack      []frame
}

// enter brings the stack up to date, and returns the frame of a hit.
func (t *task) enter(h hit) *frame {
	site := &h.table.Sites[h.site]
	top := len(t.stack) - 1
	for top >= 0 && (t.stack[top].table != h.table || t.stack[top].function != site.Function) {
		top--
	}
	switch {
	case top >= 0: // a return, or another call of a function that has returned
		t.stack = t.stack[:top+1]
		if site.Entry {
			t.stack[top] = frame{table: h.table, function: site.Function}
		}
	case site.Entry:
		t.stack = append(t.stack, frame{table: h.table, function: site.Function})
	default: // a return to a function that was called before the step began
		t.stack = []frame{{table: h.table, function: site.Function}}
	}
	return &t.stack[len(t.stack)-1]
}

// pathOf turns hits into lines. A compiler splits a line around its calls, and such a line appears once.
// otherInputs lists the events in which a task that begins is concurrent.
func pathOf(hits []hit, otherInputs []uint64, finder *source.Finder) []Line {
	lines, tasks := []Line{}, map[uint64]*task{}
	for _, h := range hits {
		t := tasks[h.task]
		if t == nil {
			t = &task{number: len(tasks) + 1, concurrent: len(tasks) > 0 && slices.Contains(otherInputs, h.event)}
			tasks[h.task] = t
		}
		site, position, f := &h.table.Sites[h.site], h.table.LineOf(h.site), t.enter(h)
		depth := len(t.stack) - 1
		switch {
		case position == f.current || site.Inlined && slices.Contains(f.inlined, position):
			continue
		case site.Inlined:
			f.inlined, depth = append(f.inlined, position), depth+1
		default:
			f.current, f.inlined = position, nil
		}
		line := h.line(finder)
		line.Task, line.Depth, line.Concurrent, line.entry = t.number, depth, t.concurrent, site.Entry
		if h.frames == nil && depth > 0 {
			line.caller = t.stack[depth-1].line
		}
		if !site.Inlined {
			f.line = &line
		}
		lines = append(lines, line)
	}
	return lines
}

// line describes a hit, with the callers that its frames give.
func (h *hit) line(finder *source.Finder) Line {
	site, frames := &h.table.Sites[h.site], h.frames
	function := h.table.Functions[site.Function].Name
	if frames == nil {
		frames = []source.Frame{{Line: h.table.LineOf(h.site)}}
	}
	var line *Line
	for _, f := range slices.Backward(frames) {
		line = &Line{File: f.File, Number: f.Number, Function: finder.ShortName(cmp.Or(f.Function, function)), caller: line}
		if text := finder.Find(h.table, f.File); text != nil {
			line.Path, line.Text, line.file = text.Path, text.Line(f.Number), text
			if site.Inlined && f.Function == "" {
				line.Function = cmp.Or(text.Enclosing(f.Number), line.Function)
			}
		}
	}
	return *line
}
