package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/shape"
	"raftsim/internal/wire"
	"raftsim/raft"
)

const snapshotBelowApplied = "snapshot(s) reached a follower that had applied later entries without compacting them"

// overtakeSnapshot delivers a snapshot that is newer than its receiver's own, but older than its state. The leader
// sends it while acknowledgements are late, and goes on with entries when they arrive. Only a follower that compacts
// later than its leader gets into this situation.
func overtakeSnapshot(d *situation.Tester) {
	odd := d.Play.Odd()
	if !odd.Traits.Has(shape.CompactsLate) {
		return
	}
	leader, follower := d.Settle(), nodeset.Just(odd.Node)
	if leader == raft.None || leader == odd.Node {
		return
	}
	replies, from := trace.Kinds(wire.AppendReply), d.Trace().Mark()
	d.Crawl(odd.Node)
	late := d.Hold("snapshots", d.Voters(), follower, trace.Kinds(wire.Snapshot))
	own := d.Hold("replies", follower, nodeset.Just(leader), replies)
	others := d.Hold("replies", d.Others(leader, odd.Node), nodeset.Just(leader), replies)
	d.StartWrites(leader, min(d.SnapshotWrites(), driver.MaxWaitingWrites))
	d.Wait(d.Heartbeats(1))
	d.Release(others)
	snapshot := d.Await(from, d.Heartbeats(3), func(e *trace.Event) bool { return e.SentBy(leader, wire.Snapshot) })
	d.Release(own)
	d.Pace(driver.EvenClock, odd.Node)
	if snapshot == nil {
		return
	}
	d.Commit(d.Running(), 2)
	d.Wait(d.Heartbeats(2))
	from = d.Trace().Mark()
	d.Release(late)
	d.Wait(d.Heartbeats(1))
	d.Tally(from, func(t *trace.Trace, e *trace.Event) string {
		if e.To == odd.Node && outdatedSnapshot(t, e) == snapshotBelowCommit {
			return snapshotBelowApplied
		}
		return ""
	})
	showLog(d, odd.Node)
}
