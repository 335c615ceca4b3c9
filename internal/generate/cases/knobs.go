package cases

import (
	"raftsim/internal/generate/knobs"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/interruption"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
)

// knobs returns the knobs of the case's scenario. About half of the runs keep the defaults.
func (c *Case) knobs(all []capability.Knob, nodes int, seed uint64) script.Knobs {
	varies := seed%2 == 0
	switch {
	case c.Trial != nil:
		// A trial repeats its recording, so neither the step nor the fault may decide. The long catch-up measures the
		// default size of a batch.
		varies = (c.Trial.Backlog > 0) != (c.Trial.Activity == interruption.CatchUp)
	case c.Name == rule.CrashRecovery && !varies:
		// A default run has only one seed of it, and new code has new file operations, such as the switch of a segment.
		return knobs.Favored(all, seed)
	case c.Name == rule.CrashRecovery:
		varies = seed%4 == 0
	}
	if !varies {
		return nil
	}
	return knobs.Vary(all, nodes, seed, c.origin())
}
