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

// brevity is a step in shortening a report. Each includes the ones before it.
type brevity int

const (
	// mergeCases and mergeRules put the cases that passed, and the rules that held, on one line each.
	mergeCases brevity = iota + 1
	mergeRules
	// mergeSymptoms leaves out the examples of a bug's further symptoms.
	mergeSymptoms
)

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
	if t.brevity >= mergeRules {
		lines = mergePassed(lines, rule.Held, "rule")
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

// maxNamed bounds the names in a line that stands for several that passed.
const maxNamed = 5

// mergePassed replaces the lines with a good outcome by a single one, which comes first.
func mergePassed(lines []resultLine, outcome, noun string) []resultLine {
	var names []string
	rest := slices.DeleteFunc(slices.Clone(lines), func(l resultLine) bool {
		if l.outcome == outcome {
			names = append(names, l.name)
		}
		return l.outcome == outcome
	})
	if len(names) < 2 {
		return lines
	}
	merged := resultLine{title: Count(uint64(len(names)), noun), outcome: outcome, color: green}
	merged.text = strings.Join(names, ", ")
	if len(names) > maxNamed {
		merged.text = "all that are not listed below"
	}
	return slices.Insert(rest, 0, merged)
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
