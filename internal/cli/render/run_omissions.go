package render

import (
	"slices"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/model/obligation"
	"raftsim/internal/util/phrase"
)

// namedFunctions is the number of functions that the report of a default run names.
const namedFunctions = 3

// printOmissions says what a pass has left out.
func printOmissions(s console.Streams, gaps triage.Gaps, a *assess.Record) {
	var parts []string
	for _, line := range mergeGaps(gaps.Of(triage.OmissionGap)) {
		parts = append(parts, strings.Join(line.names, ", ")+" ("+line.Remedy+")")
	}
	for _, g := range gaps.Of(triage.AreaGap) {
		if strings.Contains(g.Remedy, "\n") { // a block to paste is among the next steps
			g.Remedy = ""
		}
		s.Printf("%s\n", s.InProse(g.String()))
	}
	if parts != nil {
		s.Printf("%v: %s\n", obligation.NotShown, strings.Join(parts, "; "))
	}
	if a.Locks != nil {
		s.Printf("thread races: %v\n", a.Locks)
	}
	if a.Functions == nil || len(a.Functions.NeverRan) == 0 {
		return
	}
	var likely, others []string
	for _, name := range a.Functions.NeverRan {
		if assess.SuggestsRaft(name) {
			likely = append(likely, name)
		} else {
			others = append(others, name)
		}
	}
	names := slices.Concat(likely, others)
	s.Printf("never ran: %d of %s, such as %s (--cover FILE has the lines)\n", len(names),
		phrase.Count(a.Functions.Total, "function"), strings.Join(names[:min(len(names), namedFunctions)], ", "))
}
