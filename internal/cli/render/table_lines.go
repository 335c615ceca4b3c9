package render

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/retest"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/rule"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// ruleLines returns the lines of the rules. A rule with a warning always has its own.
func (t *Table) ruleLines(b console.Brevity) []assess.Line {
	var lines, warned []assess.Line
	for _, r := range t.Rules() {
		switch {
		case r.Stage() != "":
		case b > 0 && r.Evidence.Warning != "":
			warned = append(warned, r.Line())
		default:
			lines = append(lines, r.Line())
		}
	}
	if b >= console.MergePasses {
		lines = mergePassed(lines, rule.Held, "rule")
	}
	return append(shareLines(mergeLines(lines, "rule", b), "rule"), warned...)
}

// stageLines returns the lines of the later stages. The stages that did not start share one.
func (t *Table) stageLines(b console.Brevity) (lines []assess.Line) {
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
	// Lines are merged first, because a line that stands for several tests must not be counted as one.
	lines = shareLines(mergeLines(lines, "later-stage test", b), "test")
	files = mergeLines(mergePassed(files, assess.Passed, "scenario"), "scenario", b)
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

// mergeLines replaces the lines that share an outcome by one that names them, as far as the brevity calls for it.
func mergeLines(lines []assess.Line, noun string, b console.Brevity) (merged []assess.Line) {
	// A test that did not run keeps its own line, which says why.
	key := func(l assess.Line) string { return fmt.Sprint(l.Label(), l.Outcome == assess.NotRun) }
	names := map[string][]string{}
	for _, l := range lines {
		passed := l.Outcome == assess.Passed || l.Outcome == rule.Held
		if b >= console.MergeIncomplete && l.Incomplete() || b >= console.MergeBugs && passed || b >= console.MergeFailures {
			names[key(l)] = append(names[key(l)], cmp.Or(l.Name, l.Title))
		}
	}
	for _, l := range lines {
		switch all := names[key(l)]; {
		case len(all) < 2:
			merged = append(merged, l)
		case !slices.ContainsFunc(merged, func(m assess.Line) bool { return key(m) == key(l) }):
			title := phrase.Count(len(all), noun)
			text := strings.Join(all, ", ")
			merged = append(merged, assess.Line{Title: title, Outcome: l.Outcome, State: l.State, Text: text})
		}
	}
	return merged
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
		text, indent := l.Text, console.ColumnsOf("  "+title("")+"  "+outcome("")+"  ")
		distracts := s.Brevity > 0 && l.Incomplete() && slices.Contains(outcomes, assess.Failed)
		switch {
		case l.Name != "" && (s.Brevity >= console.ClipReasons || distracts), s.Brevity >= console.MergeFailures:
			text = console.ClipLine(text, console.ScreenColumns-indent)
		case s.Brevity > 0:
			text = strings.Join(console.BreakLine(text, console.ScreenColumns-indent), "\n"+strings.Repeat(" ", indent))
		}
		s.Printf("  %s  %s  %s\n", title(l.Title), s.Paint(outcomeColor(l.Outcome), outcome(l.Label())), text)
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
