package provoke

import (
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(225, membersFromSnapshots, rule.Rule{
	Name: "members-in-snapshots", Title: "snapshots keep the members", Area: rule.Membership, Section: "§7", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Crashes | rule.Compaction | rule.Members, Later: true,
	About:      "A node leads after it has got its members from a snapshot, also from one that it took during a change.",
	Statements: aboutVoters(), Symptoms: append(lostWrites(), "progress"),
},
	requires(wrongMembers, changeInstalled, installedAtBoot, compactedAtBoot, compactedDuringChange),
	requiresOfDesign(wrongMembers, learnerInSnapshot))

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

func membersFromSnapshots(d *tester) {
	small := limitedToThree(d, changeInstalled, installedAtBoot)
	learners := !small && !operationGap(d.Subject, d.Watch().Capabilities(), opLearn).Open()
	if learners {
		d.evidence.Require(learnerInSnapshot)
	}
	if !small {
		overtaken := false
		d.try(func(d *tester) { overtaken = installChange(d, overtaken) || overtaken },
			"the change did not complete or arrived in an append, or the node did not lead",
			changeInstalled, installedAtBoot, compactedAtBoot)
	}
	if learners && d.evidence.NoSnapshot != "" {
		d.lacksSnapshot(learnerInSnapshot)
	} else if learners {
		d.missedBecause("no learner was added, or the snapshot's receiver did not lead", learnerInSnapshot)
	}
	if d.evidence.NoSnapshot != "" || d.snapshotWrites() > maxApproach || d.Load.Idle > 0 {
		d.cannotUntil("no snapshot follows at once on the writes that can wait at a leader", snapshotRemedy(),
			compactedDuringChange)
	}
	if supports(d, opRemove, compactedDuringChange) {
		const missed = "the leader did not compact its log while its change was uncommitted"
		costly, tries := d.snapshotWrites() > maxUncommitted, 0
		d.try(func(d *tester) {
			tries++
			if !costly || tries == 1 {
				compactDuringChange(d, costly || tries == 2)
			}
		}, missed, compactedDuringChange)
	}
	if small { // last, because the removed node cannot return
		d.try(compactRemoval, "no node compacted a removal and then led", compactedAtBoot)
	}
}

// compactRemoval leaves two voters, and restarts the leader once it has compacted its log.
func compactRemoval(d *tester) {
	leader := resize(d, 2, compactedAtBoot)
	if leader == raft.None {
		return
	}
	compaction := watchCompaction(d.driver, leader)
	compaction.fill(leader, d.snapshotWrites())
	d.awaitSnapshotTimer()
	if compaction.poll() {
		d.crash(leader)
		d.restart(leader)
		showMembers(d, leader, "restarted from its own snapshot of a membership change", compactedAtBoot)
	}
}

// addLearner gives the next snapshot a learner, which must stay one. remove makes room for later joins. Only the first
// attempt gets one, because the others need the spare nodes.
func addLearner(d *tester, leader raft.NodeID) (remove func()) {
	id := d.spare()
	added := int(id) <= d.Cluster().Nodes+2 && supports(d, opLearn) && perform(d, opLearn, leader, id)
	receivers := func() int { return d.evidence.Count(changeInstalled) + d.evidence.Count(installedAtBoot) }
	before := receivers()
	return func() {
		if added && receivers() > before {
			d.saw(learnerInSnapshot, 1)
		}
		if added && !d.Unsettled() && supports(d, opRemove) {
			perform(d, opRemove, settleMembers(d), id)
		}
	}
}

// installChange changes the voters and compacts the log while a follower is down. It reports whether an append that
// was still waiting for a connection brought the change before the snapshot did. If drain is set, such calls get time
// to expire.
func installChange(d *tester, drain bool) (overtaken bool) {
	leader := settleMembers(d)
	if leader == raft.None {
		return false
	}
	late := d.others(leader)[0]
	d.crash(late)
	if !changeVoters(d, leader, late) {
		return false
	}
	voters := d.Trace().Node(leader).led
	defer addLearner(d, leader)()
	change := d.Trace().Node(leader).led
	d.awaitAbsence()
	if !d.fill(leader, d.snapshotWrites()) {
		return false
	}
	d.awaitSnapshotTimer()
	if drain {
		d.wait(d.timeouts(patience))
	}
	from := d.Trace().mark()
	if settleMembers(d) == raft.None {
		return false
	}
	installed := d.Trace().first(from, func(e *event) bool {
		return e.deliveredTo(late, wire.Snapshot) && e.Index >= change.index
	})
	if installed == nil {
		d.lacksSnapshot(changeInstalled, installedAtBoot, compactedAtBoot)
		return false
	}
	if d.Trace().first(from, func(e *event) bool {
		return e.place < installed.place && e.deliveredTo(late, wire.Append) && e.Index < voters.index &&
			voters.index <= e.End()
	}) != nil {
		return true
	}
	compaction := watchCompaction(d.driver, late)
	if d.wanted(changeInstalled) { // its writes may lead to the next snapshot
		showMembers(d, late, "received a membership change in a snapshot from "+installed.From.String(), changeInstalled)
	}
	kept := !compaction.poll()
	d.crash(late, installed.From)
	d.restart(late, installed.From)
	if kept {
		showMembers(d, late, "restarted from a snapshot that it had received", installedAtBoot)
	}
	if d.wanted(compactedAtBoot) && !installedSince(d, from, installed.From) {
		showMembers(d, installed.From, "restarted from its own snapshot of a membership change", compactedAtBoot)
	}
	return false
}

// approachCompaction counts the writes between two compactions of a leader, and then makes one less. It reports whether
// it got that far.
func approachCompaction(d *tester, leader raft.NodeID) bool {
	period := 0
	for range 2 {
		compaction := watchCompaction(d.driver, leader)
		for period = 0; !compaction.poll(); period++ {
			if period > d.snapshotWrites() || !d.fill(leader, 1) {
				return false
			}
			d.wait(d.moment() / 2)
		}
		d.wait(d.heartbeats(1)) // a compaction changes several files
	}
	return d.fill(leader, period-1) && d.followed(leader, d.voters())
}

// compactDuringChange has a leader commit enough writes for a snapshot after it has appended a removal, which reaches
// no follower. The snapshot must have the members as of its last entry. If approach is set, the first of the writes is
// enough, as it must be for a leader that has one append in flight.
func compactDuringChange(d *tester, approach bool) {
	old := settleMembers(d)
	if old == raft.None || len(d.voters()) < 3 {
		return
	}
	writes := d.snapshotWrites()
	if approach {
		writes = fillBatch
	}
	if d.Watch().Capabilities().Has(capability.Sessions) { // a client's first write waits for its session
		calls, _ := d.startWrites(old, writes)
		d.finish(d.timeouts(2), calls...)
		d.followed(old, d.voters())
	}
	if approach && !approachCompaction(d, old) {
		return
	}
	d.wait(d.moment()) // for the replies, without which a leader may send nothing more
	rest, end := d.others(old), d.Trace().Node(old).led.index+int64(writes)
	d.crawl(rest...)
	d.pace(slowClock, old)
	replies := d.hold("replies", rest, just(old), kinds(wire.AppendReply))
	calls, _ := d.startWrites(old, writes)
	d.wait(d.heartbeats(1))
	beyond := func(m *wire.Message) bool { return carriesConfiguration(m) || m.Kind == wire.Append && m.End() > end }
	d.hold("later entries", just(old), rest, beyond)
	removal := d.ask(opRemove, old, rest[0])
	awaitHandling(d, removal)
	compaction := watchCompaction(d.driver, old)
	d.release(replies)
	d.finish(d.heartbeats(4), calls...)
	d.wait(d.heartbeats(1))
	appended := d.Trace().first(removal.from, func(e *event) bool { return e.leads(old) && beyond(e.Message) }) != nil
	compacted := compaction.poll()
	d.pace(evenClock, d.voters()...)
	if !appended || !compacted {
		discardChange(d, removal)
		return
	}
	history := "took a snapshot during a removal of " + rest[0].String() + " that never committed"
	defer mentionHistory(d, old, history)()
	if !discardChange(d, removal) {
		d.recover()
		return
	}
	d.crash(old)
	d.restart(old)
	showMembers(d, old, history, compactedDuringChange)
}
