package timeline

import (
	"slices"

	"raftsim/raft"
	"raftsim/raft/replica"
)

// introducible is a process that must be told the identity of a node before it can add that node.
type introducible interface {
	Introduce(name raft.NodeID, incarnation raft.Incarnation)
}

// noteMembers records the incarnations that are members now, if the subject must not see their IDs reused.
func (m *membership) noteMembers() {
	if !m.p.subject.RenewsIDs() {
		return
	}
	c := m.members().Configuration
	for _, member := range slices.Concat(c.Voters, c.Outgoing, c.Learners) {
		if !slices.Contains(m.admitted, member) {
			m.admitted = append(m.admitted, member)
		}
	}
}

// identify does an operator's work before a join. It wipes a node whose ID has been retired, and tells the leader the
// identity of every other joining node.
func (m *membership) identify(leader raft.NodeID, change *replica.Change) {
	target, ok := m.p.World.Process(leader).(introducible)
	if !ok {
		return
	}
	for _, id := range slices.Concat(change.Join, change.Learn) {
		n := m.p.Watch.Node(id)
		switch {
		case n.View == nil:
			target.Introduce(id, 0)
		case m.retired(raft.Member{ID: id, Incarnation: n.View.Incarnation()}):
			target.Introduce(id, 0)
			m.p.Watch.Note("%v was removed, so it is wiped and joins under a new ID", id)
			m.p.timeline.wipe(id)
			m.p.World.Restart(id)
		default:
			target.Introduce(id, n.View.Incarnation())
		}
	}
}

// retired reports whether an incarnation was a member and its removal is committed.
func (m *membership) retired(member raft.Member) bool {
	return m.members().Find(member.ID) == nil && slices.ContainsFunc(m.admitted, func(old raft.Member) bool {
		return old.ID == member.ID && old.Incarnation == member.Incarnation
	})
}
