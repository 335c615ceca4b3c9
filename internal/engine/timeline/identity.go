package timeline

import (
	"slices"

	"raftsim/internal/fault"
	"raftsim/internal/model/inspect"
	"raftsim/internal/model/script"
	"raftsim/internal/util/lists"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// introducible is a process that must be told the identity of a node before it can add that node.
type introducible interface {
	Introduce(name raftdef.NodeID, incarnation raftdef.Incarnation)
}

// noteMembers records the incarnations that are members now, if the subject must not see their IDs reused.
func (m *membership) noteMembers() {
	if !m.p.subject.RenewsIDs() {
		return
	}
	c := m.members().Configuration
	m.admitted = lists.AppendNew(m.admitted, slices.Concat(c.Voters, c.Outgoing, c.Learners)...)
}

// identify does an operator's work before a join. It wipes a node whose ID has been retired, and tells the leader the
// identity of every other joining node.
func (m *membership) identify(leader raftdef.NodeID, change *nodeenv.Change) {
	target, ok := m.p.World.Process(leader).(introducible)
	if !ok {
		return
	}
	for _, id := range slices.Concat(change.Join, change.Learn) {
		incarnation := m.assigned(id)
		if n := m.p.Watch.Node(id); n.View != nil {
			incarnation = n.View.Incarnation()
		}
		switch {
		case incarnation == 0:
			target.Introduce(id, 0)
		case m.retired(raftdef.Member{ID: id, Incarnation: incarnation}):
			target.Introduce(id, 0)
			m.p.Watch.Note("%v was removed, so it is wiped and joins under a new ID", id)
			m.p.replaceMachine(id)
		default:
			target.Introduce(id, incarnation)
		}
	}
}

// replaceMachine wipes a node and boots it, unless a fault keeps it down. That is a part of its join, and no fault.
func (p *Play) replaceMachine(id raftdef.NodeID) {
	faults := p.World.Faults()
	wipe := faults.Open(&fault.Fault{Origin: fault.Baseline})
	faults.Apply(wipe, func() { p.timeline.wipe(id) })
	faults.Release(wipe, id)
	p.World.Revive(id)
}

// retired reports whether an incarnation was a member and its removal is committed.
func (m *membership) retired(member raftdef.Member) bool {
	return m.members().Find(member.ID) == nil && slices.ContainsFunc(m.admitted, func(old raftdef.Member) bool {
		return old.ID == member.ID && old.Incarnation == member.Incarnation
	})
}

// assigned returns the incarnation of a node that may be added without ever contacting the leader. As an operator
// would, the timeline chooses it in advance. It is 0 for any other node, which picks its own.
func (m *membership) assigned(id raftdef.NodeID) raftdef.Incarnation {
	names := func(s script.Selector) bool { return s.Node == id || s.Kind == script.SelAwaited } // it may be any node
	for i := range m.p.Scenario.Timeline {
		j, ok := m.p.Scenario.Timeline[i].Action.(script.Join)
		if !ok || !j.Direct && !j.Down || !names(j.Nodes) && !slices.ContainsFunc(j.Nodes.List, names) {
			continue
		}
		incarnation := raftdef.FirstIncarnation + raftdef.Incarnation(m.wipes[id])
		if int(id) > m.p.Scenario.Cluster.Nodes {
			incarnation++ // the first one denotes an initial member
		}
		return incarnation
	}
	return 0
}

// nameDirectVoters puts the current incarnations into a join that does not wait for its nodes to catch up.
func (m *membership) nameDirectVoters(w *wanted) {
	if j, _ := w.entry.Action.(script.Join); j.Direct {
		w.change.Direct = nil
		for _, id := range w.change.Join {
			w.change.Direct = append(w.change.Direct, raftdef.Member{ID: id, Incarnation: m.assigned(id)})
		}
	}
}

// cannotJoinDirectly returns the reason why a process would ignore `catch_up: false`, or "".
func (p *Play) cannotJoinDirectly(process nodeenv.Process, a script.Action) string {
	if j, _ := a.(script.Join); !j.Direct || !p.subject.Has(subject.Learners) {
		return ""
	}
	if _, ok := process.(introducible); ok || inspect.CoreOf(process) != nil {
		return ""
	}
	return "it adds every voter as a learner first, so it cannot apply catch_up: false"
}
