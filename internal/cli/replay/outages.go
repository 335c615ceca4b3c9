package replay

import (
	"raftsim/internal/cli/console"
	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
)

// printOutages explains the outages for which a campaign may have cited a timeout schedule that passes.
func (f *replayFlags) printOutages(s console.Streams, r *scenarios.Result) {
	if !f.summarizes() || r.Verdict != scenarios.Pass || r.Property != "" {
		return
	}
	label := "worst outage"
	for _, o := range verdict.Outages(r).Notable() {
		s.Printf("\n%s: %v\n", label, o)
		for _, step := range o.Steps() {
			s.Printf("%s  %s\n", clock(step.At), step.Text)
		}
		label = "also"
	}
}
