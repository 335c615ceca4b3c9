package subject

import (
	"fmt"
	"slices"

	"raftsim/raft/raftdef"
)

// With [Stepped].MembersOnAppend, the host derives a node's members from its log and never asks the core. The checks
// therefore count quorums in the configuration that the core must use, whichever one it does use.

// clone returns a copy that shares no memory with m.
func (m Members) clone() Members {
	for _, list := range m.lists() {
		*list = slices.Clone(*list)
	}
	return m
}

// membersUpTo returns the log's configurations that begin at or before an index. Appending to the result copies it,
// because the node may still show the earlier log.
func (l *log) membersUpTo(i raftdef.Index) []Members {
	k := len(l.members)
	for k > 1 && l.members[k-1].Since > i {
		k--
	}
	return l.members[:k:k]
}

// membersAt returns the configuration that the log has at an index.
func (l *log) membersAt(i raftdef.Index) *Members {
	list := l.membersUpTo(i)
	return &list[len(list)-1]
}

// configurationOf implements [raftsim/checker.Observation].ConfigurationOf.
func (l *log) configurationOf(i raftdef.Index) *raftdef.Configuration {
	if m := l.membersAt(i); m.Since == i {
		return m.configuration()
	}
	return nil
}

// trackMembers puts the log's latest configuration in force after a write, which may have truncated the previous one.
func (n *node) trackMembers(written []raftdef.Entry) error {
	if n.style.membersOnAppend == nil {
		return nil
	}
	l := &n.log
	l.members = l.membersUpTo(l.last() - raftdef.Index(len(written)))
	changed := l.membersAt(l.last()).Since != n.members.Since
	for _, e := range written {
		if e.Kind != raftdef.EntryConfiguration {
			continue
		}
		before := n.orFounders(*l.membersAt(e.Index))
		after, err := n.style.membersOnAppend(before.clone(), e)
		if err != nil {
			return fmt.Errorf("MembersOnAppend of entry %d: %w", e.Index, err)
		}
		if err := n.names(&Output{Members: &after}); err != nil {
			return err
		}
		if after.configuration().Equal(before.configuration()) {
			continue // some leaders repeat the configuration as their first entry
		}
		after.Since, changed = e.Index, true
		l.members = append(l.members, after.clone())
		n.noteRetired(&before, &after)
	}
	if latest := l.membersAt(l.last()); changed {
		n.use(latest, latest.Since)
	}
	return nil
}
