package where

import (
	"go/token"
	"regexp"
	"slices"
	"strings"

	"raftsim/internal/linux/source"
)

// This file reads single lines of Go, C, C++, Rust and Python without a parser. A misreading only changes which lines
// are shown by default.

var (
	// routine matches braces, declarations, locking, empty fields, shutdown checks and the passing on of errors.
	routine = regexp.MustCompile(`^[\]()},;\s]*(else)?\s*[{:]?$|^(go |defer )?func\b.*[{(,]$|` +
		`^(pub |async |static )*(fn|def) |^(var \w+ [\w.*\[\]]+|try:|select \{|switch \{|for \{|return err)$|^defer |` +
		`(?i:\b\w*(un)?lock(_guard)?\b[(<]|^with .*lock)|^if err [!=]= nil \{$|` +
		`^(for|if) !?\w+\.killed\(\)( == false)? \{$|^\w+: +(nil|false|),$|^if \w+\.log(ger)? != nil \{$`)
	logging = regexp.MustCompile(`^(defer )?(metrics\.|(\w+(\(\))?\.)*` +
		`(?i:\w*(print|debug|trace)\w*!?|(info|warn|warning|error|d?log|logger)[fw]?!?)\()`)
	// sendCall matches a call that hands a message to a transport, and channelSend a send on a Go channel.
	sendCall = regexp.MustCompile(`(?i)\b(send\w*|call|post|invoke)\(|\.(append_?entries|request_?(pre_?)?vote|` +
		`install_?snapshot)\(`)
	channelSend = regexp.MustCompile(`^(case |go func\(.*\) \{ )?[\w.*()]+ <- `)
	mutexCall   = regexp.MustCompile(`(?:(\w+)\.)?(\w+)\.R?(Lock|Unlock)\b`)
	// header matches the start of a function, and unfinished a line whose statement goes on.
	header     = regexp.MustCompile(`^(pub |async |static )*(func|fn|def) `)
	unfinished = regexp.MustCompile(`(,|\(|&&|\|\||[\w\]]\{)$`)
	branch     = regexp.MustCompile(`^(\} )?(else if|if|elif|case|switch|match)\b`)
	loop       = regexp.MustCompile(`^(for|while)\b`)
	errorCheck = regexp.MustCompile(`\berr != nil \{$`)
	exit       = regexp.MustCompile(`^(return|continue|break)\b`)
	emptyExit  = regexp.MustCompile(`^return( nil| None)?;?$`)
	relation   = regexp.MustCompile(`[=!<>]=| [<>] `)
	// fileOperation matches a call that writes, renames or syncs a file.
	fileOperation = regexp.MustCompile(
		`(?i)\b(write_?file|f?open(file)?|create|rename|replace|f(data)?sync|sync(_all|_data)?|` +
			`(f|file|fs)(\.|::)write\w*)\(`)
	transport = regexp.MustCompile(`(?i)json|http|marshal|encode|decode|socket|\bconn\b|\bctx\b`)

	literalOrComment = regexp.MustCompile(`"(\\.|[^"\\])*"|\s(//|#) .*`)
	subscript        = regexp.MustCompile(`\[[^\[\]]*\]`)
	// assignment matches the targets of an assignment, an increment, or a method that changes a collection.
	assignment = regexp.MustCompile(`^(?:[\w:<>*&]+ )*?\*?([\w.]+(?:, [\w.]+)*)` +
		`(?: [-+:|]?= |\+\+|--|\.(?:append|extend|push\w*|pop\w*|clear|erase|resize|truncate|insert|Store|Reset)\()`)
	// byAddress matches a field that a call assigns, and element one in a Go literal.
	byAddress = regexp.MustCompile(`(?:\b(?:Store|Add|Swap)(?:Ui|I)nt\d+\(|Decode\()(?:\(\*\w+\)\()?&?([\w.]+)`)
	element   = regexp.MustCompile(`^(\w+): .*[,}]$`)
	// messageField matches a field of a message or another temporary value.
	messageField = regexp.MustCompile(`(?i)^(\w*(args?|reply|req|request|resp|response|msg|entry)|m|e|res|rd|hs|out)\.`)
	declaration  = regexp.MustCompile(`:=|^[\w:<>*&]+ [\w*&]`)
	identifier   = regexp.MustCompile(`\.?[A-Za-z_]\w*\(?`)
)

// syntax is the reading of one line. The name of a field starts with a dot, and omits its owner.
type syntax struct {
	// code is the text without indentation, comments and the contents of strings.
	code                 string
	indent               int
	writes, reads, calls []string
	// stored lists the fields among writes that may be a node's state, without their dots.
	stored []string
	// continues marks a later line of a statement, and logs a line of a statement that only prints.
	continues, logs bool
}

// readAt reads a line as a part of its statement. file may be nil.
func readAt(file *source.Text, number int) syntax {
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
		if !isField(name) && isVariable(name) && !declaration.MatchString(s.code) && isGlobal(file, number, name) {
			s.stored = append(s.stored, name)
		}
	}
	if first == number {
		return s
	}
	head := readLine(file.Line(first))
	s.continues, s.logs = true, head.logs
	if parts := element.FindStringSubmatch(s.code); parts != nil {
		s.writes = []string{"." + parts[1]}
		// The fields of a message are exported, and so are those of an entry that is appended. Only an append's previous
		// index is followed, because the append may be sent in a later step.
		if !token.IsExported(parts[1]) || previousIndex.has(parts[1]) || len(head.stored) > 0 && len(head.calls) == 0 {
			s.stored = parts[1:]
		}
	}
	return s
}

