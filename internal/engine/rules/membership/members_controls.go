package membership

import (
	"slices"

	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file builds the wrong answers for the checks that the rules of membership make themselves. Each is derived from
// the run's own evidence, so it is missing where a node with the bug could not have given it.

// noticesRequest reports whether a check matches the latest message of a node, turned into a request of its term then.
func noticesRequest(t *trace.Trace, id raftdef.NodeID, kind wire.Kind, check func(*trace.Event) bool) bool {
	sent := t.Last(t.Mark(), func(e *trace.Event) bool { return !e.Delivered && e.From == id })
	return sent != nil && check(sent.Altered(func(m *wire.Message) { m.Kind, m.Term = kind, t.Node(id).Term }))
}

// withRefusals returns a copy of an election in which some voters refuse their votes, and no node leads.
func withRefusals(events []*trace.Event, voters ...raftdef.NodeID) (wrong []*trace.Event) {
	for _, e := range events {
		switch {
		case e.Grants() && slices.Contains(voters, e.From):
			wrong = append(wrong, e.Altered(func(m *wire.Message) { m.OK = false }))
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
