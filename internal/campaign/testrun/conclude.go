package testrun

import (
	"testing"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/generate/cases"
)

// ConcludeDefault is [Runner.Conclude] for subtests that stand for a default run. Unless -run has left out some rules,
// they must also have tested the reads and most rules.
func (r *Runner) ConcludeDefault(t *testing.T) {
	r.Conclude(t)
	if len(r.all.Rules()) < len(cases.AllRulePaths()) {
		return
	}
	whole := assess.Runner{Assessment: r.all}
	whole.Default = true
	whole.Sweep.Run = r.options()
	conclude(t, assess.Strictly(r.all.Decide(), r.Strict, whole.Incomplete()))
}
