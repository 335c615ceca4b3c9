package commands

import (
	"raftsim/internal/cli/outline"
	"raftsim/scenarios"
)

// explain prints what led to a run's violation, and returns it.
func explain(s Streams, r *scenarios.Replay) *scenarios.Explanation {
	done := s.Busy("explaining the failure") // this repeats the run, and may compare it with others
	x := r.Explain()
	done()
	if len(x.Lines) > 0 {
		s.Printf("%s\n", x.Text())
		s.Printf("%s omitted; --trace prints all, --step steps through them, --open shows the run in a browser\n",
			Count(x.LeftOut, "other event"))
	}
	return &x
}

// printTimeline prints the outline of a run that violated nothing.
func printTimeline(s Streams, t *outline.Outline) {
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
