package server

import (
	"cmp"
	"fmt"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/raft/raftdef"
)

var _ operator.Mover = (*node)(nil)

// moves returns the ways in which a node can get a new address.
func (s *server) moves() capability.Moves {
	gap := s.file.AddressGap()
	m := capability.Moves{InPlace: gap, ByRejoining: gap, ByItself: s.file.Members.MovesItself}
	if !s.file.Members.CanMove() && !s.found.AddMoves {
		m.InPlace = cmp.Or(gap, capability.Gap{Reason: "the server file has no members.move", Remedy: serverfile.MoveRemedy})
	}
	if !serverfile.StepsUse(s.file.Members.Add, "member_ip") {
		m.ByRejoining = cmp.Or(gap, capability.Gap{Reason: "members.add takes no address", Remedy: "use {member_ip} in it"})
	}
	return m
}

// placement returns a node's main host at its current address.
func (c *cluster) placement(layout *serverfile.Layout, id raftdef.NodeID) *serverfile.Placement {
	if c.member(id).moved {
		return layout.Main(id).Moved()
	}
	return layout.Main(id)
}

// peer returns another node's main host for {peers}. A founder keeps the list with which the cluster began, so that
// only its own data can give it a new address.
func (h *host) peer(id raftdef.NodeID) *serverfile.Placement {
	if h.node != nil && (id == h.node.id || h.node.joins()) {
		return h.cluster.placement(h.file.Layout, id)
	}
	return h.file.Layout.Main(id)
}

// AnnounceMove implements [operator.Mover].
func (n *node) AnnounceMove(id raftdef.NodeID, done func(error)) {
	steps := n.file.Members.Move
	if !n.file.Members.CanMove() {
		steps = n.file.Members.Add
	}
	m, p := n.cluster.member(id), n.cluster.placement(n.file.Layout, id)
	if m.captured == nil {
		m.captured = serverfile.Vars{}
	}
	m.captured["member_old_ip"] = p.Addr.String()
	moving := &member{id: id, captured: m.captured, announced: p.SecondAddr}
	n.machine.Kernel.After(0, func() {
		n.runSteps(steps, moving, func(err error) {
			n.main.logOutcome("move", m, err)
			done(err)
		})
	})
}

// Relocate implements [operator.Mover].
func (n *node) Relocate(id raftdef.NodeID) {
	m, p := n.cluster.member(id), n.cluster.placement(n.file.Layout, id)
	m.moved = !m.moved
	n.machine.Log(fmt.Sprintf("raftsim: %v moves from %v to %v", id, p.Addr, p.SecondAddr))
}
