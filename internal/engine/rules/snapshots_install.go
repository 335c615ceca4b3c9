package rules

import (
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file tests steps 1 and 7 of InstallSnapshot (Raft paper Figure 13). The follower's next campaign shows the
// outcome, because the paper's reply has only a term.

var (
	installedEarlierTerm = failure.Define(failure.Kind{
		Check: "monotonic", Code: "snapshot-from-earlier-term", Rule: failure.RuleStaleTerm,
		Detail: "{node} installed a snapshot of index {index} that {peer} sent in term {term}, although it was in term " +
			"{other_term}",
	})
	keptConflict = failure.Define(failure.Kind{
		Check: "log-matching", Code: "conflict-kept-after-snapshot", Rule: failure.RuleDiscardLog,
		Detail: "{node} accepted a snapshot of index {index} from {peer}, and then campaigned with entry {other_index} " +
			"of the earlier term {other_entry_term}",
		Summary: "{node} keeps entries that conflict with the snapshot that it has installed (paper Figure 13)",
	})
)

func compactDuringAbsence(d *situation.Tester, leader raftdef.NodeID) {
	d.AwaitAbsence()
	d.Fill(leader, d.SnapshotWrites())
	d.Wait(d.Heartbeats(2))
	d.AwaitSnapshotTimer()
}

// returnForSnapshot brings a follower back with its snapshots held, and returns the last chunk of the first, or nil.
func returnForSnapshot(d *situation.Tester, follower raftdef.NodeID, bringBack func()) (*trace.Event, *driver.Hold) {
	from := d.Trace().Mark()
	held := d.Hold("snapshots", d.Voters(), nodeset.Just(follower), func(m *wire.Message) bool {
		return m.Kind == wire.Snapshot && !m.Partial
	})
	bringBack()
	return d.Await(from, d.Timeouts(driver.Patience/2)+d.BootTime(), func(e *trace.Event) bool {
		return e.Kind == wire.Snapshot && e.To == follower && !e.Partial && e.Has.All(wire.HasIndex)
	}), held
}

// showLog isolates a node, and returns the request in which it shows the end of its log, or nil.
func showLog(d *situation.Tester, id raftdef.NodeID) *trace.Event {
	from := d.Trace().Mark()
	d.Split(nodeset.Without(d.Voters(), id))
	d.Pace(driver.EvenClock, id)
	d.Listen(nodeset.Just(id))
	return d.Trace().LogShown(from, id)
}

// snapshotOfEarlierTerm holds a snapshot until its receiver has entered the next term.
func snapshotOfEarlierTerm(d *situation.Tester) {
	leader := restartAndSettle(d)
	if leader == raftdef.None {
		return
	}
	follower := d.Others(leader)[0]
	bringBack := takeAway(d, follower)
	compactDuringAbsence(d, leader)
	snapshot, held := returnForSnapshot(d, follower, bringBack)
	if snapshot == nil {
		return
	}
	leader = snapshot.From
	v := situation.OpenElection(d, leader, d.Others(leader, follower), 1)
	if v == nil && d.PreVotes() { // like the request below, a first pre-vote may be lost
		v = situation.OpenElection(d, leader, d.Others(leader, follower), 1)
	}
	if v == nil {
		return
	}
	if d.Sticky() {
		d.RunFor(situation.LapseTime(d), follower)
	}
	v.Background = situation.PreVotesOf(v.Candidates[0])
	v.Deliver(d, situation.RequestsOf(v.Candidates[0], follower), follower)
	// The first request may be lost with a connection from before the follower's restart.
	d.Pace(driver.EvenClock, v.Candidates[0])
	d.Until(d.Timeouts(1)+d.Heartbeats(1), func() bool { return d.Trace().Node(follower).Term >= v.Term })
	d.Crawl(v.Candidates[0])
	from := d.Trace().Mark()
	d.Only(func(m *wire.Message) bool { return m.From == leader && m.To == follower })
	d.Release(held)
	d.RunFor(d.Moment(), follower)
	late := d.Trace().First(from, func(e *trace.Event) bool { return e.Delivered && e.Message == snapshot.Message })
	if late == nil || late.Term >= late.Node.Term || !d.Trace().Handled(late) {
		return
	}
	reaches := func(e *trace.Event) bool { return e.Index >= snapshot.Index }
	streamed := d.Trace().Mark()
	stream := streamOutdated(d, wire.Snapshot, leader, follower)
	defer stream.check() // a follower that installs the snapshot also restarts its timer, which is the lesser bug
	shown := d.Trace().LogShown(streamed, follower)
	if shown == nil {
		shown = showLog(d, follower)
	}
	switch {
	case shown == nil || late.Node.End().Index+1 >= snapshot.Index: // a last index may be too high by one
	case reaches(shown):
		d.Fail(installedEarlierTerm, failure.Fields{
			Node: follower, Peer: leader, Index: raftdef.Index(snapshot.Index), Term: raftdef.Term(late.Term),
			OtherTerm: raftdef.Term(late.Node.Term),
		})
	default:
		d.SawTested(outdatedTermSnapshot, shown.Has.All(wire.HasIndex))
	}
}

// snapshotOverConflict gives a deposed leader more entries than its successor's snapshot covers.
func snapshotOverConflict(d *situation.Tester) {
	writes := d.SnapshotWrites() + 2*driver.StaleWrites
	if d.Clients() == nil || writes > driver.MaxWaitingWrites {
		d.Cannot("too few writes can wait at a leader to outgrow a snapshot", snapshotOverTail)
		return
	}
	v := diverge(d, restartAndSettle(d), 1, func(d *situation.Tester, v *divergence) {
		d.Crawl(v.old)
		d.StartWrites(v.old, writes-driver.StaleWrites)
		d.Until(d.Heartbeats(2)+time.Duration(writes)*4*timeline.LongestSync(d.Play), func() bool {
			return d.Trace().Node(v.old).Led.Index >= v.base.Index+int64(writes)
		})
		d.RunFor(d.Heartbeats(1), v.old) // it may send its entries only with a heartbeat
	})
	if v == nil {
		return
	}
	tail := d.Trace().Node(v.old).Led
	if tail.Index < v.base.Index+int64(writes) { // a leader that sends one batch at a time has more than it has sent
		if shown := showLog(d, v.old); shown != nil && shown.Has.All(wire.HasIndex) {
			tail.Index = max(tail.Index, shown.Index-1) // a last index may be too high by one
		}
	}
	bringBack := takeAway(d, v.old)
	if d.Allows(subject.FaultCrash) {
		d.EndFaults()
	}
	compactDuringAbsence(d, v.leader)
	// The appends that would repair its log are lost, except for those that still wait for a connection.
	d.Hold("earlier entries", v.rest, nodeset.Just(v.old), func(m *wire.Message) bool {
		return m.Kind == wire.Append && m.Index <= v.base.Index && len(m.Entries) > 0
	})
	snapshot, held := returnForSnapshot(d, v.old, bringBack)
	if snapshot == nil {
		return
	}
	if snapshot.Index <= v.base.Index {
		return // the snapshot covers only shared entries, so the node is right to keep its log (step 6)
	}
	if tail.Index <= snapshot.Index {
		d.Cannot("an isolated leader sends too few entries to outgrow a snapshot", snapshotOverTail)
		return
	}
	from := d.Trace().Mark()
	d.Hold("later entries", v.rest, nodeset.Just(v.old), func(m *wire.Message) bool {
		return m.Kind == wire.Append && m.Index >= snapshot.Index && len(m.Entries) > 0
	})
	d.Release(held)
	if d.Await(from, d.Timeouts(1), func(e *trace.Event) bool { return acceptsSnapshot(e, snapshot) }) == nil {
		return
	}
	keeps := func(e *trace.Event) bool { return e.Has.All(wire.HasLogTerm) && e.LogTerm == tail.Term }
	switch shown := showLog(d, v.old); {
	case shown == nil:
	case keeps(shown):
		d.Fail(keptConflict, failure.Fields{
			Node: v.old, Peer: snapshot.From, Index: raftdef.Index(snapshot.Index), OtherIndex: raftdef.Index(shown.Index),
			OtherEntryTerm: raftdef.Term(shown.LogTerm),
		})
	default:
		d.SawTested(snapshotOverTail, keeps(shown.Altered(func(m *wire.Message) { m.LogTerm = tail.Term })))
	}
}

// acceptsSnapshot reports whether an event is a reply to the last chunk of a snapshot that does not refuse it. A
// node that replies with an earlier term may only have adopted the snapshot's. One that replies with 0 sets no term.
func acceptsSnapshot(e, snapshot *trace.Event) bool {
	if e.Delivered || e.From != snapshot.To {
		return false
	}
	return e.Acknowledges() >= snapshot.Index ||
		e.Request == snapshot.Message && !e.Has.All(wire.HasOK) && (e.Term == snapshot.Term || e.Term == 0)
}
