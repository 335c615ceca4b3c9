package provoke

import (
	"slices"
	"time"

	"raftsim/raft"
)

// writeOutcome is what a write within a group has shown.
type writeOutcome int

const (
	writeUnclear writeOutcome = iota
	// writeStored: the group's members have acknowledged the entry, but the client got no success.
	writeStored
	writeCommitted
)

// groupWrite is the evidence about a write at a leader whose messages reach only a group.
type groupWrite struct {
	// handled is set if the leader had the time to handle the write, and stored if its group has acknowledged the entry.
	handled, stored bool
	// replaced is set if a later leader has appeared, to which the write may have been forwarded.
	replaced  bool
	succeeded bool
}

func (w groupWrite) outcome() writeOutcome {
	switch {
	case w.handled && w.succeeded && !w.replaced:
		return writeCommitted
	case w.handled && !w.succeeded && w.stored:
		return writeStored
	}
	return writeUnclear
}

// noticesCommit reports whether the write would have revealed a leader that takes its group for a quorum.
func (w groupWrite) noticesCommit() bool {
	w.succeeded = w.stored
	return w.outcome() == writeCommitted
}

// writeWithin writes at a leader whose messages reach only a group, and then ends all faults.
func (d *driver) writeWithin(leader raft.NodeID, group []raft.NodeID, limit time.Duration) groupWrite {
	from, base := d.trace.mark(), d.trace.Node(leader).led
	if d.leader() != leader {
		return groupWrite{}
	}
	defer d.endFaults()
	d.split(group)
	d.crawl(without(d.voters(), group...)...)
	succeeded := d.finish(limit, d.put(leader)) > 0
	lacks := func(id raft.NodeID) bool {
		acked := d.trace.Node(id).acked
		// A leader may keep uncommitted entries from its learners, and then cannot count them.
		offered := d.trace.first(from, func(e *event) bool { return e.leads(leader) && e.To == id && e.End() > base.index })
		needed := d.watch.Members.Voter(id) || d.Play.InDoubt(id) || d.watch.Members.Find(id) != nil && offered != nil
		return id != leader && needed && (acked.term != base.term || acked.index <= base.index)
	}
	deposed := d.trace.first(from, func(e *event) bool { // by a candidate within the group
		return e.Term > base.term && e.delivered && e.To == leader && e.node.leading() &&
			e.at < d.trace.Events(from)[0].at+d.heartbeats(1)
	})
	return groupWrite{
		handled: !d.over && deposed == nil, stored: !slices.ContainsFunc(group, lacks), succeeded: succeeded,
		replaced: d.trace.first(from, func(e *event) bool { return e.Term > base.term && e.leads(e.From) }) != nil,
	}
}
