package scenarios

import (
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/testname"
	"raftsim/internal/model/script"
)

// citeOriginal corrects the locations of failed expectations if the text that has run is a copy. A trace keeps the
// lines of its original, whereas a saved failure has none, which a worker process cannot know.
func (f File) citeOriginal(r *Result) {
	verdict.Relocate(r, func(file string, line int) (string, int) {
		if f.tracedFrom != "" {
			file = testname.Of(f.tracedFrom).Source
		}
		hasLine := func(e script.Expectation) bool { return e.Position.Line != 0 }
		if f.Draw == nil && !slices.ContainsFunc(f.Scenario.Expect, hasLine) {
			line = 0
		}
		return file, line
	})
}
