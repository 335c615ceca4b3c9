package probe

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// maxBackoff is the longest pause of TCP, and of common RPC libraries, between attempts to reach a node.
const maxBackoff = 2 * time.Minute

// Absence keeps a node away during a load that leads to snapshots, and follows its return.
type Absence struct {
	*Replicas
	// Restarts is set if the node restarts before it returns, which discards the appends that were held for it.
	Restarts bool
	want     script.SnapshotLoad
	syncs    *snapshotSyncs
	// The remaining fields are set by [Absence.Run].
	load     *bulkLoad
	back     *catchUp
	caughtUp bool
}

// PlanAbsence starts to watch the nodes' syncs, so that the files of later snapshots stand out.
func (r *Replicas) PlanAbsence(load script.SnapshotLoad) *Absence {
	return &Absence{Replicas: r, want: load, syncs: watchSyncs(r.d)}
}

// Run keeps a node away during the load, and reports whether it has caught up afterwards.
func (a *Absence) Run(absent raftdef.NodeID) bool {
	d := a.d
	if a.fillers == nil {
		a.fillers = a.newKeys(MaxWriters)
	}
	group := nodeset.Without(d.Voters(), absent)
	a.back = &catchUp{node: absent, next: d.Trace().Mark(), received: logEnd(d), opaque: !d.ShowsLogs()}
	d.Split(group)
	a.load = newBulkLoad(a.Replicas, a.want, a.fillers, a.syncs)
	a.load.run(group)
	if a.Restarts {
		d.Crash(absent)
		d.Restart(absent)
	}
	// A load that has ended early may have reached the threshold, but recovery from it would cost as much again.
	a.caughtUp = a.load.problem == "" && a.awaitCatchUp()
	switch {
	case a.Installed():
		a.back.overlapped = a.back.restoredOverlap(d.Trace(), a.syncs)
		a.recovered(absent, a.back.String())
	case a.caughtUp && a.Opaque():
		a.recovered(absent, "caught up after it had missed "+describeWrites(a.want))
	}
	return a.caughtUp
}

// Installed reports whether the node has caught up by a snapshot.
func (a *Absence) Installed() bool { return a.caughtUp && a.back.installed }

// Overtaken reports whether the node was sent a snapshot, but may have caught up by the appends that were held for it.
func (a *Absence) Overtaken() bool { return a.caughtUp && !a.back.installed && a.back.sent != nil }

// Stuck reports whether the node was sent a snapshot after the whole load, and has not caught up.
func (a *Absence) Stuck() bool { return a.back.sent != nil && !a.caughtUp && a.load.problem == "" }

// LeftBehind reports whether the node has stopped advancing after the whole load, with or without a snapshot.
func (a *Absence) LeftBehind() bool { return !a.caughtUp && a.load.problem == "" }

// Opaque reports whether the node may have caught up by messages that are not understood.
func (a *Absence) Opaque() bool { return a.back.opaque }

// TookSnapshot reports whether the files of any node show a snapshot.
func (a *Absence) TookSnapshot() bool { return a.syncs.tookSnapshot() }

// HasSnapshot reports whether a node has saved a snapshot. The sender may have made its own only for the transfer.
func (a *Absence) HasSnapshot(id raftdef.NodeID) bool {
	return a.syncs.nodes[id].tookSnapshot || a.back.installed && id == a.back.node
}

// CoversDeletion reports whether the installed snapshot lacks a key that the node had.
func (a *Absence) CoversDeletion() bool {
	return slices.ContainsFunc(a.load.deletions, func(s span) bool {
		return a.back.received <= s.after && s.last <= max(a.back.index, a.back.resumedAfter)
	})
}

// InstalledOverlaps reports whether writes were applied while the installed snapshot was saved.
func (a *Absence) InstalledOverlaps() bool { return a.back.overlapped }

// SavedOverlaps reports the same of a node's own latest snapshot.
func (a *Absence) SavedOverlaps(id raftdef.NodeID) bool { return a.syncs.overlapsLatest(id) }

// WritesWaited reports whether no sync of a snapshot lets writes pass, and some were waiting during the installed one.
func (a *Absence) WritesWaited() bool {
	blocks := !a.TookSnapshot() || a.syncs.blocked >= maxBlocked
	return blocks && a.back.installed && a.load.indexes.after < a.back.index && a.back.index < a.load.indexes.last
}

// CompareLoad adds the keys of the load to later comparisons.
func (a *Absence) CompareLoad() {
	if a.want.ValueSize == 0 && !slices.Contains(a.compared, a.fillers[0]) { // a client may cut large values short
		a.compared = append(a.compared, a.fillers[:a.load.width]...)
	}
}

