package timeline

import (
	"slices"

	"raftsim/internal/model/operator"
	"raftsim/raft/raftdef"
)

// move brings a node back at a new address. The leader is asked until it accepts the address, even after the scenario's
// duration, because a request that has failed may still have taken effect.
type move struct {
	t  *timeline
	e  *entry
	id raftdef.NodeID
	// asked is the boot whose command is running, or nil. accepted is set once a command has succeeded.
	asked    operator.Mover
	accepted bool
}

func (t *timeline) move(e *entry) {
	t.note(e, "move %v", e.nodes)
	e.fault.Futile = "no leader accepted the new address"
	for _, id := range e.nodes {
		m := &move{t: t, e: e, id: id}
		t.p.membership.moves = append(t.p.membership.moves, m)
		m.poll()
	}
}

// unmoved returns the nodes that are still waiting for an entry to move them.
func (p *Play) unmoved(e *entry) (ids []raftdef.NodeID) {
	for _, m := range p.membership.moves {
		if m.e == e && !m.accepted {
			ids = append(ids, m.id)
		}
	}
	return ids
}

// poll takes the next step. Moves take turns, so that only one voter is unreachable at a time.
func (m *move) poll() {
	p := m.t.p
	if p.membership.moves[0] == m && m.step() {
		p.membership.moves = slices.Delete(p.membership.moves, 0, 1)
		return
	}
	p.World.At(p.World.Now()+p.Scenario.Cluster.ElectionTimeout.Min/2, m.poll)
}

// step reports whether the move has ended.
func (m *move) step() bool {
	p := m.t.p
	leader, led := p.World.Process(p.Watch.Leader()).(operator.Mover)
	members := p.Watch.Members.Configuration
	switch gap := p.caps.Moves().InPlace; {
	case m.accepted:
		return true
	case !led || leader == m.asked || p.InDoubt(m.id):
	case !members.Member(m.id) && !p.membership.joining():
		m.relocate(leader) // its next join has the address
	case len(p.membership.wanted) > 0:
	case gap.Open():
		m.e.ignored = m.id.String() + " was a member, and " + gap.Reason
		return true
	case len(members.Voters) < 3 && members.Voter(m.id):
		m.e.ignored = "the other voters are no majority"
		return true
	default:
		m.ask(leader)
	}
	return false
}

func (m *move) ask(leader operator.Mover) {
	w := m.t.p.World
	m.asked = leader
	leader.AnnounceMove(m.id, func(err error) {
		if err == nil {
			w.At(w.Now(), func() { m.relocate(leader) })
		} else if m.asked == leader {
			m.asked = nil
		}
	})
}

// relocate changes the address, and restarts the node if it is up.
func (m *move) relocate(via operator.Mover) {
	if m.accepted {
		return // an earlier leader has answered too
	}
	m.accepted = true
	m.e.fault.Effects++
	via.Relocate(m.id)
	if m.t.p.Kill(m.id) {
		m.t.p.World.Revive(m.id)
	}
	m.t.p.acted()
}

// Kill ends the programs of a server, so that its peers see their connections close, and takes the node down without
// the loss of a write. It reports whether the node was up.
func (p *Play) Kill(id raftdef.NodeID) bool {
	if server := p.server(id); server != nil {
		server.Kill(0)
	}
	return p.World.ShutDown(id)
}
