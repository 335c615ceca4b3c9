package render

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// ruleLines returns the lines of the first stage's rules.
func (t *Table) ruleLines() (lines []assess.Line) {
	for _, r := range t.Rules() {
		if r.Stage() == "" {
			lines = append(lines, r.Line())
		}
	}
	return shareLines(lines, "rule")
}

// stageLines returns the lines of the later stages. The stages that did not start share one.
func (t *Table) stageLines() (lines []assess.Line) {
	skipped, reason := t.SkippedStages(), ""
	var files []assess.Line
	for _, r := range t.Rows {
		switch {
		case r.Stage() == "":
		case slices.Contains(skipped, r.Stage()):
			reason = r.Skipped.String()
		case r.Stage() == assess.ScenarioStage:
			files = append(files, r.Line())
		default:
			lines = append(lines, r.Line())
		}
	}
	lines, files = shareLines(lines, "test"), mergePassed(files, assess.Passed, "scenario")
	lines = append(lines, shareLines(files, "scenario")...)
	switch len(skipped) {
	case 0:
		return lines
	case 1:
		return append(lines, assess.Line{Title: skipped[0], Outcome: assess.NotRun, Text: reason})
	}
	text := reason + " (" + strings.Join(skipped, ", ") + ")"
	return append(lines, assess.Line{Title: "later stages", Outcome: assess.NotRun, Text: text})
}

// maxNamed bounds the names in a line that stands for several that passed.
const maxNamed = 5

// mergePassed replaces the lines with a good outcome by a single one, which comes first.
func mergePassed(lines []assess.Line, outcome, noun string) []assess.Line {
	var names []string
	rest := slices.DeleteFunc(slices.Clone(lines), func(l assess.Line) bool {
		if l.Outcome == outcome {
			names = append(names, l.Name)
		}
		return l.Outcome == outcome
	})
	if len(names) < 2 {
		return lines
	}
	merged := assess.Line{Title: phrase.Count(len(names), noun), Outcome: outcome}
	merged.Text = strings.Join(names, ", ")
	if len(names) > maxNamed {
		merged.Text = "all that are not listed below"
	}
	return slices.Insert(rest, 0, merged)
}

// shareLines replaces the lines that were untested for one reason by a single line. noun says what they stand for.
func shareLines(lines []assess.Line, noun string) (shared []assess.Line) {
	for i, l := range lines {
		same := func(other assess.Line) bool { return other.Outcome == l.Outcome && other.Text == l.Text }
		if !slices.Contains([]string{rule.NotProvoked, rule.NotCheckable, assess.NotRun}, l.Outcome) {
			shared = append(shared, l)
			continue
		}
		if slices.ContainsFunc(lines[:i], same) {
			continue
		}
		var names []string
		for _, other := range lines[i:] {
			if same(other) {
				names = append(names, cmp.Or(other.Name, other.Title))
			}
		}
		if len(names) > 1 {
			l.Title = phrase.Count(len(names), noun)
		}
		endedEarly := l.Outcome == assess.NotRun && len(names) > len(lines)/2
		if len(names) > 1 && len(names) < len(lines) && !endedEarly {
			l.Text += " (" + strings.Join(names, ", ") + ")"
		}
		shared = append(shared, l)
	}
	return shared
}

// PrintLines prints a block of lines in columns.
func PrintLines(s console.Streams, lines []assess.Line) {
	var titles, outcomes []string
	for _, l := range lines {
		titles, outcomes = append(titles, l.Title), append(outcomes, l.Label())
	}
	title, outcome := ToTheLeft(titles), ToTheLeft(outcomes)
	for _, l := range lines {
		s.Printf("  %s  %s  %s\n", title(l.Title), s.Paint(outcomeColor(l.Outcome), outcome(l.Label())), l.Text)
	}
}

func outcomeColor(outcome string) string {
	switch outcome {
	case assess.Passed, rule.Held, string(retest.Gone):
		return console.Green
	case assess.Failed, string(scenarios.Error), string(retest.StillFails):
		return console.Red
	}
	return console.Yellow
}
