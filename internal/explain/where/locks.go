package where

import (
	"path"
	"slices"
	"strings"

	"raftsim/internal/linux/source"
)

// This file finds the goroutine that holds the mutex of a blocked node. A dump of all stacks cannot: the holder may
// have returned.

// mutex is identified by its package and its field. owner is the variable that has the field, or "" for any.
type mutex struct{ directory, owner, field string }

func (m mutex) covers(other mutex) bool {
	return m == other || m == mutex{directory: other.directory, field: other.field}
}

func (m mutex) sameField(other mutex) bool { return m.field == other.field }

// mutexIn returns the mutex that a line of a file uses. Its field is "" if there is none.
func (s *syntax) mutexIn(file string) mutex {
	return mutex{path.Dir(file), s.mutex.owner, s.mutex.field}
}

// stuckMutex returns the awaited mutex that has been stuck longest, and the events in which it was last acquired.
// Methods may name their receiver differently, so owners count only if that finds none: two types may share a field's
// name.
func stuckMutex(records []record, awaited []mutex) (stuck mutex, first, last uint64) {
	if stuck, first, last = stuckMutexBy(records, awaited, false); last != 0 {
		return stuck, first, last
	}
	return stuckMutexBy(records, awaited, true)
}

func stuckMutexBy(records []record, awaited []mutex, owners bool) (stuck mutex, first, last uint64) {
	const margin = 8 // the holder may have asked for the mutex before other tasks had it
	uses, released := map[mutex][]record{}, map[mutex]int{}
	var all []mutex
	for _, r := range records {
		m := r.mutexIn(r.table.LineOf(r.site).File)
		if !owners {
			m.owner = ""
		}
		if uses[m] == nil && m.field != "" && slices.ContainsFunc(awaited, m.sameField) {
			all = append(all, m)
		}
		uses[m] = append(uses[m], r)
		if r.releases {
			released[m] = len(uses[m])
		}
	}
	for _, m := range all {
		waiters := uses[m][released[m]:]
		if len(waiters) > 0 && (last == 0 || waiters[0].event < last) {
			stuck, first, last = m, uses[m][max(0, released[m]-margin)].event, waiters[0].event
		}
	}
	return stuck, first, last
}

// findLockHolder adds a passage for the last acquisition of a stuck mutex, and reports whether there is one.
func (q *inquiry) findLockHolder() bool {
	node := q.passages[0].Node
	m, firstID, lastID := stuckMutex(q.history.nodes[node].records, q.awaitedMutexes())
	if lastID == 0 {
		return false
	}
	first := q.all.lastUpTo(firstID)
	last := min(q.all.end(), q.all.lastUntil(q.all.Events[q.all.lastUpTo(lastID)].At+longestSilentStep))
	title := node.String() + " last acquired " + m.field
	q.holding = q.add(&step{kind: kind{activity: leading}, node: node, first: first, last: last, title: title})
	q.stuck = m
	return true
}

// holderOf returns the line at which a mutex was last acquired in a path, and the last statement that its function then
// reached. Either may be nil. A task has the mutex once it gets past the line that asks for it.
func holderOf(lines []Line, m mutex) (acquired, last *Line) {
	asking, seen, holder := map[int]*Line{}, map[int]bool{}, 0
	for i := range lines {
		line := &lines[i]
		if !seen[line.Task] {
			asking[line.Task] = lockAbove(line, m)
		}
		if ask := asking[line.Task]; ask != nil && line.position() != ask.position() {
			acquired, last, holder = ask, nil, line.Task
			if ask.caller != nil && ask.inSetter() && mentions(ask.Function, []string{"lock"}) > 0 {
				acquired = ask.caller
			}
			delete(asking, line.Task)
		}
		s := line.read()
		used := s.mutexIn(line.File)
		if m.covers(used) && s.acquires {
			asking[line.Task] = line
		}
		if m.covers(used) && s.defers && !seen[line.Task] { // the task had asked before the path began
			acquired, last, holder = line, nil, line.Task
		}
		seen[line.Task] = true
		if line.Task != holder {
			continue
		}
		if m.covers(used) && s.releases && !s.defers {
			acquired, last, holder = nil, nil, 0
			continue
		}
		within := slices.ContainsFunc(line.stack(), func(f *Line) bool { return f.Function == acquired.Function })
		again := line.Function == acquired.Function && (line.entry || line.Number == acquired.Number && last != nil)
		if !within || again {
			holder = 0
		} else if !line.inLogging() && (!s.routine || asking[holder] == line) {
			last = line
		}
	}
	return acquired, last
}

