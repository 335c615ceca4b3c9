package rules

import (
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(160, outdatedSnapshots, rule.Rule{
	Name: rule.Snapshots, Title: "snapshots keep later entries", Area: rule.Durability, Section: "§7", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Compaction, AfterSnapshot: true,
	About: "A follower receives a snapshot that ends before its log does, one that conflicts with it, one of an " +
		"earlier term, and entries that it has compacted.",
	Check: "durable-promises", Code: "entry-forgotten",
	Statements: []string{failure.RuleKeepMatching, failure.RuleDiscardLog},
	Failures:   []string{"monotonic/snapshot-from-earlier-term"},
	Symptoms: []string{
		situation.ClaimedUnreceived, "no-panic", "state-machine-safety/applied-different",
		"state-machine-safety/snapshot-outdated",
	},
},
	situation.Requires(situation.LostEntry, snapshotBelowCommit, snapshotBelowEnd, compactedAppend),
	situation.Requires(situation.Tested(installedEarlierTerm), outdatedTermSnapshot),
	situation.Requires(situation.Tested(keptConflict), snapshotOverTail),
	situation.RequiresOfDesign(situation.Tested(failure.AppliedOutOfOrder), snapshotDuringStall),
	situation.RequiresOfDesign(situation.Armed(electionPostponed), timeoutAmidSnapshots),
	situation.RequiresOfDesign(situation.LostEntry, snapshotBelowApplied),
)

// outdatedSnapshots delivers snapshots to a follower that has later entries: one that it knows to be committed, and
// one that it does not. The follower then shows its log.
func outdatedSnapshots(d *situation.Tester) {
	tryOvertakenSnapshot(d)
	if !lateSnapshot(d) {
		return
	}
	for i := 0; i < driver.Attempts && d.Wanted(snapshotBelowEnd); i++ {
		snapshotBelowUncommitted(d, i == 1)
	}
	tryLateness(d, compactedAppend)
	d.Cannot("the leader sends no later entries while a snapshot is unanswered", snapshotBelowCommit)
	d.Cannot("the leader sends no snapshot to a follower whose acknowledgements are late", snapshotBelowEnd)
	d.Cannot("no append was handled late by a follower that had compacted its log", compactedAppend)
	d.Try(snapshotOfEarlierTerm, "no whole snapshot was handled after its receiver had left the term",
		outdatedTermSnapshot)
	d.Try(snapshotOverConflict, "the deposed leader accepted no snapshot", snapshotOverTail)
	stallAroundSnapshots(d)
	if d.Allows(subject.FaultCrash) {
		askAfterInstall(d)
	}
}

const (
	snapshotBelowCommit = "late snapshot(s)"
	snapshotBelowEnd    = "snapshot(s) reached a follower with later, uncommitted entries"
	compactedAppend     = "late append(s) of compacted entries"

	outdatedTermSnapshot = "snapshot(s) of an earlier term reached a follower"
	snapshotOverTail     = "snapshot(s) reached a follower with later, conflicting entries"
)

// lateSnapshot holds the first snapshot for a follower until it has caught up by another one, and has compacted its
// own log. It reports whether the leader sent a snapshot.
func lateSnapshot(d *situation.Tester) bool {
	leader := d.Settle()
	if leader == raftdef.None {
		return false
	}
	follower, base := d.Others(leader)[0], d.Trace().Node(leader).Led
	writes := int64(d.SnapshotWrites())
	bringBack := takeAway(d, follower)
	d.AwaitAbsence()
	d.Fill(leader, d.SnapshotWrites())
	// A leader that answers early may not have sent the entries yet.
	d.Until(d.Heartbeats(2), func() bool { return d.Trace().Node(leader).Led.Index-base.Index >= writes })
	d.AwaitSnapshotTimer()
	from, end := d.Trace().Mark(), d.Trace().Node(leader).Led
	all := d.Hold("snapshots", d.Voters(), nodeset.Just(follower), trace.Kinds(wire.Snapshot))
	bringBack()
	first := d.Await(from, d.Timeouts(driver.Patience)+d.BootTime(), func(e *trace.Event) bool {
		return e.Kind == wire.Snapshot && e.To == follower || e.From == follower && e.Acknowledges() >= end.Index
	})
	switch {
	case first == nil || end.Index-base.Index < writes && first.Kind != wire.Snapshot:
		d.Missed("a restarted follower neither caught up nor got a snapshot")
		if first == nil {
			probe.NewReplicas(d.Driver).CheckProgress()
		}
		return false
	case first.Kind != wire.Snapshot && staysBehind(d):
		return false
	case first.Kind != wire.Snapshot:
		d.Evidence.Checkable = false
		d.LacksSnapshot(snapshotBelowCommit, snapshotBelowEnd, compactedAppend, outdatedTermSnapshot, snapshotOverTail)
		d.Evidence.Remedy = probe.SnapshotRemedy(d.Subject.Capabilities())
		return false
	}
	leader = first.From
	late := d.Hold("copies of the first snapshot", d.Voters(), nodeset.Just(follower), func(m *wire.Message) bool {
		return m == first.Message
	})
	d.Release(all)
	d.Finish(d.Timeouts(2), d.Put(leader))
	passed := func() bool { return d.Trace().Node(follower).Acked.Index > first.Index }
	if !d.Until(d.Timeouts(driver.Patience/2), passed) {
		d.Expire(leader)
	}
	caughtUp, compacted := d.Until(d.Heartbeats(3), passed), false
	if caughtUp {
		d.Wait(d.Heartbeats(2)) // installing a snapshot that is still in flight would look like a compaction
		compaction := probe.WatchCompaction(d.Driver, follower)
		compaction.Fill(leader, d.SnapshotWrites())
		compacted = compaction.Poll()
	}
	from = d.Trace().Mark()
	d.Release(late)
	d.Wait(d.Moment())
	countOutdatedSnapshots(d, from, follower, compacted)
	if caughtUp && !compacted {
		d.Cannot("the follower was not seen to compact its log beyond the late snapshot", snapshotBelowCommit)
	}
	return true
}

// takeAway makes a follower miss the entries until bringBack is called. Without a crash, the leaders' messages
// that it has missed stay held until the faults end.
func takeAway(d *situation.Tester, follower raftdef.NodeID) (bringBack func()) {
	if d.Allows(subject.FaultCrash) {
		return d.Stop(follower)
	}
	d.Split(nodeset.Without(d.Voters(), follower))
	d.Crawl(follower)
	return func() {
		d.Hold("the messages so far", d.Voters(), nodeset.Just(follower), d.Trace().SentSoFar(0, trace.FromLeader))
		d.Split(d.Voters())
		d.Pace(driver.EvenClock, follower)
	}
}

// staysBehind repeats the survey's load, if that has shown a compaction and is small. A restarted follower may have
// caught up only by appends that were still in flight. It reports whether a follower then stays behind.
func staysBehind(d *situation.Tester) bool {
	if d.Load.Writes == 0 || d.Load.Writes > 2*rule.FewWrites {
		return false
	}
	d.EndFaults()
	r := probe.NewReplicas(d.Driver)
	a, leader := r.PlanAbsence(d.Load), r.Converge()
	if leader == raftdef.None {
		return false
	}
	a.Run(leader) // its successor has no entries in flight to it
	if !a.LeftBehind() {
		return false
	}
	d.Missed(a.WhyNoSnapshot())
	r.CheckProgress()
	return true
}

// snapshotBelowUncommitted gives a follower entries whose acknowledgements do not reach the leader. The other nodes
// commit all but the last of them, and the leader, which takes the follower to be behind, sends a snapshot. Some
// leaders go back only after a rejection, so if reorder is set, a heartbeat overtakes the entries.
func snapshotBelowUncommitted(d *situation.Tester, reorder bool) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	followers := d.Others(leader)
	follower := followers[0]
	replies := func(ok bool) trace.Selector {
		return func(m *wire.Message) bool { return m.Kind == wire.AppendReply && m.OK == ok }
	}
	d.Hold("acknowledgements", nodeset.Just(follower), nodeset.Just(leader), replies(true))
	rejections := d.Hold("rejections", nodeset.Just(follower), nodeset.Just(leader), replies(false))
	all := d.Hold("replies", followers[1:], nodeset.Just(leader), trace.Kinds(wire.AppendReply))
	var overtaken *driver.Hold
	if reorder {
		overtaken = d.Hold("entries", nodeset.Just(leader), nodeset.Just(follower), func(m *wire.Message) bool {
			return len(m.Entries) > 0
		})
		d.Crawl(follower)
		d.Pace(driver.SlowClock, leader) // with CheckQuorum, it must not step down yet
	}
	began := d.Trace().Mark()
	_, base := d.StartWrites(leader, min(d.SnapshotWrites(), driver.MaxWaitingWrites))
	d.Wait(d.Heartbeats(1))
	if reorder {
		d.Await(began, d.Heartbeats(4), func(e *trace.Event) bool { return e.SentBy(follower, wire.AppendReply) && !e.OK })
		d.Release(overtaken)
		d.Wait(d.Moment())
	}
	end := d.Trace().Node(leader).Led
	d.Hold("later entries", nodeset.Just(leader), followers[1:], func(m *wire.Message) bool {
		return m.Kind == wire.Append && m.End() > end.Index
	})
	d.StartWrites(leader, 1)
	d.Wait(d.Moment())
	d.Hold("later commits", nodeset.Just(leader), nodeset.Just(follower), func(m *wire.Message) bool {
		return m.Commit > base.Index
	})
	from := d.Trace().Mark()
	d.Release(all)
	if reorder {
		d.Wait(d.Heartbeats(1)) // for the leader to compact its log
		d.Release(rejections)
	}
	if d.Await(from, d.Heartbeats(3), func(e *trace.Event) bool { return e.DeliveredTo(follower, wire.Snapshot) }) != nil {
		d.Wait(d.Moment())
		d.Pace(driver.EvenClock, leader, follower)
		countOutdatedSnapshots(d, from, follower, false)
	}
}

