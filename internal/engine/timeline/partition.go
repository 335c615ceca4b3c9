package timeline

import (
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// bindPartition resolves the groups of a partition. The unselected nodes form one more group.
func (t *timeline) bindPartition(e *entry) bool {
	a := e.Action.(script.Partition)
	b := t.p.bind(e.site(), anyNode)
	e.groups, e.clients = e.groups[:0], nil
	shared := map[string][]raftdef.NodeID{}
	restGroup := -1
	for i, selector := range a.Groups {
		var group []raftdef.NodeID
		for _, part := range script.Parts(selector) {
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
			if part.Kind == script.SelRest && len(nodes) > 0 {
				restGroup = len(e.groups)
			}
			group = append(group, nodes...)
		}
		if onlyClients := len(script.Parts(selector)) == 0; len(group) > 0 || onlyClients {
			slices.Sort(group)
			e.groups = append(e.groups, slices.Compact(group))
			if i < len(a.Clients) {
				e.clients = append(e.clients, a.Clients[i])
			}
		}
	}
	if rest := b.free(); len(rest) > 0 {
		restGroup = len(e.groups)
		e.groups = append(e.groups, rest)
		if e.clients != nil {
			e.clients = append(e.clients, nil)
		}
	}
	t.addRegionsToGroups(e, restGroup)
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
		if len(e.cuts) == 0 && e.clients != nil { // a partition without groups separates only the clients
			e.cuts = append(e.cuts, w.Partition(nil))
		}
	case len(e.groups) > 1:
		e.cuts = append(e.cuts, w.Partition(e.groups))
	}
	if len(e.cuts) > 0 {
		e.fault.Futile = noneDropped
		if e.clients != nil {
			w.ConfineClients(e.cuts[0], e.reachedByClients())
		}
	}
	e.leftQuorum = slices.ContainsFunc(nodes, func(n *observe.Node) bool {
		reached := reachedFrom(n.ID, e.groups)
		return t.p.Watch.Members.Quorum(func(v raftdef.Member) bool { return slices.Contains(reached, v.ID) })
	})
}

// reachedByClients returns the nodes that share a group with each client, by its number. The scenario's clients are the
// simulation's first hosts, so their numbers are their IDs.
func (e *entry) reachedByClients() (reached [][]raftdef.NodeID) {
	for i, clients := range e.clients {
		for _, number := range clients {
			for len(reached) <= number {
				reached = append(reached, nil)
			}
			if reached[number] == nil { // which would stand for no limit, also if the group has no nodes
				reached[number] = []raftdef.NodeID{}
			}
			reached[number] = append(reached[number], e.groups[i]...)
		}
	}
	return reached
}

// sides names the nodes and the clients of each group.
func (e *entry) sides() [][]string {
	sides := make([][]string, len(e.groups))
	for i, group := range e.groups {
		for _, id := range group {
			sides[i] = append(sides[i], id.String())
		}
	}
	for i, clients := range e.clients {
		for _, number := range clients {
			sides[i] = append(sides[i], script.ClientName(number))
		}
	}
	return sides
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
