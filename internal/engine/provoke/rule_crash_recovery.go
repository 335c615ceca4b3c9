package provoke

import (
	"slices"

	"raftsim/internal/engine/crashpoints"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// The activities during which the power fails. Each counts once all its distinct disk states have been tried.
const (
	crashesInAppend     = "complete set(s) of crash points in an append"
	crashesInProposal   = "complete set(s) of crash points in a leader's append"
	crashesInVote       = "complete set(s) of crash points in a vote"
	crashesInCampaign   = "complete set(s) of crash points in a campaign"
	crashesInTruncation = "complete set(s) of crash points in a truncation"
	crashesInStart      = "complete set(s) of crash points in a boot"
	crashesInInstall    = "complete set(s) of crash points in a snapshot install"
	crashesInCompaction = "complete set(s) of crash points in a compaction"
)

var _ = define(300, exploreCrashPoints, rule.Rule{
	Name: rule.CrashRecovery, Title: "crash recovery", Area: rule.Durability, Section: "Figure 2, §7", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Crashes | rule.Compaction, Later: true,
	About: "A node restarts after power failures between its file operations, while it votes, appends, " +
		"truncates, compacts or installs a snapshot.",
	Check: "durable-promises", Code: "entry-forgotten",
	Statements: []string{failure.RuleSyncFirst, failure.RulePersistVote, failure.RulePersistent},
	Symptoms:   append(lostWrites(), "no-panic", "progress", "log-matching", "leader-append-only"),
},
	requires(either(lostEntry, lostWrite), crashesInAppend, crashesInProposal),
	requires(lostTerm, crashesInVote, crashesInCampaign),
	requires(either(lostEntry, lostWrite), crashesInTruncation, crashesInStart, crashesInInstall, crashesInCompaction),
)

// appendWrites is the number of writes in a row that must show no new state. They cross sector and page boundaries.
const appendWrites = 64

func exploreCrashPoints(d *tester) {
	if d.Group() != nil { // the groups share their files
		return
	}
	leader := d.settle()
	if leader == raft.None {
		return
	}
	if slices.ContainsFunc(d.voters(), func(id raft.NodeID) bool { return d.World().Drive(id) == nil }) {
		d.evidence.Checkable = false
		d.missed("the nodes are not programs with files")
		return
	}
	x := &crashTest{d: d, explorer: crashpoints.New()}
	// Each seed meets the sites at other offsets, and in another phase of the snapshot cycle.
	d.fill(leader, int(d.World().Draw("writes before crash points", appendWrites)))
	x.explore(crashesInAppend, x.appendEntries)
	x.explore(crashesInProposal, x.propose)
	x.explore(crashesInVote, func() bool { return x.election(false) })
	x.explore(crashesInCampaign, func() bool { return x.election(true) })
	x.explore(crashesInTruncation, x.truncate)
	x.explore(crashesInStart, x.start)
	if x.sendsSnapshot() {
		x.explore(crashesInInstall, x.install)
		x.exploreCompactions()
	}
}

// exploreCompactions tries both roles, because either may be the only one that compacts.
func (x *crashTest) exploreCompactions() {
	complete, compacted := true, false
	for _, atLeader := range []bool{false, true} {
		// It consists of appends, whose states have been tried.
		complete = complete && x.exhaust(crashesInAppend, func() bool {
			finished, seen := x.compact(atLeader)
			compacted = compacted || seen
			return finished
		})
	}
	if complete && !compacted {
		x.obstacle = "no node's files showed a compaction"
	}
	x.conclude(crashesInCompaction, complete && compacted)
}

// compact takes a node through the load that leads to a snapshot. It reports whether the node has kept its power to
// the end, and whether it has then compacted its log by itself.
func (x *crashTest) compact(atLeader bool) (finished, compacted bool) {
	d := x.d
	leader := d.settle()
	if leader == raft.None {
		return false, false
	}
	victim := leader
	if !atLeader {
		victim = d.others(leader)[0]
	}
	x.arm(victim)
	from, compaction := d.Trace().mark(), watchCompaction(d.driver, victim)
	for writes := d.snapshotWrites(); writes > 0; writes -= fillBatch {
		if !x.write(leader, fillBatch) {
			return false, false
		}
		compaction.poll()
	}
	if !compaction.Seen() {
		d.awaitSnapshotTimer()
	}
	x.idle(d.heartbeats(2))
	installed := d.Trace().first(from, func(e *event) bool { return e.deliveredTo(victim, wire.Snapshot) }) != nil
	return x.armed, x.armed && compaction.poll() && !installed
}

// sendsSnapshot reports whether a follower that misses the load is sent a snapshot.
func (x *crashTest) sendsSnapshot() bool {
	d := x.d
	if d.Over() || x.broken {
		return false
	}
	follower := x.fallBehind()
	if follower == raft.None {
		d.missed("the leader did not serve the writes")
		return false
	}
	from := d.Trace().mark()
	d.restart(follower)
	if x.awaitSnapshot(from, follower) == nil {
		d.lacksSnapshot(crashesInInstall, crashesInCompaction)
		return false
	}
	return true
}

// appendEntries has a follower append writes, one at a time.
func (x *crashTest) appendEntries() bool {
	d := x.d
	leader := d.settle()
	if leader == raft.None {
		return false
	}
	x.arm(d.others(leader)[0])
	for range appendWrites {
		before := d.Trace().Node(x.victim).acked
		x.guaranteed = func() bool { return d.Trace().Node(x.victim).acked != before }
		if !x.write(leader, 1) {
			return false
		}
	}
	return true
}

// write makes some writes at once, and reports whether the victim has stored them and still has its power.
func (x *crashTest) write(leader raft.NodeID, writes int) bool {
	d := x.d
	if !d.fill(leader, writes) {
		return false
	}
	end := d.Trace().Node(leader).led
	if !x.until(d.timeouts(2), func() bool { return x.victim == leader || d.Trace().Acknowledged(x.victim, end) }) {
		return false
	}
	x.idle(d.moment())
	return x.armed
}

// propose has a leader commit a write with a bare majority, so that the write depends on the leader's own copy.
func (x *crashTest) propose() bool {
	d := x.d
	leader := d.settle()
	if leader == raft.None {
		return false
	}
	term, lacking := d.Trace().Node(leader).term, d.others(leader)[d.majority()-1:]
	d.hold("this term's appends", just(leader), lacking, func(m *wire.Message) bool {
		return m.Kind == wire.Append && m.Term == term && len(m.Entries) > 0
	})
	x.arm(leader)
	call := d.put(leader)
	x.guaranteed = func() bool { return call.OK }
	x.expose = func() {
		if group := with(lacking, leader); len(group) >= d.majority() {
			d.split(group)
			d.restart(leader)
			d.commit(group, 1)
		}
	}
	if !x.until(d.timeouts(2), func() bool { return call.Done }) || !call.OK {
		return false
	}
	x.idle(d.heartbeats(2))
	return true
}

// election replaces the leader, which hears nothing of it. The victim is the winner or one of its voters.
func (x *crashTest) election(winnerFails bool) bool {
	d := x.d
	old := d.settle()
	if old == raft.None {
		return false
	}
	from, rest := d.Trace().mark(), d.others(old)
	winner, victim := rest[0], rest[1]
	if winnerFails {
		victim = winner
	}
	d.split(rest)
	d.hold("appends", just(winner), d.voters(), func(m *wire.Message) bool { return m.Kind.FromLeader() })
	d.favor(winner)
	x.arm(victim)
	commits := func(e *event) bool { return e.leads(victim) || e.sentBy(victim, wire.VoteReply) && e.OK }
	x.guaranteed = func() bool { return d.Trace().count(from, commits) > 0 }
	x.expose = func() { askAgain(d, victim, old) }
	if !x.until(d.timeouts(patience), x.guaranteed) {
		return false
	}
	x.idle(d.heartbeats(1))
	return true
}

// askAgain restarts a voter together with a rival that has missed the election, and so campaigns in the same term.
func askAgain(d *tester, voter, rival raft.NodeID) {
	d.crash(rival) // it still believes that it is the leader
	d.split([]raft.NodeID{voter, rival})
	from := d.Trace().mark()
	d.favor(rival)
	d.restart(voter, rival)
	d.await(from, d.timeouts(patience/2)+d.bootTime(), func(e *event) bool {
		return e.sentBy(voter, wire.VoteReply) || e.sentBy(voter, wire.Vote)
	})
}

// truncate has a former leader replace its uncommitted entries.
func (x *crashTest) truncate() bool {
	d := x.d
	v := diverge(d, d.settle(), 1)
	if v == nil || d.Trace().Node(v.old).led.index <= v.base.index {
		return false
	}
	end := d.Trace().Node(v.leader).led
	x.arm(v.old)
	x.guaranteed = func() bool { return d.Trace().Acknowledged(v.old, end) }
	d.endFaults()
	if !x.until(d.timeouts(patience), x.guaranteed) {
		return false
	}
	x.idle(d.heartbeats(1))
	return true
}

// start has a follower recover from a power failure.
func (x *crashTest) start() bool {
	d := x.d
	leader := d.settle()
	if leader == raft.None {
		return false
	}
	victim := d.others(leader)[0]
	d.crash(victim)
	from := d.Trace().mark()
	x.arm(victim)
	d.restart(victim)
	if x.await(from, d.timeouts(patience)+d.bootTime(), func(e *event) bool { return e.follows(victim) }) == nil {
		return false
	}
	x.idle(d.moment())
	return true
}

// fallBehind cuts the power of a follower during the load that leads to a snapshot. It returns that node,
// or raft.None.
func (x *crashTest) fallBehind() raft.NodeID {
	d, writes := x.d, x.d.snapshotWrites()
	leader := d.settle()
	if leader == raft.None {
		return raft.None
	}
	follower, base := d.others(leader)[0], d.Trace().Node(leader).led
	d.crash(follower)
	d.awaitAbsence()
	if !d.fill(leader, writes) {
		d.restart(follower)
		return raft.None
	}
	// A leader that answers early may not have sent the entries yet, and a snapshot may be taken in the background.
	d.until(d.heartbeats(2), func() bool { return d.Trace().Node(leader).led.index-base.index >= int64(writes) })
	d.wait(d.heartbeats(2))
	x.missedUpTo = d.Trace().Node(leader).led.index
	d.awaitSnapshotTimer()
	return follower
}

// awaitSnapshot waits until a follower that fell behind is sent a snapshot, which it returns, or has caught up.
func (x *crashTest) awaitSnapshot(from mark, follower raft.NodeID) *event {
	first := x.d.await(from, x.d.timeouts(patience)+x.d.bootTime(), func(e *event) bool {
		return e.Kind == wire.Snapshot && e.To == follower || e.From == follower && e.acknowledges() >= x.missedUpTo
	})
	if first == nil || first.Kind != wire.Snapshot {
		return nil
	}
	return first
}

// install has a follower install a snapshot. After a crash that has left it without one, the same follower tries again.
func (x *crashTest) install() bool {
	d, follower := x.d, x.victim
	if !x.lacksSnapshot {
		follower = x.fallBehind()
	}
	if follower == raft.None {
		return false
	}
	x.lacksSnapshot = false
	from := d.Trace().mark()
	d.endFaults()
	d.restart(follower)
	snapshot := x.awaitSnapshot(from, follower)
	if snapshot == nil {
		return false
	}
	x.arm(follower)
	installed := func(e *event) bool {
		return !e.delivered && e.From == follower && e.acknowledges() >= max(snapshot.Index, 1)
	}
	x.guaranteed = func() bool { return d.Trace().count(snapshot.place, installed) > 0 }
	x.snapshotIndex = snapshot.Index
	if x.await(snapshot.place, d.timeouts(patience), installed) == nil {
		return false
	}
	x.idle(d.heartbeats(1))
	return true
}
