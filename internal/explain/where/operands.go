package where

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/util/lists"
)

// This file finds the fact that a failure turns on, its condition, and the fields that this has read.

// mainFact returns the first act, unless that is a message which only shows an assignment. It may return nil.
func (f *findings) mainFact() *fact {
	switch i := slices.IndexFunc(f.assignments, func(o fact) bool { return o.main }); {
	case i >= 0:
		return &f.assignments[i]
	case len(f.acts) > 0 && !f.reveals(f.acts[0]):
		return &f.acts[0]
	case len(f.assignments) > 0 && !f.isBackground(&f.assignments[0]):
		return &f.assignments[0]
	}
	return nil
}

// isBackground reports whether an assignment only supplies a value: to a condition, or to a later decisive step.
func (f *findings) isBackground(assignment *fact) bool {
	return assignment.operand || slices.ContainsFunc(f.passages, func(p *passage) bool {
		return p.of.decisive && p.Node == assignment.in.Node && assignment.in.LastEvent < p.FirstEvent
	})
}

// callerDepth returns the position, on a fact's stack, of the outermost caller that is shown. A chain of setters or
// wrappers says no more than its caller.
func (f *fact) callerDepth() int {
	stack := f.line.stack()
	depth := min(f.callers, len(stack)-1)
	for (f.role == Assigns || f.role == Sends) && depth+1 < len(stack) && stack[depth].inSetter() {
		depth++
	}
	return depth
}

// conditionOf returns the branch or loop that decided a fact, or nil.
func (f *flow) conditionOf(of *fact) *statement {
	if own := f.known[of.line.position()]; own != nil && of.role == spins && own.compares {
		return own
	}
	stack := of.line.stack()
	stack = stack[:min(max(of.callerDepth(), 1)+1, len(stack))]
	nearest := f.decision(stack)
	if of.role == Assigns && (of.line.inSetter() || nearest != nil && nearest.loop) { // the caller has chosen the value
		return cmp.Or(f.decision(stack[len(stack)-1:]), nearest)
	}
	return nearest
}

// turnsOn reports whether a condition, which may be nil, is more than a guard against something else.
func (t *topic) turnsOn(condition *statement) bool {
	return condition != nil &&
		(condition.taken() || condition.loop || t.general || mentions(condition.code, slices.Concat(t.names, t.state)) > 0)
}

// definitions returns the last assignments of the local variables that a statement has read, the latest first.
func (s *statement) definitions() (found []*statement) {
	unknown := slices.DeleteFunc(slices.Clone(s.reads), isField)
	for _, earlier := range slices.Backward(s.in.body[:max(0, slices.Index(s.in.body, s))]) {
		count := len(unknown)
		unknown = slices.DeleteFunc(unknown, func(name string) bool { return slices.Contains(earlier.writes, name) })
		if len(unknown) < count {
			found = append(found, earlier)
		}
	}
	return found
}

// operands returns the fields that a condition has read, also through local variables and the results of calls. The
// nearest come first. The condition may be nil.
func (f *flow) operands(condition *statement) (fields []string) {
	const maxStatements = 8
	queue := []*statement{condition}
	for i := 0; condition != nil && i < min(len(queue), maxStatements); i++ {
		s := queue[i]
		for _, name := range s.reads {
			if field, ok := strings.CutPrefix(name, "."); ok && !s.communicates && !slices.Contains(fields, field) {
				fields = append(fields, field)
			}
		}
		if next := slices.Index(s.in.body, s) + 1; next < len(s.in.body) && s.in.body[next].continues {
			queue = append(queue, s.in.body[next])
		}
		queue = append(queue, s.definitions()...)
		for _, callee := range f.calledBy(s) {
			queue = append(queue, slices.DeleteFunc(slices.Clone(callee.body), func(o *statement) bool {
				return !o.exit && len(callee.body) > 1
			})...)
		}
	}
	return fields
}

// sources returns the statements that computed a condition's value, the nearest first: the definitions of its local
// variables and of theirs, and the results of the functions that are named after the topic.
func (f *flow) sources(condition *statement, about *topic) []*statement {
	found := []*statement{condition}
	for i := 0; i < len(found); i++ {
		for _, callee := range f.calledBy(found[i]) {
			if result := callee.result(); result != nil && callee.isNamed(about.names) {
				found = lists.AppendNew(found, result)
			}
		}
		for _, earlier := range found[i].definitions() {
			if !earlier.loop {
				found = lists.AppendNew(found, earlier)
			}
		}
	}
	return found[1:]
}

// result returns the return statement that a function ran last, or nil.
func (in *function) result() (last *statement) {
	for _, s := range in.body {
		if s.exit && !s.emptyExit && (last == nil || s.last > last.last) {
			last = s
		}
	}
	return last
}
