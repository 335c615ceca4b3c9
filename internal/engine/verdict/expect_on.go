package verdict

import (
	"cmp"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file checks `leader: stepped-down` and the counts for the nodes under `on`.

// chosen returns the nodes under `on`, or nil without one. If an await has yet to name its node, it records the gap,
// and reports false.
func (x *expectations) chosen(property string, on *script.Selector) ([]raftdef.NodeID, bool) {
	if on == nil {
		return nil, true
	}
	nodes, complete := timeline.Select(x.r.play, *on)
	if !complete {
		x.r.lacksEvidence(property, "the await in on: "+on.String()+" had not completed")
	}
	return nodes, complete
}

// requireChosen leaves a property unchecked unless each node under `on` runs at some time in a period. A node that is
// down or paused meets every upper bound, so one that stops within the period gets a gap.
func (x *expectations) requireChosen(property string, on *script.Selector, p script.Period) {
	r := x.r
	ran, stopped := make([]bool, len(r.watch.Nodes())+1), make([]bool, len(r.watch.Nodes())+1)
	x.byOrDuring(p.By, p.From, p.To, func() {
		for _, n := range r.watch.Nodes() {
			runs := n.Up && !r.play.World.Paused(n.ID)
			ran[n.ID], stopped[n.ID] = ran[n.ID] || runs, stopped[n.ID] || ran[n.ID] && !runs
		}
	})
	x.by(cmp.Or(script.Deadline{At: p.To}, p.By), func() {
		nodes, _ := x.chosen(property, on)
		for _, id := range nodes {
			if !ran[id] {
				r.lacksEvidence(property, id.String()+" was not running"+describeTime(p.By, p.From, p.To))
			} else if stopped[id] {
				x.leaveOut(property, id, "it was down or paused for some of the time")
			}
		}
	})
}

// showsEveryTerm reports whether a follower's term is known, from its state or its messages. A server's log lines take
// precedence over its messages, and may show only the terms that it leads.
func showsEveryTerm(c capability.Set) bool {
	return c.Has(capability.Indexes) || !c.Has(capability.Roles)
}

// baseline has the value of a metric at the start of a window, by node. [raftdef.None] stands for the cluster.
type baseline map[raftdef.NodeID]uint64

// takeBaseline covers all nodes if byNode is set, because an await may name its node later.
func takeBaseline(w *observe.Watch, m script.Metric, byNode bool) baseline {
	b := baseline{raftdef.None: w.Metric(m)}
	if byNode {
		for _, n := range w.Nodes() {
			b[n.ID] = observe.MetricOf(n, m)
		}
	}
	return b
}

// count returns the growth of a metric at some nodes, or for nil in the cluster.
func (b baseline) count(w *observe.Watch, m script.Metric, nodes []raftdef.NodeID) (count uint64) {
	if m == script.LogEntries { // which is a height, and not counted
		return w.Metric(m)
	}
	if nodes == nil {
		return w.Metric(m) - b[raftdef.None]
	}
	for _, id := range nodes {
		if own := observe.MetricOf(w.Node(id), m) - b[id]; m == script.Terms {
			count = max(count, own) // the nodes go through the same terms
		} else {
			count += own
		}
	}
	return count
}