// lockAbove returns the previous line of the file if that acquires a mutex, or nil. A task whose path begins below such
// a line had asked for the mutex earlier.
func lockAbove(line *Line, m mutex) *Line {
	if line.file == nil {
		return nil
	}
	above := *line
	above.Number, above.Text = line.Number-1, line.file.Line(line.Number-1)
	if s := above.read(); !s.acquires || !m.covers(s.mutexIn(above.File)) {
		return nil
	}
	return &above
}

// heldAt returns the line at which a frame's function has acquired one of some mutexes on every path to the frame, or
// nil. The last acquisition in a trace may be that of another reader, or of another mutex with the same name.
func heldAt(frame Line, awaited []mutex) *Line {
	s := frame.read()
	for indent, exits := s.indent, false; !s.header && frame.file != nil && frame.Number > 1; {
		frame.Number, frame.Text = frame.Number-1, frame.file.Line(frame.Number-1)
		s = frame.read()
		if s.end == 0 { // the line is outside any statement
			continue
		}
		if s.indent < indent && strings.Contains(s.code, "func(") { // a closure may run in another goroutine
			break
		}
		nested, concerned := s.indent > indent, slices.Contains(awaited, s.mutexIn(frame.File))
		indent, exits = min(indent, s.indent), nested && (exits || s.exit)
		if concerned && s.acquires && !nested {
			return &frame
		}
		if concerned && s.releases && !s.acquires && !s.defers && !exits {
			break
		}
	}
	return nil
}

// addLockHolder adds the facts of the passage of findLockHolder, once that has its path.
func (q *inquiry) addLockHolder() {
	acquired, last := holderOf(q.holding.Lines, q.stuck)
	if acquired != nil && !q.stillHolds(acquired) {
		acquired, last = nil, nil
	}
	if last != nil {
		q.acts = append(q.acts, fact{in: q.holding, line: *last, role: Holds, callers: 3})
	}
	if acquired != nil {
		q.acts = append(q.acts, fact{in: q.holding, line: *acquired, role: Locks})
	} else {
		q.addBlocked()
	}
}

// stillHolds reports whether the samples agree that the call which acquired the mutex has kept it. The path may lack a
// later acquisition, such as the return from Cond.Wait. So the call must still be on a stack, unless it has returned
// without a deferred unlock and no goroutine that sends or spins could be the holder.
func (q *inquiry) stillHolds(acquired *Line) bool {
	within := func(f source.Frame) bool {
		return q.finder.ShortName(f.Function) == acquired.Function && f.Number != acquired.Number
	}
	if slices.ContainsFunc(q.steady, func(g *group) bool { return slices.ContainsFunc(g.Frames, within) }) {
		return true
	}
	defersUnlock := func(l Line) bool {
		return l.Task == acquired.Task && l.Function == acquired.Function && l.read().defers && l.read().releases
	}
	return !slices.ContainsFunc(q.holding.Lines, defersUnlock) && !slices.ContainsFunc(q.blocked, (*group).active)
}

// findStalledLock adds the lock before which a thread of the accused node was stalled, if the diagnosis blames that.
// The missing check belongs right after it.
func (q *inquiry) findStalledLock() {
	if !q.afterStall {
		return
	}
	stall := q.Recording.Stall
	if stall.Function == "" || stall.Window != "" || q.history.nodes[stall.Node] == nil {
		return
	}
	stalls := func(r *record) bool {
		inFunction := func(l *Line) bool { return l.Function == stall.Function }
		return r.acquires && slices.ContainsFunc(new(r.line(q.finder)).stack(), inFunction)
	}
	for _, h := range q.history.latest(stall.Node, uint64(stall.Event), 1, stalls) {
		in := q.passageAt(stall.Node, h.event, "was stalled")
		q.acts = append(q.acts, fact{in: in, line: h.line(q.finder), role: Stalls, callers: 1})
	}
}
