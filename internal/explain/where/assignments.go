package where

import (
	"fmt"
	"slices"

	"raftsim/internal/linux/source"
)

// A node may act on a field that it assigned long before, in a step that no message points to, such as a timer. This
// file finds the latest of those assignments.

// maxAssignments is the number of them that are reported, and watchedSteps that of the node's steps that are searched.
const maxAssignments, watchedSteps = 2, 500

// assignmentWatch is a [collector] of the last execution of each line that assigns certain fields.
type assignmentWatch struct {
	fields []string
	finder *source.Finder
	// windows cover the node's time before its action without a gap. Each sets the traps again.
	windows []*window
	// fieldOf holds the field that a line assigns, or "" for a line that is not watched.
	fieldOf map[source.Line]string
	// latest has one hit per line, in the order of the run.
	latest []hit
}

// watchAssignments returns a watch for the lines that are in none of the paths.
func (s *steps) watchAssignments(
	action *step, proof []uint64, about *topic, paths []Step, finder *source.Finder,
) *assignmentWatch {
	fields, since := about.watched, 0
	if right := lastEvidence(s, action, proof); about.undone && right != nil {
		since = right.last + 1
	}
	if about.crash {
		f := flowOf(paths[0].Lines)
		f.slice(about, action)
		fields = slices.DeleteFunc(slices.Clone(fields), func(name string) bool { return !f.dependsOn(name) })
	}
	w := &assignmentWatch{fields: fields, finder: finder, fieldOf: map[source.Line]string{}}
	for _, path := range paths {
		for _, line := range path.Lines {
			w.fieldOf[line.position()] = ""
		}
	}
	next := action.first
	for _, o := range slices.Backward(s.all) {
		if o.node != action.node || o.first >= next {
			continue
		}
		if len(fields) == 0 || len(w.windows) == watchedSteps || next <= since || o.activity == booting {
			break
		}
		span := &step{kind: kind{activity: assigning}, node: o.node, first: max(o.first, since), last: next - 1}
		w.windows, next = append(w.windows, s.windowOf(span)), o.first
	}
	return w
}

func (w *assignmentWatch) wants(table *source.Table, site int) bool {
	line := table.LineOf(site)
	field, known := w.fieldOf[line]
	if !known && len(w.windows) > 0 {
		if text := w.finder.Find(table, line.File).Line(line.Number); mentions(text, w.fields) > 0 {
			field = new(readLine(text)).assigned(w.fields)
		}
		w.fieldOf[line] = field
	}
	return field != ""
}

func (w *assignmentWatch) finished(event uint64) bool {
	return len(w.windows) == 0 || event > w.windows[0].lastID
}

func (w *assignmentWatch) collect(open []*window, h hit, _ int) bool {
	if w.wants(h.table, h.site) && slices.ContainsFunc(open, func(o *window) bool { return o.activity == assigning }) {
		sameLine := func(o hit) bool { return o.table.LineOf(o.site) == h.table.LineOf(h.site) }
		w.latest = append(slices.DeleteFunc(w.latest, sameLine), h)
	}
	return false
}

// steps returns a step of one line for each of the latest assignments, the last one first.
func (w *assignmentWatch) steps() (found []Step) {
	for _, h := range slices.Backward(w.latest[max(0, len(w.latest)-maxAssignments):]) {
		node := w.windows[0].node
		found = append(found, Step{
			Node: node, Text: fmt.Sprintf("%v assigned %s", node, w.fieldOf[h.table.LineOf(h.site)]),
			FirstEvent: h.event, LastEvent: h.event, Lines: pathOf([]hit{h}, nil, w.finder),
		})
	}
	return found
}
