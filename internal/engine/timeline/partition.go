package timeline

import (
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// bindPartition resolves the groups of a partition. The unselected nodes form one more group.
func (t *timeline) bindPartition(e *entry, groups []script.Selector) bool {
	b := t.p.bind(e.site(), anyNode)
	e.groups = e.groups[:0]
	shared := map[string][]raftdef.NodeID{}
	for _, selector := range groups {
		parts := selector.List
		if selector.Kind != script.SelList {
			parts = []script.Selector{selector}
		}
		var group []raftdef.NodeID
		for _, part := range parts {
			nodes, ok := shared[part.String()]
			if !ok {
				nodes, ok = b.group(&part)
			}
			if !ok {
				return false
			}
			if part.Kind == script.SelNode { // a role may have selected it already
				shared[part.String()] = []raftdef.NodeID{part.Node}
			} else if part.Shareable() {
				shared[part.String()] = nodes
			}
			group = append(group, nodes...)
		}
		if len(group) > 0 {
			slices.Sort(group)
			e.groups = append(e.groups, slices.Compact(group))
		}
	}
	if rest := b.free(); len(rest) > 0 {
		e.groups = append(e.groups, rest)
	}
	return true
}

// partition separates every two nodes that share no group.
func (t *timeline) partition(e *entry) {
	w, nodes := t.p.World, t.p.Watch.Nodes()
	switch {
	case len(slices.Concat(e.groups...)) > len(nodes): // the groups overlap
		for _, from := range nodes {
			reached := reachedFrom(from.ID, e.groups)
			for _, to := range nodes {
				if !slices.Contains(reached, to.ID) {
					e.cuts = append(e.cuts, w.Cut(from.ID, to.ID))
				}
			}
		}
	case len(e.groups) > 1:
		e.cuts = append(e.cuts, w.Partition(e.groups))
	}
	if len(e.cuts) > 0 {
		e.fault.Futile = noneDropped
	}
	e.leftQuorum = slices.ContainsFunc(nodes, func(n *observe.Node) bool {
		reached := reachedFrom(n.ID, e.groups)
		return t.p.Watch.Members.Quorum(func(v raftdef.Member) bool { return slices.Contains(reached, v.ID) })
	})
}

// reachedFrom returns the nodes that share a group with a node.
func reachedFrom(id raftdef.NodeID, groups [][]raftdef.NodeID) (reached []raftdef.NodeID) {
	for _, group := range groups {
		if slices.Contains(group, id) {
			reached = append(reached, group...)
		}
	}
	return reached
}