// WhyNoSnapshot explains why no snapshot was installed.
func (a *Absence) WhyNoSnapshot() string {
	switch {
	case !a.caughtUp:
		return cmp.Or(a.load.problem, "a follower did not catch up after "+describeWrites(a.want))
	case a.Opaque():
		return "no snapshot appeared in the messages or the files after " + describeLoad(a.want)
	}
	return "no snapshot was sent to a follower that had missed " + describeLoad(a.want)
}

// catchUp follows a node that returns after an absence.
type catchUp struct {
	node raftdef.NodeID
	next trace.Mark
	// received is the highest index that appends can have brought it to.
	received int64
	// sent is the latest snapshot that has reached the node, or nil.
	sent *trace.Event
	// installed is set once the node has acknowledged entries that no append brought. That also shows a snapshot that
	// travels outside Raft's messages. index is the end of the snapshot, or a lower bound.
	installed bool
	sender    raftdef.NodeID
	index     int64
	// resumedAfter is the previous index of the first entries that the node has accepted since, or 0. Further snapshots
	// have brought it there.
	resumedAfter int64
	// opaque is set if the node may have caught up by messages that are not understood.
	opaque bool
	// overlapped is set if writes were applied while the sender saved the snapshot that the node has ended up with.
	overlapped bool
}

func (c *catchUp) observe(e *trace.Event) {
	located := e.Has.All(wire.HasIndex)
	switch {
	case c.installed:
		if q := e.Request; e.Follows(c.node) && q != nil && len(q.Entries) > 0 && q.End() > c.index {
			c.resumedAfter = cmp.Or(c.resumedAfter, max(q.Index, c.index))
		}
	case e.DeliveredTo(c.node, wire.Snapshot):
		c.sent = e
	case e.DeliveredTo(c.node, wire.Append) && located && e.Index <= c.received:
		c.received = max(c.received, e.End())
		if c.index <= c.received {
			c.index = 0
		}
	case e.DeliveredTo(c.node, wire.Append) && located:
		c.index = min(cmp.Or(c.index, e.Index), e.Index)
	case e.Delivered || e.From != c.node || e.Acknowledges() <= c.received:
	case c.sent == nil && e.SideFed:
		c.opaque = true
	default:
		c.installed, c.sender = true, e.To
		if c.sent != nil && c.sent.Has.All(wire.HasIndex) {
			c.index = min(c.sent.Index, e.Acknowledges())
		}
	}
}

// restoredOverlap reports whether the last snapshot that has reached the node was saved during writes. It replaces any
// damage from an earlier one.
func (c *catchUp) restoredOverlap(t *trace.Trace, syncs *snapshotSyncs) bool {
	last := t.Last(t.Mark(), func(e *trace.Event) bool { return e.DeliveredTo(c.node, wire.Snapshot) })
	if c.sent == nil || !last.Has.All(wire.HasIndex) {
		return syncs.overlapsLatest(c.sender)
	}
	return syncs.overlapsFrom(last.From, last.Index)
}

func (c *catchUp) String() string {
	if c.sent == nil {
		return fmt.Sprintf("installed a snapshot from %v over its older state", c.sender)
	}
	return fmt.Sprintf("installed %v's snapshot of entry %d over its older state", c.sender, c.index)
}

// awaitCatchUp reconnects a node, and waits for as long as it advances. It reports whether the node has caught up, or
// has had time to if the messages do not show that.
func (a *Absence) awaitCatchUp() bool {
	d, c, load := a.d, a.back, a.load
	d.EndFaults()
	if !d.ShowsLogs() {
		d.Wait(d.Timeouts(driver.Patience / 2))
		return !d.Over()
	}
	load.renewLimit()
	end := logEnd(d)
	acked := func() int64 { return d.Trace().Node(c.node).Acked.Index }
	for waited, before := time.Duration(0), acked(); waited < maxBackoff+d.Timeouts(driver.Patience) && !d.Over(); {
		a.mark(d.Running()) // some leaders send entries only when they have a new one
		d.Until(d.Timeouts(4), func() bool { return acked() > end || load.exhausted() })
		for ; c.next < d.Trace().Mark(); c.next++ {
			c.observe(d.Trace().Events(c.next)[0])
		}
		if acked() > end || load.exhausted() {
			break
		}
		waited += d.Timeouts(4)
		if acked() > before {
			waited, before = 0, acked()
		}
	}
	return acked() > end && !d.Over()
}
