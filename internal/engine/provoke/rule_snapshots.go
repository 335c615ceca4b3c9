package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(160, outdatedSnapshots, rule.Rule{
	Name: rule.Snapshots, Title: "snapshots keep later entries", Area: rule.Durability, Section: "§7", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Crashes | rule.Compaction,
	About: "A follower receives a snapshot that ends before its log does, and entries that it has compacted.",
	Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleKeepMatching},
	Symptoms: []string{claimedUnreceived, "no-panic"},
}, requires(lostEntry, snapshotBelowCommit, snapshotBelowEnd, compactedAppend))

// outdatedSnapshots delivers snapshots to a follower that has later entries: one that it knows to be committed, and
// one that it does not. The follower then shows its log.
func outdatedSnapshots(d *tester) {
	if !lateSnapshot(d) {
		return
	}
	for i := 0; i < attempts && d.wanted(snapshotBelowEnd); i++ {
		snapshotBelowUncommitted(d)
	}
	tryLateness(d, compactedAppend)
	d.cannot("the leader sends no later entries while a snapshot is unanswered", snapshotBelowCommit)
	d.cannot("the leader sends no snapshot to a follower whose acknowledgements are late", snapshotBelowEnd)
	d.cannot("no append was handled late by a follower that had compacted its log", compactedAppend)
}

const (
	snapshotBelowCommit = "late snapshot(s)"
	snapshotBelowEnd    = "snapshot(s) reached a follower with later, uncommitted entries"
	compactedAppend     = "late append(s) of compacted entries"
)

// lateSnapshot holds the first snapshot for a follower until it has caught up by another one, and has compacted its
// own log. It reports whether the leader sent a snapshot.
func lateSnapshot(d *tester) bool {
	leader := d.settle()
	if leader == raft.None {
		return false
	}
	follower, base := d.others(leader)[0], d.Trace().Node(leader).led
	writes := int64(d.snapshotWrites())
	d.crash(follower)
	d.awaitAbsence()
	d.fill(leader, d.snapshotWrites())
	// A leader that answers early may not have sent the entries yet.
	d.until(d.heartbeats(2), func() bool { return d.Trace().Node(leader).led.index-base.index >= writes })
	d.awaitSnapshotTimer()
	from, end := d.Trace().mark(), d.Trace().Node(leader).led
	all := d.hold("snapshots", d.voters(), just(follower), kinds(wire.Snapshot))
	d.restart(follower)
	first := d.await(from, d.timeouts(patience)+d.bootTime(), func(e *event) bool {
		return e.Kind == wire.Snapshot && e.To == follower || e.From == follower && e.acknowledges() >= end.index
	})
	switch {
	case first == nil || end.index-base.index < writes && first.Kind != wire.Snapshot:
		d.missed("a restarted follower neither caught up nor got a snapshot")
		return false
	case first.Kind != wire.Snapshot:
		d.evidence.Checkable = false
		d.lacksSnapshot(snapshotBelowCommit, snapshotBelowEnd, compactedAppend)
		d.evidence.Remedy = snapshotRemedy()
		return false
	}
	leader = first.From
	late := d.hold("copies of the first snapshot", d.voters(), just(follower), func(m *wire.Message) bool {
		return m == first.Message
	})
	d.release(all)
	d.finish(d.timeouts(2), d.put(leader))
	passed := func() bool { return d.Trace().Node(follower).acked.index > first.Index }
	if !d.until(d.timeouts(patience/2), passed) {
		d.expire(leader)
	}
	caughtUp, compacted := d.until(d.heartbeats(3), passed), false
	if caughtUp {
		d.wait(d.heartbeats(2)) // installing a snapshot that is still in flight would look like a compaction
		compaction := watchCompaction(d.driver, follower)
		compaction.fill(leader, d.snapshotWrites())
		compacted = compaction.poll()
	}
	from = d.Trace().mark()
	d.release(late)
	d.wait(d.moment())
	countOutdatedSnapshots(d, from, follower, compacted)
	if caughtUp && !compacted {
		d.cannot("the follower was not seen to compact its log beyond the late snapshot", snapshotBelowCommit)
	}
	return true
}

// snapshotBelowUncommitted gives a follower entries whose acknowledgements do not reach the leader. The other nodes
// commit all but the last of them, and the leader, which takes the follower to be behind, sends a snapshot.
func snapshotBelowUncommitted(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	followers := d.others(leader)
	follower := followers[0]
	d.hold("replies", just(follower), just(leader), kinds(wire.AppendReply))
	all := d.hold("replies", followers[1:], just(leader), kinds(wire.AppendReply))
	_, base := d.startWrites(leader, min(d.snapshotWrites(), maxWaitingWrites))
	d.wait(d.heartbeats(1))
	end := d.Trace().Node(leader).led
	d.hold("later entries", just(leader), followers[1:], func(m *wire.Message) bool {
		return m.Kind == wire.Append && m.End() > end.index
	})
	d.startWrites(leader, 1)
	d.wait(d.moment())
	d.hold("later commits", just(leader), just(follower), func(m *wire.Message) bool { return m.Commit > base.index })
	from := d.Trace().mark()
	d.release(all)
	if d.await(from, d.heartbeats(3), func(e *event) bool { return e.deliveredTo(follower, wire.Snapshot) }) != nil {
		d.wait(d.moment())
		countOutdatedSnapshots(d, from, follower, false)
	}
}

// countOutdatedSnapshots makes a follower show its log, and counts the snapshots that ended below it. A node that
// installs an old snapshot may keep the entries after it, so that bug shows only if it has compacted them.
func countOutdatedSnapshots(d *tester, from mark, follower raft.NodeID, compacted bool) {
	d.split(without(d.voters(), follower))
	if d.listen(just(follower)) > 0 {
		d.tally(from, func(t *trace, e *event) string {
			if what := outdatedSnapshot(t, e); compacted || what != snapshotBelowCommit {
				return what
			}
			return ""
		})
	}
}

// outdatedSnapshot classifies a snapshot that ends below the entries which its receiver has acknowledged.
func outdatedSnapshot(t *trace, e *event) string {
	switch {
	case e.Kind != wire.Snapshot || !t.handled(e) || e.Partial || e.Term < e.node.term || e.Index >= e.node.acked.index:
		return ""
	case e.Index <= e.node.told:
		return snapshotBelowCommit
	}
	return snapshotBelowEnd
}

// appendBelowSnapshot classifies a late append whose receiver has taken or been sent a snapshot since, and knows of so
// many later commits that the snapshot covers the append.
func appendBelowSnapshot(compacted bool, writes int64) classifier {
	return func(t *trace, e *event) string {
		if lateAppend(e.To)(t, e) != lateEntries || e.node.told < e.End()+writes {
			return ""
		}
		covers := func(s *event) bool { return s.deliveredTo(e.To, wire.Snapshot) && s.Index >= e.End() }
		if compacted || slices.ContainsFunc(t.Events(0)[:e.place], covers) {
			return compactedAppend
		}
		return ""
	}
}
