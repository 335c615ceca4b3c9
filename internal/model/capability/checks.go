package capability

import (
	"slices"

	"raftsim/internal/model/script"
)

// stateNeeds lists what the invariants need from node state. Any other invariant needs the logs.
var stateNeeds = map[string]Capability{
	"election-safety":  Roles | Terms,
	"monotonic":        Roles | Terms | Indexes,
	"durable-promises": Roles | Logs | Durability,
	"durable-state":    Roles | Logs | Durability,
	"incarnations":     Roles | Logs | Durability,
	"refinement":       Roles | Logs | Durability | RPCs,
}

// runNeeds lists the alternatives for the checks of a whole run. Those without an alternative apply to every subject.
var runNeeds = map[string][]Capability{
	script.Linearizability: {Writes | Reads},
	script.ReplicasAgree:   {Store, Digests},
	script.LeaderPresent:   {Roles, WireElections, Writes},
	script.Progress:        {Roles, WireElections, Writes},
	script.TimingHolds:     {Roles, WireElections, Writes},
	script.Promises:        {Indexes},
	script.Contradiction:   {Indexes},
	script.MembersAgree:    nil,
	script.CountsHold:      nil,
	script.NoPanic:         nil,
	script.Assertion:       {Sandboxed},
	script.Workload:        {Sandboxed},
}

// Check returns the gap of one of [script.Properties]. An invariant applies if node state, the wire or the host
// verifies it.
func (s Set) Check(name string) Gap {
	if s.Waives(name) {
		return s.waiver()
	}
	if name == script.API {
		return s.api()
	}
	if alternatives, ok := runNeeds[name]; ok {
		return s.Need(alternatives...)
	}
	if s.ByState(name) || s.ByWire(name) || slices.Contains(s.Monitored, name) {
		return Gap{}
	}
	wire, possible := s.WireChecks[name]
	if !possible {
		return s.Need(stateNeed(name))
	}
	if !wire.Open() || !s.HasAny(Wire) {
		return s.Need(stateNeed(name), Wire)
	}
	return wire
}

// ByState reports whether node state verifies an invariant.
func (s Set) ByState(invariant string) bool {
	return s.Has(stateNeed(invariant)) && !s.Waives(invariant)
}

// ByWire reports whether messages alone verify an invariant.
func (s Set) ByWire(invariant string) bool {
	gap, possible := s.WireChecks[invariant]
	return possible && !gap.Open() && s.HasAny(Wire) && !s.Waives(invariant)
}

func stateNeed(invariant string) Capability {
	if need, ok := stateNeeds[invariant]; ok {
		return need
	}
	return Roles | Logs
}
