package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/shape"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

const snapshotBelowApplied = "snapshot(s) reached a follower that had applied later entries without compacting them"

// tryOvertakenSnapshot requires the situation that only a follower which compacts later than its leader gets into.
func tryOvertakenSnapshot(d *situation.Tester) {
	if odd := d.Play.Odd(); odd.Traits.Has(shape.CompactsLate) && odd.Role != shape.Leader {
		d.Evidence.Require(snapshotBelowApplied).NeedsShape = true
		reorder := false
		d.Try(func(d *situation.Tester) {
			overtakeSnapshot(d, reorder)
			d.Cast(shape.Target) // showing its log has made it the leader, which would send no snapshot
			reorder = !reorder
		}, "no entries overtook a snapshot for the node that compacts late", snapshotBelowApplied)
	}
}

// overtakeSnapshot delivers a snapshot that is newer than its receiver's own, but older than its state. The leader
// sends it while acknowledgements are late, and goes on with entries when they arrive. Some leaders go back only after
// a rejection, so if reorder is set, the entries are late instead, and a heartbeat overtakes them.
func overtakeSnapshot(d *situation.Tester, reorder bool) {
	odd := d.Play.Odd()
	leader, follower := d.Settle(), nodeset.Just(odd.Node)
	if leader == raftdef.None || leader == odd.Node {
		return
	}
	replies, from := trace.Kinds(wire.AppendReply), d.Trace().Mark()
	d.Crawl(odd.Node)
	late := d.Hold("snapshots", d.Voters(), follower, trace.Kinds(wire.Snapshot))
	var own *driver.Hold
	if reorder {
		own = d.Hold("entries", nodeset.Just(leader), follower, func(m *wire.Message) bool { return len(m.Entries) > 0 })
	} else {
		own = d.Hold("replies", follower, nodeset.Just(leader), replies)
	}
	others := d.Hold("replies", d.Others(leader, odd.Node), nodeset.Just(leader), replies)
	d.StartWrites(leader, min(d.SnapshotWrites(), driver.MaxWaitingWrites))
	d.Wait(d.Heartbeats(1))
	d.Release(others)
	snapshot := d.Await(from, d.Heartbeats(3), func(e *trace.Event) bool { return e.SentBy(leader, wire.Snapshot) })
	d.Release(own)
	d.Pace(driver.EvenClock, odd.Node)
	if snapshot == nil {
		d.Release(late)
		return
	}
	d.Commit(d.Running(), 2)
	d.Wait(d.Heartbeats(2))
	from = d.Trace().Mark()
	d.Release(late)
	d.Wait(d.Heartbeats(1))
	showLog(d, odd.Node)
	d.Tally(from, func(t *trace.Trace, e *trace.Event) string {
		if e.To == odd.Node && outdatedSnapshot(t, e) == snapshotBelowCommit {
			return snapshotBelowApplied
		}
		return ""
	})
}
