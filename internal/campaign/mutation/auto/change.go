package auto

import (
	"cmp"
	"fmt"
	"strings"
)

// Change is one small change of a source file.
type Change struct {
	// Number selects the change at run time, starting at 1.
	Number int
	// File is relative to the checkout, with slashes, and Line where the change is in it.
	File string
	Line int
	// Func is the enclosing function.
	Func string
	// Was is the original code, and Is its replacement, or "" for a deletion.
	Was, Is string
	// Nth distinguishes identical changes within a function, starting at 1.
	Nth int

	// from and to are where Was is in the file; inert is what takes its place in a file of its own: it does the same as Is, and every name
	// is still used.
	from, to int
	inert    string
}

// Name returns an identifier that is stable under unrelated edits to the file.
func (c *Change) Name() string {
	name := fmt.Sprintf("%s %s: %s", c.File, c.Func, c.Text())
	if c.Nth > 1 {
		name += fmt.Sprintf(" #%d", c.Nth)
	}
	return name
}

// Text describes the change, such as "a < b → a <= b".
func (c *Change) Text() string {
	return oneLine(c.Was) + " → " + cmp.Or(oneLine(c.Is), "nothing")
}

// mostText bounds how much of a piece of source is shown, in bytes.
const mostText = 100

// oneLine is source in a line, the beginning of it if it is long.
func oneLine(text string) string {
	text = strings.Join(strings.Fields(text), " ")
	if len(text) > mostText {
		text = strings.ToValidUTF8(text[:mostText], "") + "…"
	}
	return text
}
