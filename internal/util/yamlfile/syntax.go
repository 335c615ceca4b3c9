package yamlfile

import (
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"
)

// locate returns an error of the library with a valid position, which is the start of the file if it has none.
func locate(err error) *yaml.LoadError {
	var e *yaml.LoadError
	if !errors.As(err, &e) {
		e = &yaml.LoadError{Message: err.Error()}
	}
	e.Mark.Line, e.Mark.Column = max(e.Mark.Line, 1), max(e.Mark.Column, 1)
	return e
}

// explain words an error of the library for the file's author.
func (f Format) explain(file File, err error) *Error {
	e := locate(err)
	if space := f.blameSpace(file, e.Mark.Line); space != nil {
		return space
	}
	var line []rune
	if e.Mark.Line <= len(file.Lines) {
		line = []rune(file.Lines[e.Mark.Line-1])
	}
	out := &Error{Line: e.Mark.Line, Column: e.Mark.Column}
	context, start := e.ContextMsg, e.ContextMark
	switch {
	case strings.HasPrefix(string(line), "```"):
		out.What = "a Markdown code fence; remove this line"
	case strings.Contains(e.Message, "tab character"), out.Column <= len(line) && line[out.Column-1] == '\t':
		out.What = "a tab; indent with spaces"
	case strings.HasPrefix(e.Message, "mapping values are not allowed"):
		out.What = `unexpected ":"; quote a value that contains ": ", and indent the keys of a mapping equally`
	case context == "" || start.Line < 1:
		out.What, out.Syntax = e.Message, true
	case context == "while scanning a simple key": // the parser notices the missing colon only on the next line
		out.Line, out.Column, out.What = start.Line, start.Column, `a key without ":" after it`
	case start.Line >= out.Line:
		out.What, out.Syntax = e.Message+" "+context, true
	case out.Line >= len(file.Lines): // the end of the file is no useful position
		out.Line, out.Column = start.Line, start.Column
		out.What, out.Syntax = e.Message+" "+context+" that starts here", true
	default:
		out.What, out.Syntax = fmt.Sprintf("%s %s that starts at %d:%d", e.Message, context, start.Line, start.Column), true
	}
	out.What = "YAML: " + out.What
	return out
}
