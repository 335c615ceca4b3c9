package timeline

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// configureFirstBoots starts the entries that set the nodes' first options. Their own events follow the first boots.
func (t *timeline) configureFirstBoots() {
	if !t.p.subject.Has(subject.MixedOptions) {
		return
	}
	for i := range t.entries {
		if e := &t.entries[i]; e.ConfiguresFirstBoot() && t.bind(e) {
			t.configure(e)
			e.firstBoot = true
		}
	}
}

// configure records an entry's options for the next boot of its nodes.
func (t *timeline) configure(e *entry) {
	if !t.hasConfigured(e) {
		t.configured = append(t.configured, e.fault.Entry)
		e.unbooted, e.fault.Futile = slices.Clone(e.nodes), "the nodes already had these options"
	}
}

func (t *timeline) hasConfigured(e *entry) bool { return slices.Contains(t.configured, e.fault.Entry) }

// bootOptions returns the options with which a node boots now, and credits the entries that have changed them.
func (t *timeline) bootOptions(id raftdef.NodeID) *script.Cluster {
	options := t.p.odd.options(id, &t.p.Scenario.Cluster)
	for _, i := range t.configured {
		e := &t.entries[i]
		if !slices.Contains(e.nodes, id) {
			continue
		}
		changed := e.Action.(script.Configure).Apply(*options)
		if changed != *options {
			e.fault.Effects++
		}
		e.unbooted = slices.DeleteFunc(e.unbooted, func(other raftdef.NodeID) bool { return other == id })
		options = &changed
	}
	return options
}

// notRebooted is the reason given for options that some of their nodes never applied.
func notRebooted(ids []raftdef.NodeID) string {
	return "options apply at a boot, and " + failure.List(ids) + " did not restart afterwards"
}
