package driver

import (
	"time"

	"raftsim/internal/engine/trace"
	"raftsim/internal/engine/workload"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file tests a subject that has no client with the entries that its leader appends by itself.

// ownWriteWindow is the longest interval between such entries that is waited for, unless elections are slower.
const ownWriteWindow = 12 * time.Second

// ownWrites presents the subject's entries as calls. Its methods accept a nil receiver.
type ownWrites struct {
	// period is the interval between two entries.
	period time.Duration
	calls  []ownWrite
}

// ownWrite succeeds when its node announces, in the same term, that the entry is committed.
type ownWrite struct {
	*workload.Call
	node  raftdef.NodeID
	entry trace.Position
	// unread is the first event that has not been looked at.
	unread trace.Mark
}

// CanWrite reports whether the test can make the log grow.
func (d *Driver) CanWrite() bool { return d.clients != nil || d.ownWrites != nil }

// MayUseOwnWrites reports whether a rule that needs writes could be tested with the subject's own entries.
func MayUseOwnWrites(caps capability.Set, r *rule.Rule) bool {
	return r.Needs&rule.Writes != 0 && r.Area != rule.Clients && !r.Later && !caps.Has(capability.Writes) &&
		caps.Has(capability.WireLogs|capability.WireCommits)
}

// FindWrites reports whether a rule has the writes that it needs.
func (d *Driver) FindWrites(r *rule.Rule) bool {
	return !MayUseOwnWrites(d.watch.Capabilities(), r) || d.FindOwnWrites()
}

// FindOwnWrites reports whether the subject's own entries can stand in for writes. One leader's log must grow twice,
// because a single entry may be a no-op.
func (d *Driver) FindOwnWrites() bool {
	if !d.watch.Capabilities().Has(capability.WireLogs | capability.WireCommits) {
		return false
	}
	var grown []time.Duration
	if leader := d.Settle(); leader != raftdef.None {
		for range 2 {
			if d.Await(d.trace.Mark(), max(ownWriteWindow, d.Timeouts(4)), func(e *trace.Event) bool {
				return e.SentBy(leader, wire.Append) && len(e.Entries) > 0 && e.Term == e.Node.Led.Term &&
					e.End() > e.Node.Led.Index
			}) == nil {
				break
			}
			grown = append(grown, d.world.Now())
		}
	}
	if len(grown) < 2 {
		return false
	}
	d.ownWrites = &ownWrites{period: grown[1] - grown[0]}
	d.Note("the leader appends an entry by itself every %v, which stands in for a write", d.ownWrites.period)
	return true
}

// delay returns the time within which a leader appends some entries. It allows for an irregular pace.
func (w *ownWrites) delay(entries int) time.Duration {
	if w == nil {
		return 0
	}
	return time.Duration(entries+1) * w.period
}

// expect returns the call for a node's next entry that no other call stands for.
func (w *ownWrites) expect(t *trace.Trace, id raftdef.NodeID) *workload.Call {
	entry := t.Node(id).Led
	for _, c := range w.calls {
		if c.node == id && c.entry.Term == entry.Term {
			entry = trace.Later(entry, c.entry)
		}
	}
	entry.Index++
	w.calls = append(w.calls, ownWrite{&workload.Call{}, id, entry, t.Mark()})
	return w.calls[len(w.calls)-1].Call
}

// update ends the calls whose entries are committed, or whose nodes have moved to another term.
func (w *ownWrites) update(t *trace.Trace) {
	if w == nil {
		return
	}
	open := w.calls[:0]
	for _, c := range w.calls {
		c.OK = t.First(c.unread, func(e *trace.Event) bool {
			return e.Leads(c.node) && e.Term == c.entry.Term && e.Commit >= c.entry.Index
		}) != nil
		c.Done, c.unread = c.OK || t.Node(c.node).Term != c.entry.Term, t.Mark()
		if !c.Done {
			open = append(open, c)
		}
	}
	w.calls = open
}

// UsesOwnWrites reports whether the subject's own entries stand in for writes.
func (d *Driver) UsesOwnWrites() bool { return d.ownWrites != nil }

// WriteDelay returns the additional time that some such writes take, or 0 with a client.
func (d *Driver) WriteDelay(writes int) time.Duration { return d.ownWrites.delay(writes) }
