package membership

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(225, membersFromSnapshots, rule.Rule{
	Name: "members-in-snapshots", Title: "snapshots keep the members", Area: rule.Membership, Section: "§7", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Crashes | rule.Compaction | rule.Members, Later: true,
	About:      "A node leads after it has got its members from a snapshot, also from one that it took during a change.",
	Statements: aboutVoters(), Symptoms: append(situation.LostWrites(), "progress"),
},
	situation.Requires(situation.WrongMembers, changeInstalled, installedAtBoot, compactedAtBoot, compactedDuringChange),
	situation.RequiresOfDesign(situation.WrongMembers, learnerInSnapshot))

const (
	changeInstalled       = "leader(s) had received a change in a snapshot"
	installedAtBoot       = "leader(s) had restarted from a received snapshot"
	compactedAtBoot       = "leader(s) had restarted after compacting a change"
	compactedDuringChange = "leader(s) had compacted before a change that was then lost"
	learnerInSnapshot     = "leader(s) had got a learner from a snapshot"

	// maxUncommitted bounds the writes that wait at a leader at once.
	maxUncommitted = 64
	// maxApproach bounds the snapshot threshold that is approached one write at a time.
	maxApproach = 256
)

func membersFromSnapshots(d *situation.Tester) {
	small := limitedToThree(d, changeInstalled, installedAtBoot)
	learners := !small && !driver.OperationGap(d.Subject, d.Watch().Capabilities(), driver.OpLearn).Open()
	if learners {
		d.Evidence.Require(learnerInSnapshot)
	}
	if !small {
		overtaken := false
		d.Try(func(d *situation.Tester) { overtaken = installChange(d, overtaken) || overtaken },
			"the change did not complete or arrived in an append, or the node did not lead",
			changeInstalled, installedAtBoot, compactedAtBoot)
	}
	if learners && d.Evidence.NoSnapshot != "" {
		d.LacksSnapshot(learnerInSnapshot)
	} else if learners {
		d.MissedBecause("no learner was added, or the snapshot's receiver did not lead", learnerInSnapshot)
	}
	if d.Evidence.NoSnapshot != "" || d.SnapshotWrites() > maxApproach || d.Load.Idle > 0 {
		d.CannotUntil("no snapshot follows at once on the writes that can wait at a leader",
			probe.SnapshotRemedy(d.Subject.Capabilities()), compactedDuringChange)
	}
	if supports(d, driver.OpRemove, compactedDuringChange) {
		const missed = "the leader did not compact its log while its change was uncommitted"
		costly, tries := d.SnapshotWrites() > maxUncommitted, 0
		d.Try(func(d *situation.Tester) {
			tries++
			if !costly || tries == 1 {
				compactDuringChange(d, costly || tries == 2)
			}
		}, missed, compactedDuringChange)
	}
	if small { // last, because the removed node cannot return
		d.Try(compactRemoval, "no node compacted a removal and then led", compactedAtBoot)
	}
}

// compactRemoval leaves two voters, and restarts the leader once it has compacted its log.
func compactRemoval(d *situation.Tester) {
	leader := resize(d, 2, compactedAtBoot)
	if leader == raftdef.None {
		return
	}
	compaction := probe.WatchCompaction(d.Driver, leader)
	compaction.Fill(leader, d.SnapshotWrites())
	d.AwaitSnapshotTimer()
	if compaction.Poll() {
		d.Crash(leader)
		d.Restart(leader)
		showMembers(d, leader, "restarted from its own snapshot of a membership change", compactedAtBoot)
	}
}

// addLearner gives the next snapshot a learner, which must stay one. remove makes room for later joins. Only the first
// attempt gets one, because the others need the spare nodes.
func addLearner(d *situation.Tester, leader raftdef.NodeID) (remove func()) {
	id := d.Spare()
	added := int(id) <= d.Cluster().Nodes+2 && supports(d, driver.OpLearn) && perform(d, driver.OpLearn, leader, id)
	receivers := func() int { return d.Evidence.Count(changeInstalled) + d.Evidence.Count(installedAtBoot) }
	before := receivers()
	return func() {
		if added && receivers() > before {
			d.Saw(learnerInSnapshot, 1)
		}
		if added && !d.Unsettled() && supports(d, driver.OpRemove) {
			perform(d, driver.OpRemove, settleMembers(d), id)
		}
	}
}

