package subject

import (
	"raftsim/internal/model/capability"
	"raftsim/internal/model/variant"
)

var steppedHints = []capability.Hint{{For: capability.RPCs, Gap: capability.Gap{
	Reason: "the core has no method Explain that identifies the RPCs of its messages",
}}}

// Capabilities returns what raftsim can observe of the subject and ask of it. A nil Subject is the built-in Raft.
func (s *Subject) Capabilities() capability.Set {
	// A process may implement any of the optional interfaces. A run finds out which it does.
	const process = capability.NodeState | capability.RPCs | capability.Sizes | capability.KeyValue
	const builtIn = process | capability.StateMachine | capability.Internals
	c := capability.Set{Have: process}
	switch {
	case s == nil:
		const shipped = builtIn | capability.Reference | capability.Mutants | capability.DetectsCorruption
		return capability.Set{Have: shipped, Features: s, Variant: variant.BuiltIn()}
	case s.application != nil:
		c.Have, c.Application = builtIn|capability.DetectsCorruption, s.application
	case s.Declared != nil:
		c = *s.Declared
	case s.Server:
		c.Have = capability.Roles | capability.Candidates | capability.Terms | capability.Sizes | capability.KeyValue |
			capability.Native
	case s.Boot == nil:
		c.Have = builtIn
	case s.stepped:
		c.Have, c.Hints = c.Have|capability.StateMachine, steppedHints
		c.BlockingBoot, c.Unbatched = s.blockingBoot, !s.batches
		c.ElectionTicks = s.electionTicks
	}
	if s.Boot != nil { // whatever was declared, the nodes are not the built-in Raft's
		c.Have &^= capability.Internals | capability.Reference
	}
	if s.Plain {
		c.Have &^= capability.Sessions
	}
	if s.Plain && s.NoCAS {
		c.Have &^= capability.CAS
	}
	c.Variant = variant.OrNil(&s.Variant)
	if c.Variant == nil && c.Has(capability.Internals) {
		c.Variant = variant.BuiltIn()
	}
	c.Waived, c.Features = s.Unjudged, s
	c.Startup = s.Timing.Startup + c.Cluster.Warmup
	return c
}
