package observe

import (
	"raftsim/internal/model/capability"
	"raftsim/scenarios/subject"
)

// Capabilities returns the subject's capabilities, less the evidence that its nodes have not provided in this run.
func (w *Watch) Capabilities() capability.Set {
	c, h := w.Subject.Capabilities(), &w.hidden
	switch h.shown {
	case subject.ShowsNothing:
		c.Have &^= capability.NodeState
	case subject.ShowsRoles:
		c.Have &^= capability.Logs | capability.Durability
	}
	if !h.stored {
		c.Have &^= capability.Store
	}
	if h.meaningless && !h.meaningful {
		c.Have &^= capability.RPCs
	}
	if h.unsized {
		c.Have &^= capability.Sizes
	}
	return w.narrowToWire(c)
}
