package invariants

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

type facts = failure.Fields

// violation returns a violation of a kind. The nodes involved default to f.Node.
func violation(k *failure.Kind, f facts, nodes ...raftdef.NodeID) *Violation {
	return &Violation{Property: k.Check, Code: k.Code, Fields: f, Detail: k.Message(f), Nodes: f.Involved(nodes)}
}

// violated returns a violation by the node of a step, in its current term.
func (s *step) violated(k *failure.Kind, f facts) *Violation {
	f.Node, f.Term = s.n.id, s.o.Term
	return violation(k, f)
}

// outvoted returns a violation for a decision without a majority. It is of the kind joint if f.Text names one side of
// a joint configuration; see changing.
func (s *step) outvoted(simple, joint *failure.Kind, f facts, voters []raftdef.Member, agreed []raftdef.NodeID) *Violation {
	if f.Text != "" {
		simple = joint
	}
	return s.violated(simple, tallied(f, voters, agreed))
}

// tallied adds a voter set and the voters that agreed.
func tallied(f facts, voters []raftdef.Member, agreed []raftdef.NodeID) facts {
	f.Voters, f.Limit, f.Group, f.Count = ids(voters), uint64(len(voters)), agreed, uint64(len(agreed))
	return f
}

// changeFacts describes how the configuration at an index differs from another.
func changeFacts(from, to *raftdef.Configuration, i raftdef.Index) facts {
	f := facts{Index: i, Text: to.String(), OtherText: from.String(), Voters: ids(to.Voters), Group: ids(from.Voters)}
	f.Added, f.Removed = failure.Without(f.Voters, f.Group), failure.Without(f.Group, f.Voters)
	return f
}

// swapFacts is changeFacts with the members that a pending replacement removes and promotes.
func swapFacts(from, to *raftdef.Configuration, i raftdef.Index) facts {
	swapped := func(list []raftdef.Member) []raftdef.NodeID {
		return ids(slices.DeleteFunc(slices.Clone(list), func(m raftdef.Member) bool { return !m.Swap }))
	}
	f := changeFacts(from, to, i)
	f.Voters, f.Group = swapped(from.Voters), swapped(from.Learners)
	return f
}
