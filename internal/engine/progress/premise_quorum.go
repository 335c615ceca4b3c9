package progress

import (
	"slices"

	"raftsim/internal/engine/timeline"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file applies the rule of progress if the running nodes as a whole do not meet its premise, but a quorum of them
// is free of faults.

// selectQuorum applies the rule to such a quorum, and reports whether there is one. It prefers a quorum whose
// elections nothing hinders. Without any, the running nodes stay selected.
func (q *Quorum) selectQuorum() bool {
	q.SelectRunning()
	members, running := q.Nodes, q.healthy()
	intact := slices.DeleteFunc(slices.Clone(running), q.faulty)
	var hindered []raftdef.NodeID
	for _, tight := range []bool{false, true} {
		var tried []raftdef.NodeID
		for _, first := range intact {
			if slices.Contains(tried, first) {
				continue
			}
			group := q.groupOf(first, intact, tight)
			tried = append(tried, group...)
			q.narrow(group, members, running)
			switch leader := q.Watch.Leader(); {
			case q.lacksQuorum():
			case q.hindrance == "":
				return true
			case slices.Contains(q.outsiders, leader) && q.disturbs(leader): // the group has no reason to replace it
			case len(group) > len(hindered):
				hindered = group
			}
		}
	}
	if hindered == nil {
		q.SelectRunning()
		return false
	}
	q.narrow(hindered, members, running)
	return true
}

// groupOf returns a node and further candidates, all of which have healthy links to each other. If tight is set, that
// includes links which are too slow only by their settings.
func (env *Env) groupOf(first raftdef.NodeID, candidates []raftdef.NodeID, tight bool) []raftdef.NodeID {
	works := func(from, to raftdef.NodeID) bool {
		if Narrower(env.Play.World.Link(from, to), timeline.ConfiguredLink(env.Play, from, to)) {
			return false // a lasting fault limits its bandwidth
		}
		e := env.linkObstacle(from, to)
		return e == "" || tight && e == exemptTimeouts && env.asConfigured(from, to)
	}
	group := []raftdef.NodeID{first}
	for _, id := range candidates {
		apart := func(other raftdef.NodeID) bool { return !works(id, other) || !works(other, id) }
		if id != first && !slices.ContainsFunc(group, apart) {
			group = append(group, id)
		}
	}
	return group
}

// narrow applies the rule to the members in a group of the running nodes.
func (q *Quorum) narrow(group, members, running []raftdef.NodeID) {
	clear(q.in)
	for _, id := range group {
		q.in[id] = true
	}
	q.Nodes = slices.DeleteFunc(slices.Clone(members), func(id raftdef.NodeID) bool { return !q.in[id] })
	q.outsiders = slices.DeleteFunc(slices.Clone(running), func(id raftdef.NodeID) bool { return q.in[id] })
	switch {
	case slices.ContainsFunc(q.outsiders, q.disturbs):
		q.hindrance = FaultInEffect
	case q.Obstacle() == exemptTimeouts:
		q.hindrance = exemptTimeouts
	default:
		q.hindrance = ""
	}
}

// disturbs reports whether an outside node may keep a correct quorum from having a leader of its own.
func (q *Quorum) disturbs(outsider raftdef.NodeID) bool {
	w := q.Play.World
	delivers := func(from, to raftdef.NodeID) bool {
		link := w.Link(from, to)
		lost := link.Loss >= sim.Certain && (link.Some == sim.Some{} || link.Some.Loss >= sim.Certain)
		return w.Connected(from, to) && !w.Holding(from, to) && !lost
	}
	heard, hears := false, false
	for _, id := range q.healthy() {
		heard, hears = heard || delivers(outsider, id), hears || delivers(id, outsider)
	}
	return heard && (hears || !q.tolerates(outsider))
}
