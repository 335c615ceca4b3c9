package driver

import (
	"slices"
	"time"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/trace"
	"raftsim/raft/raftdef"
)

// writeOutcome is what a write within a group has shown.
type writeOutcome int

const (
	writeUnclear writeOutcome = iota
	// WriteStored: the group's members have acknowledged the entry, but the client got no success.
	WriteStored
	WriteCommitted
)

// GroupWrite is the evidence about a write at a leader whose messages reach only a group.
type GroupWrite struct {
	// Handled is set if the leader had the time to handle the write, and Stored if its group has acknowledged the entry.
	Handled, Stored bool
	// Replaced is set if a later leader has appeared, to which the write may have been forwarded.
	Replaced  bool
	Succeeded bool
}

func (w GroupWrite) Outcome() writeOutcome {
	switch {
	case w.Handled && w.Succeeded && !w.Replaced:
		return WriteCommitted
	case w.Handled && !w.Succeeded && w.Stored:
		return WriteStored
	}
	return writeUnclear
}

// NoticesCommit reports whether the write would have revealed a leader that takes its group for a quorum.
func (w GroupWrite) NoticesCommit() bool {
	w.Succeeded = w.Stored
	return w.Outcome() == WriteCommitted
}

// WriteWithin writes at a leader whose messages reach only a group, and then ends all faults.
func (d *Driver) WriteWithin(leader raftdef.NodeID, group []raftdef.NodeID, limit time.Duration) GroupWrite {
	from, base := d.trace.Mark(), d.trace.Node(leader).Led
	if d.Leader() != leader {
		return GroupWrite{}
	}
	defer d.EndFaults()
	d.Split(group)
	d.Crawl(nodeset.Without(d.Voters(), group...)...)
	succeeded := d.Finish(limit, d.Put(leader)) > 0
	lacks := func(id raftdef.NodeID) bool {
		acked := d.trace.Node(id).Acked
		// A leader may keep uncommitted entries from its learners, and then cannot count them.
		offered := d.trace.First(from, func(e *trace.Event) bool {
			return e.Leads(leader) && e.To == id && e.End() > base.Index
		})
		needed := d.watch.Members.Voter(id) || d.Play.InDoubt(id) || d.watch.Members.Find(id) != nil && offered != nil
		return id != leader && needed && (acked.Term != base.Term || acked.Index <= base.Index)
	}
	deposed := d.trace.First(from, func(e *trace.Event) bool { // by a candidate within the group
		return e.Term > base.Term && e.Delivered && e.To == leader && e.Node.Leading() &&
			e.At < d.trace.Events(from)[0].At+d.Heartbeats(1)
	})
	return GroupWrite{
		Handled: !d.over && deposed == nil, Stored: !slices.ContainsFunc(group, lacks), Succeeded: succeeded,
		Replaced: d.trace.First(from, func(e *trace.Event) bool { return e.Term > base.Term && e.Leads(e.From) }) != nil,
	}
}
