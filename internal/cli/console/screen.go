package console

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// The result of a default run fits a screen of this size. A pass takes passLines, and one more for each line of its
// later stages.
const (
	ScreenLines   = 40
	ScreenColumns = 120
	PassLines     = 22
)

// Brevity is a step in shortening a result. Each includes the ones before it. No step hides that something failed or
// was not tested.
type Brevity int

const (
	// MergePasses puts the cases that passed, and the rules that held, on one line each.
	MergePasses Brevity = iota + 1
	// MergeSymptoms names the further symptoms of a bug, and the exemptions, without describing them.
	MergeSymptoms
	// ClipReasons cuts each line of the table off at the edge of the screen.
	ClipReasons
	// MergeIncomplete puts the incomplete tests on one line for each outcome, and gives one remedy.
	MergeIncomplete
	// MergeBugs describes only the first bug and the first warning, and merges the stages that passed.
	MergeBugs
	// MergeFailures puts the rules that failed on one line, and leaves out stacks and advice.
	MergeFailures
)

var colorCode = regexp.MustCompile("\x1b\\[[0-9]+m")

// ColumnsOf returns the width of a line on a terminal.
func ColumnsOf(line string) int { return utf8.RuneCountInString(colorCode.ReplaceAllString(line, "")) }

// RowsOf returns the number of rows that a text takes on the screen, which breaks long lines.
func RowsOf(text string) (rows int) {
	for line := range strings.Lines(text) {
		rows += max(1, (ColumnsOf(strings.TrimSuffix(line, "\n"))+ScreenColumns-1)/ScreenColumns)
	}
	return rows
}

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

// ClipLine cuts a line off after the last word that fits a width.
func ClipLine(line string, width int) string {
	if ColumnsOf(line) <= width {
		return line
	}
	return strings.TrimRight(BreakLine(line, width-2)[0], ",;:") + " …"
}
