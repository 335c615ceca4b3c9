package invariants

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// A core may go by a change of members from when it appends it (Raft dissertation §4.1), or from when it has applied it, as the
// documentation of go.etcd.io/raft says. The node's configurations here are then those it has applied, and are never rolled back. What its
// log has of them can only be read by the core: the checker knows where it is, and what came of it once some node has applied it.

// takeApplied takes in the configuration that such a node goes by.
func (c *Checker) takeApplied(s *step) {
	n, o := s.n, s.o
	now := configured{o.Configuration, o.ConfigurationIndex}
	switch {
	case s.boot || s.renewed || o.Configuration == nil:
		n.configurations = append(n.configurations[:0], now)
	case now.index != s.was.configuredAt:
		n.configurations = append(n.configurations, now)
		s.applied = true
	}
	n.proposed = slices.DeleteFunc(n.proposed, func(i raftdef.Index) bool { return i <= s.was.configuredAt && i < now.index })
	if now.config == nil || !now.config.Known() {
		return // it waits to join
	}
	k := len(c.configurations)
	for k > 0 && c.configurations[k-1].index > now.index {
		k--
	}
	if k == 0 {
		return // it is forgotten which it was
	}
	if known := c.configurations[k-1]; known.config != nil && !sameLists(known.config, now.config) {
		if known.index == now.index {
			s.otherwise = known.config
			return
		}
		c.configurations = slices.Insert(c.configurations, k, now)
	}
}

// propose takes in the place of an entry about members that a node appended.
func (s *step) propose(i raftdef.Index) {
	s.n.proposed = append(s.n.proposed, i)
	s.changes++
}

// appliedChanges is configuration-changes for such a node.
func (c *Checker) appliedChanges(s *step) *Violation {
	n, o := s.n, s.o
	if s.otherwise != nil {
		return s.violated(failure.ConfigsDiffer, changeFacts(s.otherwise, o.Configuration, o.ConfigurationIndex))
	}
	if p := n.proposed; s.changes > 0 && o.Role == raftdef.Leader && len(p) > 1 {
		if before, next := p[len(p)-2], p[len(p)-1]; before > o.Commit && n.log.term(next) == o.Term {
			return s.violated(failure.ConcurrentChange, facts{Index: next, OtherIndex: before})
		}
	}
	k, at := len(n.configurations)-2, slices.Index(n.proposed, o.ConfigurationIndex)
	if !s.applied || k < 0 || at < 0 {
		return nil
	}
	from := n.configurations[k]
	if at > 0 && n.proposed[at-1] > from.index {
		return nil // it has applied more than one
	}
	if from.config != nil && !from.config.Known() {
		from.config = c.initial // a joiner replays the log from its start
	}
	if from.config != nil && !c.stepsTo(from.config, o.Configuration) {
		return s.violated(failure.DisjointApplied, changeFacts(from.config, o.Configuration, o.ConfigurationIndex))
	}
	return nil
}

// before is the configuration that was in force on a node before the event, and those since.
func (s *step) before() []configured {
	if s.o.InForceWhenApplied {
		return from(s.n.configurations, s.was.configuredAt)
	}
	return from(s.n.configurations, s.was.last)
}

// countedBy are the configurations by which a leader can have counted copies of an entry, as far as the node knows them.
func (n *node) countedBy(i raftdef.Index, whenApplied bool) []configured {
	list := n.configurations
	since := from(list, i)
	if whenApplied && len(since) < len(list) {
		return list[len(list)-len(since)-1:] // the leader may have had the latest still to apply
	}
	return since
}
