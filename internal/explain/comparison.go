package explain

import (
	"fmt"
	"slices"

	"raftsim/internal/engine/verdict"
	"raftsim/raft"
	"raftsim/sim"
)

// withoutLosses repeats the run with crashes that keep unsynced changes. It returns nil if no crash lost any.
func (p *Replay) withoutLosses() *verdict.Comparison {
	lost := slices.ContainsFunc(p.recording().PowerFailures, func(f sim.PowerFailure) bool { return f.At <= p.result.At })
	if p.compared == nil && lost && p.result.Finding != nil {
		p.compared = new(verdict.WithoutLosses(p.result, p.scenario, p.o))
	}
	return p.compared
}

const killedOnly = "if the processes are only killed, so that no write is lost, "

// describeComparison draws a conclusion only where the comparison supports it. Keeping the changes also alters the
// timing, so a failure that vanishes is put down to them only if they fit it.
func describeComparison(c verdict.Comparison, fit bool) string {
	switch {
	case c.Same != nil && verdict.Culprit(c.Same) == raft.None:
		return "this seed still fails " + c.Same.Property
	case c.Same != nil:
		return fmt.Sprintf("%v still fails %s in the same way: the lost changes are not the cause",
			verdict.Culprit(c.Same), c.Same.Property)
	case c.Ended != nil:
		return "this seed ends early, so the comparison is inconclusive: " + c.Ended.Detail
	case c.Confounded:
		return "this failure does not occur, but it does if only the crashes since that message keep their writes, " +
			"so the latest losses are not the cause"
	}
	text := "this failure does not occur: the lost changes are the cause"
	if !fit {
		text = "this failure does not occur, but the timing differs too, and nothing else points to these changes"
	}
	if c.Other != nil {
		text += ". That run has another failure: " + c.Other.Property + ": " + c.Other.Detail
	}
	return text
}
