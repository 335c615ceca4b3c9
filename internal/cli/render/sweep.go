package render

import (
	"raftsim/internal/campaign/assess"
	"raftsim/internal/cli/console"
	"raftsim/internal/util/phrase"
)

// PrintKnownCauses names the accepted failures of one combination of a sweep.
func PrintKnownCauses(s console.Streams, a *assess.Assessment) {
	for _, f := range a.Causes() {
		if f.Known != nil {
			s.Printf("  known: %s in %s\n", nameOf(f.Example), phrase.Count(f.Runs, "run"))
		}
	}
}
