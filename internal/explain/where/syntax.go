package where

import (
	"regexp"
	"slices"
	"strings"
)

// This file reads single lines of Go, C, C++, Rust and Python without a parser. A misreading only changes which lines
// are shown by default.

var (
	// routine matches braces, declarations, locking, logging and the passing on of errors.
	routine = regexp.MustCompile(`^[\]()},;\s]*(else)?\s*[{:]?$|^(go |defer )?func\b.*[{(,]$|` +
		`^(pub |async |static )*(fn|def) |^(var \w+ [\w.*\[\]]+|try:|select \{|switch \{|for \{|return err)$|^defer |` +
		`(?i:\b\w*(un)?lock(_guard)?\b[(<]|^with .*lock)|^(log|logger|logging|slog|fmt)\.(Print|Fprint|[DdIiWwEe])|` +
		`^(\w+\.)?((?i:[de]?print(ln|f)?)!?|fprintf|logf|debugf?)\(|^if err [!=]= nil \{$`)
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
		`(?: [-+:|]?= |\+\+|--|\.(?:append|extend|push\w*|pop\w*|clear|erase|resize|truncate|insert|Store)\()`)
	declaration = regexp.MustCompile(`:=|^[\w:<>*&]+ [\w*&]`)
	identifier  = regexp.MustCompile(`\.?[A-Za-z_]\w*\(?`)
)

// syntax is the reading of one line. The name of a field starts with a dot, and omits its owner.
type syntax struct {
	// code is the text without indentation, comments and the contents of strings.
	code                 string
	indent               int
	writes, reads, calls []string
}

func readLine(text string) syntax {
	s := syntax{indent: len(text) - len(strings.TrimLeft(text, " \t"))}
	s.code = strings.TrimSpace(literalOrComment.ReplaceAllString(strings.ReplaceAll(text, "->", "."), ""))
	if parts := assignment.FindStringSubmatch(subscript.ReplaceAllString(s.code, "") + " "); parts != nil {
		for target := range strings.SplitSeq(parts[1], ", ") {
			s.writes = append(s.writes, variable(target[max(strings.LastIndex(target, "."), 0):]))
		}
	}
	for _, name := range identifier.FindAllString(s.code, -1) {
		if function, called := strings.CutSuffix(name, "("); called {
			s.calls = append(s.calls, strings.TrimPrefix(function, "."))
		} else {
			s.reads = append(s.reads, variable(name))
		}
	}
	for _, name := range s.writes {
		if i := slices.Index(s.reads, name); i >= 0 {
			s.reads = slices.Delete(s.reads, i, i+1)
		}
	}
	return s
}

// variable recognizes the members of a C++ class, which need no owner, by their usual prefix or suffix.
func variable(name string) string {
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

// mentions counts the names that occur in a text, whatever its case and underscores.
func mentions(text string, names []string) (count int) {
	text = strings.ToLower(strings.ReplaceAll(text, "_", ""))
	for _, name := range names {
		if strings.Contains(text, name) {
			count++
		}
	}
	return count
}
