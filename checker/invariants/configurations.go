package invariants

import (
	"slices"

	"raftsim/raft/raftdef"
)

// configured is a configuration and the index of its entry. Where the checker has forgotten which it was, config is nil.
type configured struct {
	config *raftdef.Configuration
	index  raftdef.Index
}

// birth is what a node goes by whose log names no configuration.
func (c *Checker) birth(n *node) *raftdef.Configuration {
	first := n.incarnation == raftdef.FirstIncarnation || n.incarnation == 0 && !n.erased
	if first && isMember(c.initial, n.id) {
		return c.initial
	}
	return c.nobody
}

// configurationAt is the committed configuration that a snapshot of an index holds.
func (c *Checker) configurationAt(i raftdef.Index) configured {
	k := len(c.configurations) - 1
	for k > 0 && c.configurations[k].index > i {
		k--
	}
	if c.configurations[k].index > i {
		return configured{nil, i}
	}
	return c.configurations[k]
}

// configureFrom has a node's configurations begin anew with the one at an index, which its log or its snapshot begins with.
func (c *Checker) configureFrom(n *node, b raftdef.Index) {
	first := configured{c.birth(n), 0}
	if b > 0 {
		first = c.configurationAt(b)
	}
	n.configurations, n.proposed = append(n.configurations[:0], first), n.proposed[:0]
}

// forgetConfigurations drops those that only a shorter log than the node's could go back to.
func (n *node) forgetConfigurations() {
	k := 0
	for k+1 < len(n.configurations) && n.configurations[k+1].index <= n.log.base {
		k++
	}
	n.configurations = slices.Delete(n.configurations, 0, k)
}

// rollBack goes back to the configuration there was before an index.
func (n *node) rollBack(i raftdef.Index) bool {
	for k := len(n.proposed); k > 0 && n.proposed[k-1] >= i; k-- {
		n.proposed = n.proposed[:k-1]
	}
	k := len(n.configurations)
	for k > 1 && n.configurations[k-1].index >= i {
		k--
	}
	gone := k < len(n.configurations)
	n.configurations = n.configurations[:k]
	return gone
}

// latest is the configuration that a node's log ends with.
func (n *node) latest() configured { return n.configurations[len(n.configurations)-1] }

// takeConfiguration records a configuration entry that a node has appended.
func (s *step) takeConfiguration(e *raftdef.Entry) {
	s.changed |= reconfigured
	if s.o.InForceWhenApplied {
		s.propose(e.Index)
		return
	}
	if s.o.ConfigurationOf != nil {
		if config := s.o.ConfigurationOf(e.Index); config != nil {
			s.n.configurations = append(s.n.configurations, configured{config, e.Index})
			s.changes++
		}
		return
	}
	config, err := raftdef.DecodeConfiguration(e.Data)
	if err != nil {
		if s.unreadable == nil {
			s.unreadable, s.unreadableAt = err, e.Index
		}
		return
	}
	s.n.configurations = append(s.n.configurations, configured{&config, e.Index})
	s.changes++
}

// commitConfigurations takes in those among the entries of a node's log that have just been committed.
func (c *Checker) commitConfigurations(n *node, after, upTo raftdef.Index) {
	list := n.configurations
	k := len(list)
	for k > 0 && list[k-1].index > after {
		k--
	}
	for ; k < len(list) && list[k].index <= upTo; k++ {
		c.configurations = append(c.configurations, list[k])
	}
}