// isGlobal reports whether the function of a line does not declare a name. Small programs keep their state in globals.
func isGlobal(file *source.Text, number int, name string) bool {
	for number--; number > 0; number-- {
		s := readLine(file.Line(number))
		starts := header.MatchString(s.code) || s.indent == 0 && strings.Contains(s.code, "(")
		declares := starts || strings.HasPrefix(s.code, "var ")
		switch uses := slices.Contains(s.reads, name); {
		case uses && strings.HasPrefix(s.code, "global "):
			return true
		case uses && declares, slices.Contains(s.writes, name) && declaration.MatchString(s.code):
			return false
		case starts:
			return !strings.HasSuffix(s.code, ":") // in Python, an assignment declares its target
		}
	}
	return false
}

func codeOf(text string) string {
	return strings.TrimSpace(literalOrComment.ReplaceAllString(strings.ReplaceAll(text, "->", "."), ""))
}

func indentOf(text string) int { return len(text) - len(strings.TrimLeft(text, " \t")) }

// inSetter reports whether a line belongs to a function that is too short to decide anything, or that is named after a
// change of state. The reason for such a line lies with its caller.
func (l *Line) inSetter() bool {
	const maxLines = 6
	for first := l.Number; first > l.Number-maxLines; first-- {
		if text := l.file.Line(first); header.MatchString(codeOf(text)) {
			for last := max(l.Number, first+1); last <= first+maxLines; last++ {
				if end := l.file.Line(last); end != "" && indentOf(end) <= indentOf(text) {
					return true
				}
			}
			break
		}
	}
	return setterName.MatchString(l.Function)
}

var setterName = regexp.MustCompile(`(?i)(^|[.:])((re)?set(_|[^u])|become|convert|turn|change|step_?down|trunc)\w*$`)

// inLogging reports whether a line only runs to print something, or to check for a shutdown.
func (l *Line) inLogging() bool {
	return slices.ContainsFunc(l.stack(), func(f *Line) bool {
		return logging.MatchString(strings.TrimSpace(f.Text)) || strings.Contains(f.Text, ".killed()")
	})
}

func (s *syntax) sends() bool {
	return sendCall.MatchString(s.code) && !header.MatchString(s.code) && !s.logs
}

// answerCall matches a call that writes an HTTP response.
var answerCall = regexp.MustCompile(`\b(w|rw|writer|c)\.(Write|WriteHeader|JSON)\(|\bhttp\.Error\(|` +
	`(?i:\b(write|send|respond)_?(json|string|response)\w*|NewEncoder|Fprint\w*)\((w|rw|writer)\b`)

func (s *syntax) answers() bool { return answerCall.MatchString(s.code) && !header.MatchString(s.code) }

func (s *syntax) applies() bool {
	return channelSend.MatchString(s.code) && applyName.MatchString(s.code)
}

var applyName = regexp.MustCompile(`(?i)(appl(y|ied)_?(msg)?ch\w*|ch(an)?apply)\)? <- | <- .*applymsg`)

func readLine(text string) syntax {
	s := syntax{indent: indentOf(text), code: codeOf(text)}
	s.logs = logging.MatchString(s.code)
	var targets []string
	bare := subscript.ReplaceAllString(s.code, "") + " "
	if parts := assignment.FindStringSubmatch(bare); parts != nil {
		targets = strings.Split(parts[1], ", ")
	}
	for _, parts := range byAddress.FindAllStringSubmatch(bare, -1) {
		targets = append(targets, parts[1])
	}
	for _, target := range targets {
		name := nameOf(target[max(strings.LastIndex(target, "."), 0):])
		s.writes = append(s.writes, name)
		if isField(name) && !messageField.MatchString(target) || strings.HasPrefix(s.code, "atomic.") {
			s.stored = append(s.stored, strings.TrimPrefix(name, "."))
		}
	}
	for _, name := range identifier.FindAllString(s.code, -1) {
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

func isField(name string) bool { return strings.HasPrefix(name, ".") }

// assigned returns the first field that the line assigns and that has one of some names, or "". A variable that the
// line does not declare counts as a field, because small programs keep their state in globals.
func (s *syntax) assigned(names []string) string {
	for _, target := range s.writes {
		if mentions(target, names) > 0 && (isField(target) || !declaration.MatchString(s.code)) {
			return strings.TrimPrefix(target, ".")
		}
	}
	return ""
}

func (s *syntax) changesState() bool { return slices.ContainsFunc(s.writes, isField) }

func (s *syntax) isBranch() bool {
	return branch.MatchString(s.code) && !errorCheck.MatchString(s.code)
}

func plain(text string) string { return strings.ToLower(strings.ReplaceAll(text, "_", "")) }

// mentions counts the names that occur in a text, whatever its case and underscores.
func mentions(text string, names []string) (count int) {
	text = plain(text)
	for _, name := range names {
		if strings.Contains(text, name) {
			count++
		}
	}
	return count
}
