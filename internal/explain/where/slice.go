package where

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/linux/source"
)

// This file computes a backward slice over the lines that ran in a step: the lines that gave another its values, or
// decided that it would run. Variables are matched by name, because traps show no values.

// statement is a distinct line of a step.
type statement struct {
	syntax
	// line is its first execution, preferably one that is not concurrent. last is the position of its last in the path.
	line *Line
	last int
	in   *function
	// unrun caches the result of skipped.
	unrun *[]syntax
	// relays marks a call that only leads to a statement of the slice.
	relays bool
	// follows marks the statement after a file operation that failed or was lost.
	follows bool
	// relevance is highest where the slice starts, and falls with each dependency.
	relevance int
}

// function holds the statements of one function that ran, in the order of the source.
type function struct {
	name          string
	body, callers []*statement
}

// flow holds the statements of a step, in the order of their first executions.
type flow struct {
	statements []*statement
	functions  []*function
	// known also holds the routine statements.
	known map[source.Line]*statement
	// writers and callees are indexed by the name of a field, and by the unqualified name of a function.
	writers map[string][]*statement
	callees map[string][]*function
}

func flowOf(path []Line) *flow {
	f := &flow{writers: map[string][]*statement{}, callees: map[string][]*function{}}
	known := map[source.Line]*statement{}
	f.known = known
	for i := range path {
		line := &path[i]
		s := known[line.position()]
		if s == nil && line.caller.inLogging() {
			continue
		}
		if s == nil {
			s = f.add(line)
			known[line.position()] = s
		} else if s.line.Concurrent && !line.Concurrent {
			s.line = line
		}
		s.last = i
	}
	for _, in := range f.functions {
		slices.SortStableFunc(in.body, func(a, b *statement) int { return cmp.Compare(a.line.Number, b.line.Number) })
	}
	for _, s := range f.statements {
		for _, callee := range f.calledBy(s) {
			callee.callers = append(callee.callers, s)
		}
	}
	return f
}

func (f *flow) add(line *Line) *statement {
	s := &statement{syntax: line.read(), line: line}
	name := line.Function[strings.LastIndexAny(line.Function, ".:")+1:]
	if i := slices.IndexFunc(f.callees[name], func(in *function) bool { return in.name == line.Function }); i >= 0 {
		s.in = f.callees[name][i]
	} else {
		s.in = &function{name: line.Function}
		f.functions, f.callees[name] = append(f.functions, s.in), append(f.callees[name], s.in)
	}
	if s.logs || s.code != "" && s.routine {
		return s
	}
	f.statements, s.in.body = append(f.statements, s), append(s.in.body, s)
	for _, target := range s.writes {
		if isField(target) {
			f.writers[target] = append(f.writers[target], s)
		}
	}
	return s
}

// calledBy returns the other functions of the step that a statement calls.
func (f *flow) calledBy(s *statement) (found []*function) {
	for _, name := range s.calls {
		for _, callee := range f.callees[name] {
			if callee != s.in && !slices.Contains(found, callee) {
				found = append(found, callee)
			}
		}
	}
	return found
}

// The relevance that is lost along a dependency.
const (
	// direct is a local variable, a result, a call, or a branch that encloses the statement or ran last.
	direct = 1
	// guarded is an earlier branch that could have ended the function.
	guarded = 2
	// indirect is a field, whose name other objects may share, or any other earlier branch.
	indirect = 3
)

// raise gives a statement at least some relevance, and passes that on to the statements that it depends on. A slice
// that has entered a function for its result does not leave through the function's other callers.
func (f *flow) raise(s *statement, relevance int, toCallers bool) {
	if relevance <= s.relevance {
		return
	}
	s.relevance = relevance
	for _, part := range s.in.body[slices.Index(s.in.body, s)+1:] {
		if !part.continues {
			break
		}
		f.raise(part, relevance, toCallers)
	}
	branches := 0
	indent, undefined := s.indent, slices.DeleteFunc(slices.Clone(s.reads), isField)
	for _, earlier := range slices.Backward(s.in.body[:slices.Index(s.in.body, s)]) {
		count := len(undefined)
		undefined = slices.DeleteFunc(undefined, func(name string) bool { return slices.Contains(earlier.writes, name) })
		encloses := earlier.indent < indent && (earlier.branch || earlier.loop)
		last := earlier.branch && branches == 0
		if earlier.branch {
			branches++
		}
		if encloses || last || earlier.fills(s) || len(undefined) < count {
			f.raise(earlier, relevance-direct, toCallers)
		} else if earlier.mayExit() {
			f.raise(earlier, relevance-guarded, toCallers)
		} else if earlier.branch {
			f.raise(earlier, relevance-indirect, toCallers)
		}
		indent = min(indent, earlier.indent)
	}
	if i := slices.Index(s.in.body, s); s.continues && i > 0 {
		f.raise(s.in.body[i-1], relevance-direct, toCallers)
	}
	for _, name := range s.reads {
		for _, writer := range f.writers[name] {
			f.raise(writer, relevance-indirect, true)
		}
	}
	for _, callee := range f.calledBy(s) {
		for _, result := range callee.body {
			if result.exit || len(callee.body) == 1 {
				f.raise(result, relevance-direct, false)
			}
		}
	}
	for _, caller := range s.in.callers {
		if toCallers {
			caller.relays = !caller.changesState() && !caller.branch
			f.raise(caller, relevance-direct, true)
		}
	}
}

