package commands

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

// The result of a default run fits a screen of this size. A pass takes passLines, and one more for each line of its
// later stages.
const (
	screenLines   = 40
	screenColumns = 120
	passLines     = 22
)

// brevity is a step in shortening a result. Each includes the ones before it. No step hides that something failed or
// was not tested.
type brevity int

const (
	// mergePasses puts the cases that passed, and the rules that held, on one line each.
	mergePasses brevity = iota + 1
	// mergeSymptoms names the further symptoms of a bug, and the exemptions, without describing them.
	mergeSymptoms
	// clipReasons cuts each line of the table off at the edge of the screen.
	clipReasons
	// mergeIncomplete puts the incomplete tests on one line for each outcome, and gives one remedy.
	mergeIncomplete
	// mergeBugs describes only the first bug and the first warning, and merges the stages that passed.
	mergeBugs
	// mergeFailures puts the rules that failed on one line, and leaves out stacks and advice.
	mergeFailures
)

var colorCode = regexp.MustCompile("\x1b\\[[0-9]+m")

// columnsOf returns the width of a line on a terminal.
func columnsOf(line string) int { return utf8.RuneCountInString(colorCode.ReplaceAllString(line, "")) }

// rowsOf returns the number of rows that a text takes on the screen, which breaks long lines.
func rowsOf(text string) (rows int) {
	for line := range strings.Lines(text) {
		rows += max(1, (columnsOf(strings.TrimSuffix(line, "\n"))+screenColumns-1)/screenColumns)
	}
	return rows
}

// breakLine splits a line at spaces into parts of at most width columns. A longer word stays whole.
func breakLine(line string, width int) (parts []string) {
	for word := range strings.SplitSeq(line, " ") {
		if last := len(parts) - 1; last >= 0 && columnsOf(parts[last]+" "+word) <= width {
			parts[last] += " " + word
		} else {
			parts = append(parts, word)
		}
	}
	return parts
}

// wrapLines breaks the lines that are wider than the screen, and indents their continuations.
func wrapLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if columnsOf(line) > screenColumns {
			words := strings.TrimLeft(line, " ")
			indent := line[:len(line)-len(words)]
			lines[i] = indent + strings.Join(breakLine(words, screenColumns-len(indent)-2), "\n  "+indent)
		}
	}
	return strings.Join(lines, "\n")
}

// clipLine cuts a line off after the last word that fits a width.
func clipLine(line string, width int) string {
	if columnsOf(line) <= width {
		return line
	}
	return strings.TrimRight(breakLine(line, width-2)[0], ",;:") + " …"
}
