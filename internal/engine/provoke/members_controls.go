package provoke

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file builds the wrong answers for the checks that the rules of membership make themselves. Each is derived from
// the run's own evidence, so it is missing where a node with the bug could not have given it.

// noticesRequest reports whether a check matches the latest message of a node, turned into a request of its term then.
func noticesRequest(t *trace, id raft.NodeID, kind wire.Kind, check func(*event) bool) bool {
	sent := t.last(t.mark(), func(e *event) bool { return !e.delivered && e.From == id })
	return sent != nil && check(sent.altered(func(m *wire.Message) { m.Kind, m.Term = kind, t.Node(id).term }))
}

// withRefusals returns a copy of an election in which some voters refuse their votes, and no node leads.
func withRefusals(events []*event, voters ...raft.NodeID) (wrong []*event) {
	for _, e := range events {
		switch {
		case e.grants() && slices.Contains(voters, e.From):
			wrong = append(wrong, e.altered(func(m *wire.Message) { m.OK = false }))
		case !e.Kind.FromLeader():
			wrong = append(wrong, e)
		}
	}
	return wrong
}

// withChange returns a copy of the entries after an index, with a configuration inserted before them.
func withChange(entries []wire.Entry, after int64) []wire.Entry {
	wrong := []wire.Entry{{Index: after + 1, Configuration: true}}
	for _, e := range entries {
		e.Index++
		wrong = append(wrong, e)
	}
	return wrong
}