// raiseLine starts a slice at a line, and continues it only through the callers on that line's stack.
func (f *flow) raiseLine(line *Line, relevance int) {
	for _, frame := range line.stack() {
		if s := f.known[frame.position()]; s != nil && slices.Contains(s.in.body, s) {
			f.raise(s, relevance, false)
			s.relays = frame != line && !s.changesState() && !s.branch
		}
		if !frame.inSetter() {
			relevance -= direct
		}
	}
}

// raiseNext raises the statement that ran after a file operation, where a sync or the handling of an error belongs.
func (f *flow) raiseNext(line *Line, relevance int) {
	for _, frame := range line.stack() {
		s := f.known[frame.position()]
		if s == nil {
			return
		}
		if i := slices.IndexFunc(s.in.body, func(o *statement) bool { return o.line.Number > frame.Number }); i >= 0 {
			s.in.body[i].relevance, s.in.body[i].follows = relevance, true
			return
		}
	}
}

// decision returns the last branch on which the top of a stack depends, or nil. That is the nearest one that encloses
// the line or could have ended its function, or else that of its caller.
func (f *flow) decision(stack []*Line) *statement {
	for _, frame := range stack {
		s := f.known[frame.position()]
		if s == nil {
			continue
		}
		indent := s.indent
		for _, earlier := range slices.Backward(s.in.body) {
			if earlier.line.Number >= frame.Number || earlier.continues || earlier.communicates {
				continue
			}
			encloses := earlier.indent < indent && earlier.spans(frame.Number)
			if earlier.branch && (encloses || earlier.mayExit()) ||
				encloses && earlier.loop && earlier.compares {
				return earlier
			}
			indent = min(indent, earlier.indent)
		}
	}
	return nil
}

// fills reports whether a statement sets a field of a value that a later one uses as a whole, such as a message.
func (s *statement) fills(later *statement) bool {
	owner, _, _ := strings.Cut(s.code, ".")
	return s.changesState() && slices.Contains(later.reads, owner) && !strings.Contains(later.code, owner+".")
}

// opensBlock reports whether a statement is the first of a block.
func (s *statement) opensBlock() bool {
	before := readAt(s.line.file, s.line.Number-1)
	return !s.continues && strings.HasSuffix(before.code, "{") && before.indent > 0
}

// mayExit reports whether a statement is a branch that can end its function or its turn of a loop.
func (s *statement) mayExit() bool {
	return s.guardsExit() || s.exitsInline ||
		slices.ContainsFunc(s.skipped(), func(line syntax) bool { return line.exit })
}

// spans reports whether the blocks of a statement extend to a later line.
func (s *statement) spans(number int) bool {
	if s.end > 0 {
		return number <= s.end
	}
	for at := s.line.Number + 1; at < number; at++ {
		if text := s.line.file.Line(at); indentOf(text) <= s.indent && codeOf(text) == "}" {
			return false
		}
	}
	return true
}

// guard returns the branch whose body starts with the statement, or nil.
func (s *statement) guard() *statement {
	if i := slices.Index(s.in.body, s); i > 0 && s.in.body[i-1].taken() {
		return s.in.body[i-1]
	}
	return nil
}

// leavesEarly reports whether a statement ends its function or loop at the start of a block, and so skips the rest.
func (s *statement) leavesEarly() bool {
	i := slices.Index(s.in.body, s)
	return s.exit && i > 0 && s.in.body[i-1].indent < s.indent
}

// guardsExit reports whether a branch has led straight to an early exit.
func (s *statement) guardsExit() bool {
	return s.taken() && s.in.body[slices.Index(s.in.body, s)+1].leavesEarly()
}

// taken reports whether the body of a branch ran.
func (s *statement) taken() bool {
	next := slices.Index(s.in.body, s) + 1
	return s.branch && next < len(s.in.body) && s.in.body[next].indent > s.indent
}

// skipped returns the first lines that a branch has kept from running: its body, or those after its early exit.
func (s *statement) skipped() []syntax {
	if s.unrun == nil {
		s.unrun = new(s.readSkipped())
	}
	return *s.unrun
}

func (s *statement) readSkipped() (lines []syntax) {
	const mostLines = 8
	indent := s.indent + 1
	if s.guardsExit() {
		indent = s.indent
	} else if !s.branch || s.taken() {
		return nil
	}
	for i := 1; i <= mostLines; i++ {
		line := readAt(s.line.file, s.line.Number+i)
		if line.code != "" && line.indent < indent {
			break
		}
		lines = append(lines, line)
	}
	return lines
}

// isAccessor reports whether a function has only chosen a result, and has no name that ties it to the broken rule.
func (in *function) isAccessor(names []string) bool {
	acts := func(s *statement) bool {
		return !s.branch && !s.exit && !s.header
	}
	return len(in.callers) > 0 && !slices.ContainsFunc(in.body, acts) && !in.isNamed(names)
}

func (in *function) isNamed(names []string) bool {
	return mentions(strings.ReplaceAll(plain(in.name), "term", ""), names) > 0 // every step looks up terms
}

// handler returns the outermost function that has one of some names and does more than delegate, or nil.
func (f *flow) handler(names []string) *function {
	const fewestStatements = 3
	for _, in := range f.functions {
		takesOver := func(callee *function) bool {
			return len(callee.body) > len(in.body) && mentions(callee.name, names) > 0
		}
		if len(in.body) >= fewestStatements && !in.body[0].line.Concurrent && mentions(in.name, names) > 0 &&
			!slices.ContainsFunc(in.body, func(s *statement) bool { return transport.MatchString(s.code) }) &&
			(len(in.body) > 2*fewestStatements || !slices.ContainsFunc(f.calledBy(in.body[len(in.body)-1]), takesOver)) {
			return in
		}
	}
	return nil
}
