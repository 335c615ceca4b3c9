package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
)

// lagLength is long enough for an election and a few thousand entries.
const lagLength = 700 * time.Millisecond

// chooseActivities selects a random part of the workload that the subject brings for its own API. Leaving activities
// out keeps one frequent bug from ending every run.
func (f *fitter) chooseActivities() {
	offered := f.under.Capabilities().Activities
	if len(offered) == 0 {
		return
	}
	var names []string
	for _, a := range offered {
		if d := f.roll("activity " + a.Name); d.chance(a.Percent) && (!a.NeedsLag || f.addLag(d)) {
			names = append(names, a.Name)
		}
	}
	if f.s.Clients.Keys == 0 {
		f.s.Clients = script.Clients{Keys: 1, Mix: script.Mix{Put: percent(100)}, Timeout: time.Second}
	}
	f.s.Clients.SetActivities(names)
}

// addLag takes one node away for long enough to need a snapshot. It reports whether a selected fault can do that.
func (f *fitter) addLag(d dice) bool {
	node := one(d, script.Selector{Kind: script.SelFollower}, script.Selector{Kind: script.SelFollower},
		script.Selector{Kind: script.SelLeader})
	isolate := script.Partition{Groups: []script.Selector{node, {Kind: script.SelRest}}}
	actions := []script.Action{isolate, isolate, script.Pause{Nodes: node}, script.Crash{Nodes: node}}
	actions = slices.DeleteFunc(actions, func(a script.Action) bool { return !f.supports(a) })
	if len(actions) == 0 {
		return false
	}
	if f.s.Cluster.SnapshotEvery == 0 {
		f.s.Cluster.SnapshotEvery = one(d, 100, 20)
	}
	// Snapshots reach a node that is cut off only if the rest elect a leader, and the node then needs time to catch up.
	election := f.s.Cluster.ElectionTimeout.Max
	window := script.Trigger{Kind: script.During, From: d.time(0, f.s.Duration/2)}
	window.To = window.From + election + lagLength
	f.add(window, one(d, actions...))
	f.s.Duration = max(f.s.Duration, window.To+election+outagePhase)
	return true
}
