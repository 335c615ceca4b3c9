package where

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/source"
)

// This file reads single lines of C, C++, Rust and Python without a parser. A misreading only changes which lines are
// shown by default.

var (
	// routine matches braces, declarations, locking and empty fields.
	routine = regexp.MustCompile(`^[\]()},;\s]*(else)?\s*[{:]?$|^(pub |async |static )*(fn|def) |^try:$|` +
		`(?i:\b\w*(un)?lock(_guard)?\b[(<]|^with .*lock)|^\w+: +(false|),$`)
	// leadingCall matches the name of the function that a statement calls, and its first argument.
	leadingCall = regexp.MustCompile(`^(?:\w+(?:\(\))?\.)*(\w+)!?\((\w*)`)
	// header matches the start of a function, and unfinished a line whose statement goes on.
	header     = regexp.MustCompile(`^(pub |async |static )*(fn|def) `)
	unfinished = regexp.MustCompile(`(,|\(|&&|\|\||[\w\]]\{)$`)
	branch     = regexp.MustCompile(`^(\} )?(else if|if|elif|case|switch|match)\b`)
	loop       = regexp.MustCompile(`^(for|while)\b`)
	exit       = regexp.MustCompile(`^(return|continue|break)\b`)
	emptyExit  = regexp.MustCompile(`^return( None)?;?$`)
	relation   = regexp.MustCompile(`[=!<>]=| [<>] `)

	// decoration matches the text around an assignment's target: a subscript, the call in a chain, or a leading if.
	decoration = regexp.MustCompile(`\[[^\[\]]*\]|\(\)(\.)|^if ?\((?:[^()]|\([^()]*\))*\) *`)
	// assignment matches the targets of an assignment, an increment, a deletion or a method that changes its receiver.
	assignment = regexp.MustCompile(`^del ([\w.]+)|^(?:[\w:<>*&]+ )*?\*?([\w.]+(?:, [\w.]+)*)` +
		`(?:(?:: [\w.<>]+)? ?[-+:|]?=[^=>]|\+\+|--|` +
		`\.(?:append|extend|push\w*|pop\w*|clear|erase|resize|truncate|insert|store|fetch_add)\()`)
	// element matches a field in a literal.
	element     = regexp.MustCompile(`^(\w+): .*[,}]$`)
	declaration = regexp.MustCompile(`:=|^[\w:<>*&]+ [\w*&]`)
	identifier  = regexp.MustCompile(`\.?[A-Za-z_]\w*\(?`)
)

// readInFile reads a line as a part of its statement.
func readInFile(file *source.Text, number int) syntax {
	const maxLines = 40
	s, first := readLine(file.Line(number)), number
	for at := number - 1; at > max(0, number-maxLines); at-- {
		if code := codeOf(file.Line(at)); unfinished.MatchString(code) && !header.MatchString(code) {
			first = at
		} else if code != "" {
			break
		}
	}
	for _, name := range s.writes {
		if !isField(name) && isVariable(name) && !s.declares && isGlobal(file, number, name) {
			s.stored = append(s.stored, name)
		}
	}
	if first == number {
		return s
	}
	s.continues, s.logs = true, readLine(file.Line(first)).logs
	if parts := element.FindStringSubmatch(s.code); parts != nil {
		s.writes, s.stored = []string{"." + parts[1]}, parts[1:]
	}
	return s
}

// isGlobal reports whether the function of a line does not declare a name. Small programs keep their state in globals.
func isGlobal(file *source.Text, number int, name string) bool {
	for number--; number > 0; number-- {
		s := readLine(file.Line(number))
		starts := s.header || s.indent == 0 && strings.Contains(s.code, "(")
		switch uses := slices.Contains(s.reads, name); {
		case uses && strings.HasPrefix(s.code, "global "):
			return true
		case uses && starts, slices.Contains(s.writes, name) && s.declares:
			return false
		case starts:
			return !strings.HasSuffix(s.code, ":") // in Python, an assignment declares its target
		}
	}
	return false
}

func indentOf(text string) int { return len(text) - len(strings.TrimLeft(text, " \t")) }

// inShortFunction reports whether the function of a line ends within some lines after its header.
func inShortFunction(file *source.Text, number, maxLines int) bool {
	for first := number; first > number-maxLines; first-- {
		if text := file.Line(first); header.MatchString(codeOf(text)) {
			for last := max(number, first+1); last <= first+maxLines; last++ {
				if end := file.Line(last); end != "" && indentOf(end) <= indentOf(text) {
					return true
				}
			}
			break
		}
	}
	return false
}

func readLine(text string) syntax {
	code := codeOf(text)
	s := syntax{
		code: code, indent: indentOf(text), header: header.MatchString(code), branch: branch.MatchString(code),
		loop: loop.MatchString(code), exit: exit.MatchString(code), emptyExit: emptyExit.MatchString(code),
		compares: relation.MatchString(code), declares: declaration.MatchString(code),
	}
	if call := leadingCall.FindStringSubmatch(code); call != nil {
		s.logs = loggerName.MatchString(call[1]) && (call[1] != "fprintf" || strings.HasPrefix(call[2], "std"))
	}
	if parts := assignment.FindStringSubmatch(decoration.ReplaceAllString(code, "$1") + " "); parts != nil {
		for target := range strings.SplitSeq(parts[1]+parts[2], ", ") {
			name := nameOf(target[max(strings.LastIndex(target, "."), 0):])
			s.writes = append(s.writes, name)
			if isField(name) && !messageField.MatchString(target) {
				s.stored = append(s.stored, name[1:])
			}
		}
	}
	s.routine = routine.MatchString(code) && !s.changesState()
	for _, name := range identifier.FindAllString(code, -1) {
		if function, called := strings.CutSuffix(name, "("); called {
			s.calls = append(s.calls, strings.TrimPrefix(function, "."))
		} else {
			s.reads = append(s.reads, nameOf(name))
		}
	}
	for _, name := range s.writes {
		if i := slices.Index(s.reads, name); i >= 0 {
			s.reads = slices.Delete(s.reads, i, i+1)
		}
	}
	return s
}

// nameOf recognizes the members of a C++ class, which need no owner, by their usual prefix or suffix.
func nameOf(name string) string {
	if !isField(name) && len(name) > 1 && (strings.HasSuffix(name, "_") || strings.HasPrefix(name, "m_")) {
		return "." + name
	}
	return name
}
