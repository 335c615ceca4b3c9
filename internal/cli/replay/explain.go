package replay

import (
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/outline"
	"raftsim/internal/cli/render"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/report"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// explain prints the finding of a run and the events that led to it, and returns them. The finding comes first,
// because the comparisons that refine it repeat the run.
func explain(s console.Streams, again *scenarios.Replay, r *scenarios.Result) *scenarios.Explanation {
	done := s.Busy("explaining the failure") // this repeats the run
	x := again.Draft()
	done()
	s.Activity.DropNotices()
	if len(x.Lines) == 0 {
		return &x
	}
	s.Printf("%s", s.Paint(console.Red, render.BreakFinding(x.Summary)))
	if r.Verdict == scenarios.Pass {
		s.Printf("\nas expected, %s fails: the scenario requires this violation, so the run passes", r.Property)
	}
	brief := x
	brief.Context = narrative.Context{}
	brief.Lines = report.MergeRepeats(x.Lines, r.Event)
	s.Printf("%s\n", strings.TrimPrefix(brief.Text(), x.Summary))
	x = refine(s, again, &x)
	printSections(s, x.Sections())
	s.Printf("%s omitted; --trace prints all, --step steps through them, --open shows the run in a browser\n",
		phrase.Count(x.LeftOut, "other event"))
	return &x
}

func printSections(s console.Streams, sections []narrative.Section) {
	for _, section := range sections {
		s.Printf("%s:\n  %s\n", section.Title, strings.Join(section.Lines, "\n  "))
	}
}

// refine makes the comparisons, and prints the cause and the rule if they differ from those of the draft.
func refine(s console.Streams, again *scenarios.Replay, draft *scenarios.Explanation) scenarios.Explanation {
	done := s.Busy("repeating the run with changes")
	x := again.Explain()
	done()
	var lines []string
	if x.Summary != draft.Summary {
		lines = append(lines, x.Summary)
	}
	if x.Rule != draft.Rule && x.Rule != "" {
		lines = append(lines, x.Rule)
	}
	if len(lines) > 0 {
		s.Printf("after comparing runs:\n  %s\n", strings.Join(lines, "\n  "))
	}
	x.LeftOut = draft.LeftOut // the draft's steps were printed
	return x
}

// printTimeline prints the outline of a run that violated nothing.
func printTimeline(s console.Streams, t *outline.Outline) {
	if len(t.Lines) > 0 {
		s.Printf("timeline:\n")
	}
	for _, line := range t.Lines {
		s.Printf("%s  %s\n", clock(line.At), line.Text)
	}
	if t.Omitted > 0 {
		s.Printf("%15s… and %d more\n", "", t.Omitted)
	}
	s.Printf("--log prints the nodes' logs, --open shows the run in a browser\n")
}
