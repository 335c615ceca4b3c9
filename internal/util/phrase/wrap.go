package phrase

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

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
