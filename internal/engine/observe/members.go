package observe

import (
	"slices"

	"raftsim/internal/util/quorums"
	"raftsim/raft/raftdef"
)

// Members is the committed cluster membership.
type Members struct {
	// Configuration is the latest committed configuration, and Index the index of its entry.
	Configuration *raftdef.Configuration
	Index         raftdef.Index

	sizes *quorums.Table
}

// configured records a configuration that a node has committed.
func (w *Watch) configured(n *Node, config *raftdef.Configuration, index raftdef.Index) {
	if index <= w.Members.Index || !config.Known() {
		return
	}
	was := w.Members.Configuration
	w.Members, w.membersFrom = Members{config, index, w.Members.sizes}, n.ID
	w.noteQuorums()
	w.promises.checkMembers(was, config)
	w.states.membersChanged(was)
	if w.MembersChanged != nil {
		w.MembersChanged()
	}
	w.UpdateRoles()
}

// Quorum reports whether the nodes for which have returns true can elect and commit, in both voter sets if the
// configuration is joint. That takes a majority, unless a variant declares other sizes.
func (m *Members) Quorum(have func(raftdef.Member) bool) bool {
	return Reaches(m.Configuration, m.sizes.Progress, have)
}

// QuorumOf reports whether the nodes for which have returns true are a majority of a configuration.
func QuorumOf(c *raftdef.Configuration, have func(raftdef.Member) bool) bool {
	var majorities *quorums.Table
	return Reaches(c, majorities.Progress, have)
}

// Reaches is like [QuorumOf], for any quorum size.
func Reaches(c *raftdef.Configuration, size func(voters int) int, have func(raftdef.Member) bool) bool {
	for _, voters := range [...][]raftdef.Member{c.Voters, c.Outgoing} {
		yes := 0
		for _, v := range voters {
			if have(v) {
				yes++
			}
		}
		if len(voters) > 0 && yes < size(len(voters)) {
			return false
		}
	}
	return true
}

// Majority returns the size of a majority of the voters.
func (m *Members) Majority() int { return len(m.Configuration.Voters)/2 + 1 }

// Voter reports whether the ID belongs to a voter.
func (m *Members) Voter(id raftdef.NodeID) bool { return m.Configuration.Voter(id) }

// Voters returns those of the nodes that are voters.
func (m *Members) Voters(ids []raftdef.NodeID) []raftdef.NodeID {
	var list []raftdef.NodeID
	for _, id := range ids {
		if m.Voter(id) {
			list = append(list, id)
		}
	}
	return list
}

// Find returns the voter or learner with an ID, or nil if there is none.
func (m *Members) Find(id raftdef.NodeID) *raftdef.Member {
	if v := MemberOf(m.Configuration.Voters, id); v != nil {
		return v
	}
	if v := MemberOf(m.Configuration.Outgoing, id); v != nil {
		return v
	}
	return MemberOf(m.Configuration.Learners, id)
}

// MemberOf returns the member with an ID, or nil if the list has none.
func MemberOf(list []raftdef.Member, id raftdef.NodeID) *raftdef.Member {
	for k := range list {
		if list[k].ID == id {
			return &list[k]
		}
	}
	return nil
}

// Runs reports whether a member is up, is not paused and has the member's incarnation.
func (w *Watch) Runs(v raftdef.Member) bool {
	n := &w.nodes[v.ID]
	return n.Up && !w.world.Paused(v.ID) && n.Is(v)
}

// member says whether a node is a member: by what is committed, or by a change that it goes by already.
func (w *Watch) member(n *Node) bool {
	if v := w.Members.Find(n.ID); v != nil {
		return n.Is(*v)
	}
	g := n.Configuration()
	_, unconfirmed := n.View.(administered) // its configuration includes the pending changes
	return g != nil && (unconfirmed || n.Seen.ConfigurationIndex > w.Members.Index) && g.Member(n.ID)
}

// Strangers returns the members that were wiped and restarted, but have not rejoined.
func (w *Watch) Strangers() []raftdef.NodeID {
	var list []raftdef.NodeID
	for _, v := range w.Members.Configuration.Voters {
		if n := &w.nodes[v.ID]; n.Up && !n.Is(v) {
			list = append(list, v.ID)
		}
	}
	return list
}

// Running returns the members that run, learners included, in order.
// It is small enough to be inlined, so the list of a usual cluster stays on the caller's stack.
func (w *Watch) Running() []*Node { return w.appendRunning(make([]*Node, 0, 8)) }

func (w *Watch) appendRunning(list []*Node) []*Node {
	for _, n := range w.all {
		if v := w.Members.Find(n.ID); v != nil && w.Runs(*v) {
			list = append(list, n)
		}
	}
	return list
}

// Quorate reports whether some running voter is connected to a running majority.
func (w *Watch) Quorate() bool {
	return slices.ContainsFunc(w.Members.Configuration.Voters, func(v raftdef.Member) bool {
		return w.Runs(v) && w.Members.Quorum(func(o raftdef.Member) bool {
			return w.Runs(o) && (v.ID == o.ID || w.world.Connected(v.ID, o.ID) && w.world.Connected(o.ID, v.ID))
		})
	})
}
