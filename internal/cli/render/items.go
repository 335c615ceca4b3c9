package render

import (
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/explain/words"
	"raftsim/internal/model/obligation"
)

// This file lays out a short result: a column of labels, with prose and commands beside it.

const labelColumns = 13

// PrintItem prints prose beside a label, which may be empty.
func PrintItem(s console.Streams, label, text string) {
	for _, line := range console.BreakLine(text, console.ScreenColumns-labelColumns) {
		PrintCommand(s, label, line)
		label = ""
	}
}

// PrintCommand is like [PrintItem], but keeps the text on one line so that it can be copied.
func PrintCommand(s console.Streams, label, text string) {
	if label != "" {
		label += ":"
	}
	s.Printf("%-*s%s\n", labelColumns, label, text)
}

// PrintFinding prints what went wrong, and below it the rule and further notes. It leaves out empty ones.
func PrintFinding(s console.Streams, color, finding string, notes ...string) {
	s.Activity.DropNotices()
	s.Printf("%s\n", s.Paint(color, BreakFinding(finding)))
	printBelow(s, notes...)
}

// BreakFinding continues a long finding on a second line after its first clause. Each clause stays whole, so that a
// search of the output finds it.
func BreakFinding(finding string) string {
	if console.ColumnsOf(finding) > console.ScreenColumns && strings.Contains(words.Unreferenced(finding), "; ") {
		return strings.Replace(finding, "; ", ";\n  ", 1)
	}
	return finding
}

func printBelow(s console.Streams, notes ...string) {
	for _, note := range notes {
		if note != "" {
			s.Printf("%s\n", console.WrapLines("  "+note))
		}
	}
}

// verdictWord returns the first word of a short result's last line.
func verdictWord(s console.Streams, outcome obligation.Outcome) string {
	switch outcome {
	case obligation.Pass:
		return s.Paint(console.Green, "PASS")
	case obligation.Violation:
		return s.Paint(console.Red, assess.Failed)
	case obligation.Error:
		return s.Paint(console.Red, "ERROR")
	}
	return s.Paint(console.Yellow, "INCONCLUSIVE")
}

// PrintVerdict prints the last line of a short result. why follows the verdict without a separator.
func PrintVerdict(s console.Streams, outcome obligation.Outcome, why, totals string) {
	s.Printf("%s%s (%s)\n", verdictWord(s, outcome), why, totals)
}
