package checker

import (
	"bufio"
	"bytes"
	"errors"
)

// A history has one operation a line. Tools that pass JSON on make an array of them, or spread each over many lines; such a text
// is taken apart here.

// objects finds the objects in a text, and on which line each begins.
type objects struct {
	// array says that the text begins with a bracket, begun that it was read, and ended that the one at its end was, too.
	array, begun, ended bool
	// line is that of the first byte not yet taken, counted from 1, and at that of the object found last.
	line, at int
}

// spread returns what finds the objects of a text that does not have one a line, or nil.
func spread(in *bufio.Reader) *objects {
	begin, _ := in.Peek(in.Size()) // an error comes again when the text is read
	begin = bytes.TrimLeft(begin, " \t\r\n")
	first, _, _ := bytes.Cut(begin, []byte("\n"))
	if first = bytes.TrimSpace(first); len(first) == 0 || first[0] != '[' && string(first) != "{" {
		return nil
	}
	return &objects{array: first[0] == '[', line: 1}
}

var (
	errOpenArray  = errors.New("the array has no closing ]")
	errAfterArray = errors.New("unexpected data after the array")
)

// split is a bufio.SplitFunc.
func (o *objects) split(data []byte, atEOF bool) (advance int, token []byte, err error) {
	i := 0
	for i < len(data) && o.between(data[i]) {
		i++
	}
	switch {
	case i < len(data) && o.ended:
		return 0, nil, errAfterArray
	case i == len(data) && atEOF && o.array && !o.ended:
		return 0, nil, errOpenArray
	case i == len(data):
		return i, nil, nil
	}
	end := objectEnd(data[i:])
	if end < 0 && !atEOF {
		return i, nil, nil
	}
	if end < 0 {
		end = len(data) - i
	}
	o.at = o.line
	o.line += bytes.Count(data[i:i+end], []byte("\n"))
	return i + end, data[i : i+end], nil
}

// between takes in a byte that stands between objects, and returns false for any other.
func (o *objects) between(c byte) bool {
	switch {
	case c == '\n':
		o.line++
	case c == ' ' || c == '\t' || c == '\r' || c == ',' && o.begun:
	case c == '[' && o.array && !o.begun:
		o.begun = true
	case c == ']' && o.begun && !o.ended:
		o.ended = true
	default:
		return false
	}
	return true
}

// objectEnd returns where the object ends that begins the text, or -1 if it does not end there. What is no object ends with its line.
func objectEnd(text []byte) int {
	if text[0] != '{' {
		return bytes.IndexByte(text, '\n')
	}
	depth, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case quoted && c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case c == '{':
			depth++
		case c == '}':
			if depth--; depth == 0 {
				return i + 1
			}
		}
	}
	return -1
}
