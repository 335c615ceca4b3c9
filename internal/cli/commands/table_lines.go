package commands

import (
	"slices"
	"strings"

	"raftsim/internal/model/rule"
)

// resultLine is the line of a case, a rule or a stage.
type resultLine struct {
	// name is the name in commands, or "".
	name                        string
	title, outcome, color, text string
}

func (r *row) line(outcome func(*row) (outcome, color, text string)) resultLine {
	l := resultLine{name: r.basic.Name, title: r.basic.Title}
	l.outcome, l.color, l.text = outcome(r)
	return l
}

// ruleLines returns the lines of the rules.
func (t *Table) ruleLines() []resultLine {
	var lines []resultLine
	for _, r := range t.rules() {
		if r.stage == nil {
			lines = append(lines, r.line((*row).ruleOutcome))
		}
	}
	return shareLines(lines, "rule")
}

// stageLines returns the lines of the later stages. The stages that did not start share one.
func (t *Table) stageLines() (lines []resultLine) {
	skipped, reason := t.skippedStages(), ""
	for _, r := range t.rows {
		switch {
		case r.stage == nil:
		case slices.Contains(skipped, r.stage.title):
			_, _, reason = r.outcome()
		case r.basic.Rule != nil:
			lines = append(lines, r.line((*row).ruleOutcome))
		default:
			lines = append(lines, r.line((*row).outcome))
		}
	}
	switch len(skipped) {
	case 0:
		return lines
	case 1:
		return append(lines, resultLine{title: skipped[0], outcome: notRun, color: yellow, text: reason})
	}
	text := reason + " (" + strings.Join(skipped, ", ") + ")"
	return append(lines, resultLine{title: "later stages", outcome: notRun, color: yellow, text: text})
}

// shareLines replaces the lines that were untested for one reason by a single line. noun says what they stand for.
func shareLines(lines []resultLine, noun string) (shared []resultLine) {
	for i, l := range lines {
		same := func(other resultLine) bool { return other.outcome == l.outcome && other.text == l.text }
		if !slices.Contains([]string{rule.NotProvoked, rule.NotCheckable, notRun}, l.outcome) {
			shared = append(shared, l)
			continue
		}
		if slices.ContainsFunc(lines[:i], same) {
			continue
		}
		var names []string
		for _, other := range lines[i:] {
			if same(other) {
				names = append(names, other.name)
			}
		}
		if len(names) > 1 {
			l.title = Count(uint64(len(names)), noun)
		}
		if len(names) > 1 && len(names) < len(lines) && l.outcome != notRun {
			l.text += " (" + strings.Join(names, ", ") + ")"
		}
		shared = append(shared, l)
	}
	return shared
}

// printLines prints a block of lines in columns.
func printLines(s Streams, lines []resultLine) {
	var titles, outcomes []string
	for _, l := range lines {
		titles, outcomes = append(titles, l.title), append(outcomes, l.outcome)
	}
	title, outcome := ToTheLeft(titles), ToTheLeft(outcomes)
	for _, l := range lines {
		s.Printf("  %s  %s  %s\n", title(l.title), s.paint(l.color, outcome(l.outcome)), l.text)
	}
}