// inForce calls f with each configuration that a node can have gone by when it came to know that an index is committed,
// until f returns true, and says whether it did.
//
// A leader goes by the latest of its log, and may append another once the index is committed, within the same event. A
// follower goes by its leader's word; which of the later ones of the leader's log, if any, the leader went by is not known. Where changes
// count once they are applied, a leader goes by what it had applied before the event, or has since.
func (c *Checker) inForce(s *step, i raftdef.Index, f func(*raftdef.Configuration) bool) bool {
	list := s.n.configurations
	k := len(list) - 1
	if s.o.Role == raftdef.Leader && s.o.InForceWhenApplied {
		return slices.ContainsFunc(s.before(), func(g configured) bool { return f(g.config) })
	}
	if s.o.Role == raftdef.Leader {
		for k > 0 && list[k].index > max(i, s.was.last) {
			k--
		}
		// A program reports a change only once it is durable, and may have used it to commit earlier entries by then.
		if k+1 < len(list) && list[k].index <= s.was.commit && f(list[k+1].config) {
			return true
		}
		if k > 0 && list[k].index == i && addsSecondVoter(list[k-1].config, list[k].config, s.n.id) {
			k--
		}
		// A program may also count an entry before it appends a change, and report the commit afterwards. That is safe:
		// a candidate that uses the new configuration has the change, and therefore the entry.
		return k > 0 && list[k].index > i && f(list[k-1].config) || f(list[k].config)
	}
	if s.ledBy != nil && f(s.ledBy) {
		return true
	}
	for _, g := range s.n.countedBy(i, s.o.InForceWhenApplied) {
		if f(g.config) {
			return true
		}
	}
	if leader := c.known(c.leaders[s.o.Term]); leader != nil {
		for _, g := range leader.countedBy(i, s.o.InForceWhenApplied) {
			if f(g.config) {
				return true
			}
		}
	}
	return false
}

// addsSecondVoter reports whether a change adds one voter to a cluster whose only voter is the leader. The leader may
// commit such an entry alone, as HashiCorp's Raft does, because every old and new majority includes the leader.
func addsSecondVoter(before, after *raftdef.Configuration, leader raftdef.NodeID) bool {
	return before != nil && after != nil && !before.Joint() && !after.Joint() &&
		len(before.Voters) == 1 && len(after.Voters) == 2 && before.Voter(leader) && after.Voter(leader)
}

// from is the latest of some configurations as of an index, and those after it.
func from(list []configured, i raftdef.Index) []configured {
	k := len(list) - 1
	for k > 0 && list[k].index > i {
		k--
	}
	return list[k:]
}

// isMember says whether a configuration names a node.
func isMember(g *raftdef.Configuration, id raftdef.NodeID) bool {
	if g == nil {
		return true
	}
	for _, list := range [...][]raftdef.Member{g.Voters, g.Outgoing, g.Learners} {
		for k := range list {
			if list[k].ID == id {
				return true
			}
		}
	}
	return false
}

// quorum reports whether enough voters are selected by has, in both sets of a joint configuration. Otherwise it returns
// the set that falls short, and its selected voters. A configuration that the checker has forgotten passes.
func quorum(
	g *raftdef.Configuration, size func(voters int) int, has func(m *raftdef.Member) bool,
) (ok bool, short []raftdef.Member, who []raftdef.NodeID) {
	if g == nil {
		return true, nil, nil
	}
	for l, list := range [][]raftdef.Member{g.Voters, g.Outgoing} {
		if l == 1 && len(list) == 0 {
			break
		}
		n := 0
		for k := range list {
			if has(&list[k]) {
				n++
			}
		}
		if n < size(len(list)) {
			for k := range list {
				if has(&list[k]) {
					who = append(who, list[k].ID)
				}
			}
			return false, list, who
		}
	}
	return true, nil, nil
}

// sameLists says whether two configurations name the same, and say the same of what is to become of whom.
func sameLists(a, b *raftdef.Configuration) bool {
	return slices.Equal(a.Voters, b.Voters) && slices.Equal(a.Outgoing, b.Outgoing) && slices.Equal(a.Learners, b.Learners)
}

// changing returns "before" or "after" for the voter set of a joint configuration that is short of a majority, or ""
// if the configuration is not joint.
func changing(g *raftdef.Configuration, short []raftdef.Member) string {
	switch {
	case g == nil || !g.Joint() || len(short) == 0:
		return ""
	case &short[0] == &g.Outgoing[0]:
		return "before"
	}
	return "after"
}
