package yamlfile

import (
	"bytes"
	"regexp"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

// Text that is copied from a web page often has no-break spaces. To YAML they are letters, so they either cause a
// syntax error or silently become part of a key or value.
const noBreakSpace = "\u00a0"

// Spaces says where a format refuses a no-break space in valid YAML. Block scalars may always contain them.
type Spaces int

const (
	// SpacesAnywhere refuses none.
	SpacesAnywhere Spaces = iota
	// NotAsIndentation refuses those before a line's first word.
	NotAsIndentation
	// NotAsSeparator also refuses those after a key.
	NotAsSeparator
)

var misplacedSpace = [...]*regexp.Regexp{
	NotAsIndentation: regexp.MustCompile(`^[ -]*\x{a0}`),
	NotAsSeparator:   regexp.MustCompile(`^[ -]*([\w.-]+: *)?\x{a0}`),
}

// check finds the first misplaced space on a line where a node starts.
func (s Spaces) check(root *yaml.Node, lines []string) *Error {
	if s == SpacesAnywhere {
		return nil
	}
	starts := map[int]bool{}
	markStarts(root, starts)
	for i, line := range lines {
		if starts[i+1] && misplacedSpace[s].MatchString(line) {
			return spaceError(i+1, line)
		}
	}
	return nil
}

func markStarts(n *yaml.Node, lines map[int]bool) {
	lines[n.Line] = true
	for _, child := range n.Content {
		markStarts(child, lines)
	}
}

// blameSpace returns the no-break space that causes a syntax error on a line, or nil if the error remains with ordinary
// spaces. Of several, it prefers the first that stands where YAML needs a space, and then the nearest.
func (f Format) blameSpace(file File, errorLine int) *Error {
	if !bytes.Contains(file.Text, []byte(noBreakSpace)) {
		return nil
	}
	_, err := f.load(bytes.ReplaceAll(file.Text, []byte(noBreakSpace), []byte(" ")))
	if err != nil && locate(err).Mark.Line <= errorLine {
		return nil
	}
	var nearest *Error
	for i, line := range file.Lines[:min(errorLine, len(file.Lines))] {
		if misplacedSpace[NotAsSeparator].MatchString(line) {
			return spaceError(i+1, line)
		}
		if before, _, found := strings.Cut(line, noBreakSpace); found && !strings.Contains(before, "#") {
			nearest = spaceError(i+1, line)
		}
	}
	return nearest
}

func spaceError(number int, line string) *Error {
	before, _, _ := strings.Cut(line, noBreakSpace)
	return &Error{
		Line: number, Column: utf8.RuneCountInString(before) + 1,
		What: "YAML: a no-break space, as copied from a page; type a space",
	}
}
