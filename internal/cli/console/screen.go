package console

import (
	"strings"

	"raftsim/internal/util/phrase"
)

// ScreenColumns is the width at which prose is wrapped.
const ScreenColumns = 120

// WrapLines breaks the lines that are wider than the screen, and indents their continuations.
func WrapLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if phrase.ColumnsOf(line) > ScreenColumns {
			words := strings.TrimLeft(line, " ")
			indent := line[:len(line)-len(words)]
			lines[i] = indent + strings.Join(phrase.BreakLine(words, ScreenColumns-len(indent)-2), "\n  "+indent)
		}
	}
	return strings.Join(lines, "\n")
}
