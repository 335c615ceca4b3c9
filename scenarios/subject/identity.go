package subject

import (
	"cmp"
	"slices"

	"raftsim/raft/raftdef"
)

// A core's ID of a node has the number of its name in the low bits, and which node of that name it is above them.
const nameBits = 8

func idOf(name raftdef.NodeID, i raftdef.Incarnation) uint64 {
	return uint64(name) | uint64(i-raftdef.FirstIncarnation)<<nameBits
}

func nameOf(id uint64) raftdef.NodeID { return raftdef.NodeID(id & (1<<nameBits - 1)) }

func incarnationOf(id uint64) raftdef.Incarnation {
	return raftdef.Incarnation(id>>nameBits) + raftdef.FirstIncarnation
}

func idName(id uint64) string { return nameOf(id).String() }

// configuration is who takes part, in the words of the testbed.
func (m *Members) configuration() *raftdef.Configuration {
	return &raftdef.Configuration{Voters: memberList(m.Voters), Outgoing: memberList(m.Outgoing), Learners: memberList(slices.Concat(m.Learners, m.Demoted))}
}

func memberList(ids []uint64) []raftdef.Member {
	list := make([]raftdef.Member, len(ids))
	for k, id := range ids {
		list[k] = raftdef.Member{ID: nameOf(id), Incarnation: incarnationOf(id)}
	}
	slices.SortFunc(list, func(a, b raftdef.Member) int {
		return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Incarnation, b.Incarnation))
	})
	return slices.Compact(list)
}

// standing is what a node is.
func (m *Members) standing(id uint64) Standing {
	switch {
	case slices.Contains(m.Voters, id):
		return Voter
	case slices.Contains(m.Learners, id) || slices.Contains(m.Outgoing, id):
		return Learner
	}
	return Stranger
}

// named is the member of a name, 0 for none. While one is to take the place of another of its name it is the earlier.
func (m *Members) named(name raftdef.NodeID) uint64 {
	for _, list := range [...][]uint64{m.Voters, m.Outgoing, m.Learners} {
		for _, id := range list {
			if nameOf(id) == name {
				return id
			}
		}
	}
	return 0
}

// votes reports whether a node is a voter in either half of the configuration.
func (m *Members) votes(id uint64) bool {
	return slices.Contains(m.Voters, id) || slices.Contains(m.Outgoing, id)
}
