package timeline

import (
	"cmp"
	"slices"

	"raftsim/internal/generate/effect"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

// Beyond describes an action so far that the subject does not support, or returns "". Expectations that fail after such
// an action are reported as skipped.
func (p *Play) Beyond() string {
	if p.SelectsUnnamedMessages() {
		return UnnamedMessages
	}
	return p.timeline.beyond
}

// UnnamedMessages is the reason why a fault cannot select messages by their RPC.
const UnnamedMessages = "its messages do not identify their RPC"

// SelectsUnnamedMessages reports whether a fault has selected messages by RPCs that the subject does not name.
func (p *Play) SelectsUnnamedMessages() bool {
	// A program with this feature uses the names of the RPCs as its message types.
	declared := !p.caps.Has(capability.Sessions) && p.caps.Features.Has(subject.NamedRPCs)
	if declared || p.caps.Has(capability.Internals) || p.World.Counters().Messages == 0 {
		return false // a run without messages does not show that they lack names
	}
	return !p.Watch.Meaningful() && p.names()
}

// names says whether the scenario has picked out messages by their RPC.
func (p *Play) names() bool {
	if p.Scenario.Network.Some.Messages != "" || slices.ContainsFunc(p.linkRules(), namesMessages) {
		return true
	}
	for i := range p.timeline.entries {
		e := &p.timeline.entries[i]
		if (e.phase == active || e.phase == done) && faultmodel.Feature(e.Action) == subject.NamedRPCs {
			return true
		}
	}
	return false
}

// ask notes whether the nodes that are up can do what an action asks for.
func (t *timeline) ask(e *entry) {
	_, snapshot := e.Action.(script.Snapshot)
	byAction := snapshot && t.p.caps.Has(capability.Operated) // the server file's action stands in for the process
	for _, n := range t.p.Watch.Nodes() {
		if p := t.p.World.Process(n.ID); p != nil && e.beyond == "" && !byAction {
			e.beyond = cmp.Or(cannotPace(p, e.Action), subject.Cannot(p, e.Action.Verb()),
				t.p.cannotJoinDirectly(p, e.Action))
			e.lacksMethod = t.p.subject.Ticks() && subject.Cannot(p, e.Action.Verb()) != ""
		}
	}
	// A fault that selects messages by name is still injected, because the subject's own message names may match.
	if feature := faultmodel.Feature(e.Action); feature != subject.NamedRPCs {
		e.beyond = cmp.Or(e.beyond, t.p.caps.Feature(feature).Reason)
	}
	e.beyond = cmp.Or(e.beyond, t.p.caps.Action(e.Action).Reason)
	if a, ok := e.Action.(script.Configure); ok {
		// The nodes still get the other options of the entry.
		e.ignored = effect.Configure(t.p.subject, a).Reason
		t.beyond = cmp.Or(t.beyond, e.ignored)
	}
	if _, ok := e.Action.(script.Burst); ok {
		e.beyond = t.p.caps.Need(capability.Writes).Reason
	}
	t.beyond = cmp.Or(t.beyond, e.beyond)
}

// LacksMethod reports whether a timeline entry needed a method that the subject's core does not have.
func (p *Play) LacksMethod(entry int) bool { return p.timeline.entries[entry].lacksMethod }

// Injected returns the kinds of fault that the timeline has injected so far, possibly with duplicates.
func (p *Play) Injected() []subject.Fault {
	var faults []subject.Fault
	for i := range p.timeline.entries {
		e := &p.timeline.entries[i]
		if _, restarts := e.Action.(script.Restart); restarts && p.Scenario.Cluster.Late > 0 {
			continue // it is a first start, or follows a crash that counts by itself
		}
		for _, f := range faultmodel.Faults(e.Action) {
			// A rollback happens at the end of its window.
			if e.fault.Effects > 0 && (f != subject.FaultRollback || e.phase == done) {
				faults = append(faults, f)
			}
		}
	}
	return faults
}

// KeepsLog reports whether a running node lacks snapshot support and so never compacts its log.
func (p *Play) KeepsLog() bool {
	for _, n := range p.Watch.Nodes() {
		if q := p.World.Process(n.ID); q != nil && subject.Cannot(q, "snapshot") != "" {
			return true
		}
	}
	return false
}
