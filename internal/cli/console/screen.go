package console

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// ScreenColumns is the width at which prose is wrapped.
const ScreenColumns = 120

var colorCode = regexp.MustCompile("\x1b\\[[0-9]+m")

// ColumnsOf returns the width of a line on a terminal.
func ColumnsOf(line string) int { return utf8.RuneCountInString(colorCode.ReplaceAllString(line, "")) }

// BreakLine splits a line at spaces into parts of at most width columns. A longer word stays whole.
func BreakLine(line string, width int) (parts []string) {
	for word := range strings.SplitSeq(line, " ") {
		if last := len(parts) - 1; last >= 0 && ColumnsOf(parts[last]+" "+word) <= width {
			parts[last] += " " + word
		} else {
			parts = append(parts, word)
		}
	}
	return parts
}

// WrapLines breaks the lines that are wider than the screen, and indents their continuations.
func WrapLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if ColumnsOf(line) > ScreenColumns {
			words := strings.TrimLeft(line, " ")
			indent := line[:len(line)-len(words)]
			lines[i] = indent + strings.Join(BreakLine(words, ScreenColumns-len(indent)-2), "\n  "+indent)
		}
	}
	return strings.Join(lines, "\n")
}
