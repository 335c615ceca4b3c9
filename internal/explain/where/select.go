package where

import (
	"slices"

	"raftsim/internal/linux/source"
)

// A step runs far more lines than fit on a screen. This file shows the facts, and context.go uses the remaining space.

// maxSelected is the number of lines that are shown by default.
const maxSelected = 12

// selection holds the lines that are shown so far.
type selection struct {
	*findings
	flows  map[*passage]*flow
	chosen []source.Line
}

// selectLines fills in the lines that each passage shows by default, and moves the passage of the first act to the top.
func (f *findings) selectLines() {
	s := &selection{findings: f, flows: map[*passage]*flow{}}
	for _, p := range f.passages {
		s.flows[p] = flowOf(p.Lines)
	}
	for _, act := range f.acts {
		s.showFact(act)
		if act.role == Panics {
			s.showOperands(act)
		}
		if act.in.Stack == nil {
			act.in.setStack(&act.line)
		}
	}
	for i, assignment := range f.assignments {
		if i == 0 && mentions(assignment.line.Function, handlerNames(assignment.in.of)) == 0 {
			assignment.callers = 1
		}
		s.showFact(assignment)
	}
	s.showLock()
	s.addContext()
	if len(f.acts) > 0 {
		first := f.acts[0].in
		f.passages = slices.Insert(slices.DeleteFunc(f.passages, func(p *passage) bool { return p == first }), 0, first)
	}
}

// show adds a line if there is space and it is not shown yet, and reports whether it did.
func (s *selection) show(p *passage, line Line, role Role) bool {
	if len(s.chosen) == maxSelected || slices.Contains(s.chosen, line.position()) {
		return false
	}
	line.Selected, line.Role = true, role
	s.chosen, p.shown = append(s.chosen, line.position()), append(p.shown, line)
	if ran := s.flows[p].known[line.position()]; ran != nil {
		ran.line.Selected, ran.line.Role = true, role
	}
	return true
}

// showLock shows where the critical section of the first fact began, since any check before that line may be outdated.
func (s *selection) showLock() {
	facts := slices.DeleteFunc(slices.Concat(s.acts, s.assignments), func(f fact) bool { return f.message })
	if len(facts) == 0 {
		return
	}
	f, stack := facts[0], facts[0].line.stack()
	for _, frame := range stack[:min(2, len(stack))] {
		if frame.file.Go() == nil {
			continue
		}
		for at := frame.position(); at.Number > 0 && !readAt(frame.file, at.Number).header; at.Number-- {
			ran := s.flows[f.in].known[at]
			if ran == nil || ran.line.Function != frame.Function || ran.defers {
				continue
			}
			if ran.acquires {
				s.show(f.in, *ran.line, Locks)
			}
			if ran.mutex.field != "" {
				return
			}
		}
	}
}

// showOperands shows the last assignments of the local variables that a fact's line has read.
func (s *selection) showOperands(f fact) {
	own := s.flows[f.in].known[f.line.position()]
	if own == nil || !slices.Contains(own.in.body, own) {
		return
	}
	unknown := slices.DeleteFunc(slices.Clone(own.reads), isField)
	for _, earlier := range slices.Backward(own.in.body[:slices.Index(own.in.body, own)]) {
		count := len(unknown)
		unknown = slices.DeleteFunc(unknown, func(name string) bool { return slices.Contains(earlier.writes, name) })
		if len(unknown) < count {
			s.show(f.in, *earlier.line, Assigns)
		}
	}
}

// reveals reports whether a fact is a message that only shows an earlier decision.
func (s *selection) reveals(f fact) bool {
	assigned := slices.ContainsFunc(s.assignments, func(o fact) bool { return o.in.of.activity != leading })
	elsewhere := slices.ContainsFunc(s.passages, func(p *passage) bool { return p != f.in && p.of.decisive })
	return f.message && !s.about.contents && (assigned && s.about.revealsLater || elsewhere)
}

// showFact shows a fact's line, its callers and its deciding branch.
func (s *selection) showFact(f fact) {
	added := s.show(f.in, f.line, f.role)
	// The values that a panic's line has read say more than the reasons for them.
	if !added && f.role != Assigns || s.reveals(f) || s.about.crash && f.role == Assigns {
		return
	}
	stack := f.line.stack()
	depth := min(f.callers, len(stack)-1)
	callers := stack[1 : depth+1]
	if f.role == Assigns || f.role == Sends { // a chain of setters or wrappers says no more than its caller
		for depth+1 < len(stack) && stack[depth].inSetter() {
			depth++
		}
		callers = stack[depth : depth+1]
	}
	for _, caller := range callers {
		s.show(f.in, *caller, Calls)
	}
	if branch := s.flows[f.in].decision(stack[:min(max(depth, 1)+1, len(stack))]); branch != nil {
		s.show(f.in, *branch.line, Decides)
	}
}