// installChange changes the voters and compacts the log while a follower is down. It reports whether an append that
// was still waiting for a connection brought the change before the snapshot did. If drain is set, such calls get time
// to expire.
func installChange(d *situation.Tester, drain bool) (overtaken bool) {
	leader := settleMembers(d)
	if leader == raftdef.None {
		return false
	}
	late := d.Others(leader)[0]
	d.Crash(late)
	if !changeVoters(d, leader, late) {
		return false
	}
	voters := d.Trace().Node(leader).Led
	defer addLearner(d, leader)()
	change := d.Trace().Node(leader).Led
	d.AwaitAbsence()
	if !d.Fill(leader, d.SnapshotWrites()) {
		return false
	}
	d.AwaitSnapshotTimer()
	if drain {
		d.Wait(d.Timeouts(driver.Patience))
	}
	from := d.Trace().Mark()
	if settleMembers(d) == raftdef.None {
		return false
	}
	installed := d.Trace().First(from, func(e *trace.Event) bool {
		return e.DeliveredTo(late, wire.Snapshot) && e.Index >= change.Index
	})
	if installed == nil {
		d.LacksSnapshot(changeInstalled, installedAtBoot, compactedAtBoot)
		return false
	}
	if d.Trace().First(from, func(e *trace.Event) bool {
		return e.Place < installed.Place && e.DeliveredTo(late, wire.Append) && e.Index < voters.Index &&
			voters.Index <= e.End()
	}) != nil {
		return true
	}
	compaction := probe.WatchCompaction(d.Driver, late)
	if d.Wanted(changeInstalled) { // its writes may lead to the next snapshot
		showMembers(d, late, "received a membership change in a snapshot from "+installed.From.String(), changeInstalled)
	}
	kept := !compaction.Poll()
	d.Crash(late, installed.From)
	d.Restart(late, installed.From)
	if kept {
		showMembers(d, late, "restarted from a snapshot that it had received", installedAtBoot)
	}
	if d.Wanted(compactedAtBoot) && !installedSince(d, from, installed.From) {
		showMembers(d, installed.From, "restarted from its own snapshot of a membership change", compactedAtBoot)
	}
	return false
}

// approachCompaction counts the writes between two compactions of a leader, and then makes one less. It reports whether
// it got that far.
func approachCompaction(d *situation.Tester, leader raftdef.NodeID) bool {
	period := 0
	for range 2 {
		compaction := probe.WatchCompaction(d.Driver, leader)
		for period = 0; !compaction.Poll(); period++ {
			if period > d.SnapshotWrites() || !d.Fill(leader, 1) {
				return false
			}
			d.Wait(d.Moment() / 2)
		}
		d.Wait(d.Heartbeats(1)) // a compaction changes several files
	}
	return d.Fill(leader, period-1) && d.Followed(leader, d.Voters())
}

// compactDuringChange has a leader commit enough writes for a snapshot after it has appended a removal, which reaches
// no follower. The snapshot must have the members as of its last entry. If approach is set, the first of the writes is
// enough, as it must be for a leader that has one append in flight.
func compactDuringChange(d *situation.Tester, approach bool) {
	old := settleMembers(d)
	if old == raftdef.None || len(d.Voters()) < 3 {
		return
	}
	writes := d.SnapshotWrites()
	if approach {
		writes = driver.FillBatch
	}
	if d.Watch().Capabilities().Has(capability.Sessions) { // a client's first write waits for its session
		calls, _ := d.StartWrites(old, writes)
		d.Finish(d.Timeouts(2), calls...)
		d.Followed(old, d.Voters())
	}
	if approach && !approachCompaction(d, old) {
		return
	}
	d.Wait(d.Moment()) // for the replies, without which a leader may send nothing more
	rest, end := d.Others(old), d.Trace().Node(old).Led.Index+int64(writes)
	d.Crawl(rest...)
	d.Pace(driver.SlowClock, old)
	replies := d.Hold("replies", rest, nodeset.Just(old), trace.Kinds(wire.AppendReply))
	calls, _ := d.StartWrites(old, writes)
	d.Wait(d.Heartbeats(1))
	beyond := func(m *wire.Message) bool {
		return trace.CarriesConfiguration(m) || m.Kind == wire.Append && m.End() > end
	}
	d.Hold("later entries", nodeset.Just(old), rest, beyond)
	removal := d.Ask(driver.OpRemove, old, rest[0])
	awaitHandling(d, removal)
	compaction := probe.WatchCompaction(d.Driver, old)
	d.Release(replies)
	d.Finish(d.Heartbeats(4), calls...)
	if d.Load.Requested {
		d.RequestSnapshots(old)
	}
	d.Wait(d.Heartbeats(1))
	appended := d.Trace().First(removal.From, func(e *trace.Event) bool {
		return e.Leads(old) &&
			beyond(e.Message)
	}) != nil
	compacted := compaction.Poll()
	d.Pace(driver.EvenClock, d.Voters()...)
	if !appended || !compacted {
		discardChange(d, removal)
		return
	}
	history := "took a snapshot during a removal of " + rest[0].String() + " that never committed"
	defer mentionHistory(d, old, history)()
	if !discardChange(d, removal) {
		d.Recover()
		return
	}
	d.Crash(old)
	d.Restart(old)
	showMembers(d, old, history, compactedDuringChange)
}