// countOutdatedSnapshots makes a follower show its log, and counts the snapshots that ended below it. A node that
// installs an old snapshot may keep the entries after it, so that bug shows only if it has compacted them.
func countOutdatedSnapshots(d *situation.Tester, from trace.Mark, follower raftdef.NodeID, compacted bool) {
	d.Split(nodeset.Without(d.Voters(), follower))
	if d.Listen(nodeset.Just(follower)) > 0 {
		d.Tally(from, func(t *trace.Trace, e *trace.Event) string {
			if what := outdatedSnapshot(t, e); compacted || what != snapshotBelowCommit {
				return what
			}
			return ""
		})
	}
}

// outdatedSnapshot classifies a snapshot that ends below the entries which its receiver has acknowledged.
func outdatedSnapshot(t *trace.Trace, e *trace.Event) string {
	switch {
	case e.Kind != wire.Snapshot || !t.Handled(e) || e.Partial || e.Term < e.Node.Term || e.Index >= e.Node.Acked.Index:
		return ""
	case e.Index <= e.Node.Told:
		return snapshotBelowCommit
	}
	return snapshotBelowEnd
}

// appendBelowSnapshot classifies a late append whose receiver has taken or been sent a snapshot since, and knows of so
// many later commits that the snapshot covers the append.
func appendBelowSnapshot(compacted bool, writes int64) situation.Classifier {
	return func(t *trace.Trace, e *trace.Event) string {
		if lateAppend(e.To)(t, e) != lateEntries || e.Node.Told < e.End()+writes {
			return ""
		}
		covers := func(s *trace.Event) bool { return s.DeliveredTo(e.To, wire.Snapshot) && s.Index >= e.End() }
		if compacted || slices.ContainsFunc(t.Events(0)[:e.Place], covers) {
			return compactedAppend
		}
		return ""
	}
}
