package main

import (
	"fmt"
	"io"

	"raftsim/internal/util/printable"
)

// streams are where the program writes, and the environment it was started in. Results go to out, words for people to err. Whatever
// comes from elsewhere, such as values, names of files and what nodes say, reaches a terminal without control characters.
type streams struct {
	out, err io.Writer
	// terminal says that out is one.
	terminal bool
	// env are the variables, as NAME=value.
	env []string
}

func (s streams) printf(format string, a ...any) {
	_, _ = io.WriteString(s.out, printable.Text(fmt.Sprintf(format, a...)))
}

func (s streams) sayf(format string, a ...any) {
	_, _ = io.WriteString(s.err, printable.Text(fmt.Sprintf(format, a...)))
}

// value prints a value as it is, but for a terminal.
func (s streams) value(text string) {
	if s.terminal {
		text = printable.Text(text)
	}
	_, _ = io.WriteString(s.out, text+"\n")
}

// printJSON prints one object on a line of its own.
func (s streams) printJSON(v any) error { return printable.WriteJSON(s.out, v) }
