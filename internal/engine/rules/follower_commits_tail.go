package rules

import (
	"fmt"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file tests that a follower commits only entries that are known to match (Raft paper Figure 2, AppendEntries 5).
// A follower that commits a conflicting tail applies it, and skips the entries that replace it. Its reads show that.

func commitBesideConflict(d *situation.Tester) {
	if d.Clients() == nil || d.Group() != nil || !d.ChecksReads() {
		d.Cannot("the client cannot read the leader's state", commitBeforeTail, restartWithTail)
		return
	}
	restarts, common := d.MayRestart(restartWithTail), 0
	d.Try(func(d *situation.Tester) {
		replacing, base := offerShortAppend(d, common, restarts)
		switch {
		case replacing == nil:
		case replacing.Index == base:
			d.Moot("the leader backs up to the first conflicting entry, and replaces it at once", commitBeforeTail)
		case common > 0:
			d.Moot(fmt.Sprintf("after %d further entries, the leader still replaces a conflict with one append", common),
				commitBeforeTail)
		default: // a longer common prefix may not fit in one append
			common = backlog
		}
	}, "the node with the conflicting entries was not repaired and elected", commitBeforeTail, restartWithTail)
}

// offerShortAppend lets a new leader search for the end of the log that it has in common with a deposed one, and holds
// the appends that would replace the entries after it. If no other append has matched, it returns the first held
// append and that end. common is the number of further entries in the common log.
func offerShortAppend(d *situation.Tester, common int, restart bool) (replacing *trace.Event, base int64) {
	first := d.Settle()
	if first != raftdef.None && common > 0 {
		d.Fill(first, common)
		first = d.Settle()
	}
	// More entries commit than the tail has, so a wrong commit index is one that the node could have been told.
	v := diverge(d, first, driver.StaleWrites, lengthen, dismissClients)
	if v == nil || !v.appended(d) {
		return nil, 0
	}
	d.Wait(d.Heartbeats(2)) // for the followers to learn of the commit
	if restart {
		d.Crash(v.old)
		d.Restart(v.old)
		d.Wait(d.BootTime())
		d.Crawl(v.old)
	}
	base = v.base.Index
	replaces := func(m *wire.Message) bool { return m.Kind == wire.Append && m.Index <= base && m.End() > base }
	d.Hold("appends that replace entries", v.rest, nodeset.Just(v.old), replaces)
	// The present leader was elected with the common log, so it has no reason to search. Its successor has.
	from, group := d.Trace().Mark(), nodeset.Without(d.Voters(), v.leader)
	successor := nodeset.Without(group, v.old)[0]
	d.Split(group)
	if !d.Elect(successor, group) {
		return nil, 0
	}
	d.Crawl(v.old)
	d.Split(d.Voters())
	replacing = d.Await(from, d.Timeouts(2), func(e *trace.Event) bool {
		return e.Leads(successor) && e.To == v.old && replaces(e.Message)
	})
	for range trace.Repetitions { // some leaders send an empty append only to confirm a read
		d.Wait(d.Heartbeats(1))
		d.Finish(d.Heartbeats(1), d.ReadContested(successor))
	}
	short := shortAppend(d.Trace(), from, v.old, base)
	if !servesReads(d, v.old) {
		return nil, 0
	}
	if d.Trace().First(from, func(e *trace.Event) bool { return e.DeliveredTo(v.old, wire.Snapshot) }) != nil {
		return nil, 0 // the snapshot has replaced whatever the node had applied
	}
	if restart {
		d.Saw(restartWithTail, 1)
	}
	if short != nil {
		d.SawAt(short, commitBeforeTail, 1)
		return nil, 0
	}
	return replacing, base
}

// shortAppend returns the first append since a mark that a node has accepted, that ends within the common log, and
// whose commit index is beyond that. It returns nil if there is none.
func shortAppend(t *trace.Trace, from trace.Mark, id raftdef.NodeID, base int64) *trace.Event {
	return t.First(from, func(e *trace.Event) bool {
		if !e.Delivered || e.To != id || !e.Kind.FromLeader() || e.End() > base || e.Commit <= base {
			return false
		}
		reply := t.Reply(e)
		return reply != nil && reply.Follows(id)
	})
}
