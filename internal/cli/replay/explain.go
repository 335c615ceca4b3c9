package replay

import (
	"strings"

	"raftsim/internal/cli/console"
	"raftsim/internal/cli/outline"
	"raftsim/internal/explain/report"
	"raftsim/internal/explain/words"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// explain prints the finding of a run and the events that led to it, and returns them.
func explain(s console.Streams, again *scenarios.Replay, r *scenarios.Result) *scenarios.Explanation {
	done := s.Busy("explaining the failure") // this repeats the run, and may compare it with others
	x := again.Explain()
	done()
	if len(x.Lines) == 0 {
		return &x
	}
	finding := x.Summary
	if console.ColumnsOf(finding) > console.ScreenColumns && strings.Contains(words.Unreferenced(finding), "; ") {
		finding = strings.Replace(finding, "; ", ";\n  ", 1)
	}
	s.Printf("%s", s.Paint(console.Red, finding))
	if r.Verdict == scenarios.Pass {
		s.Printf("\nas expected, %s fails: the scenario requires this violation, so the run passes", r.Property)
	}
	brief := x
	brief.Lines = report.MergeRepeats(x.Lines, r.Event)
	s.Printf("%s\n", strings.TrimPrefix(brief.Text(), x.Summary))
	s.Printf("%s omitted; --trace prints all, --step steps through them, --open shows the run in a browser\n",
		phrase.Count(x.LeftOut, "other event"))
	return &x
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
