package membership

import (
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

var _ = situation.Define(220, membersFromLogs, rule.Rule{
	Name: "members-in-logs", Title: "members follow the log", Area: rule.Membership, Section: "dissertation §4.1",
	Nodes: 3, Needs: rule.Messages | rule.Writes | rule.Crashes | rule.Members, Later: true,
	About: "A node leads after it has caught up on a change, restarted, or lost a change; " +
		"a removed node joins again.",
	Statements: append(aboutVoters(), failure.RuleLatestConfig), Symptoms: append(situation.LostWrites(), "progress"),
}, situation.Requires(situation.WrongMembers,
	changeInBacklog, changeAtBoot, ownJoinAtBoot, changeTruncated, joinedAgain),
	situation.RequiresOfDesign(situation.Armed(newAddressIgnored), movedByJoining),
	situation.RequiresOfDesign(situation.Armed(newAddressIgnored), movedInPlace))

const (
	changeInBacklog = "leader(s) had caught up on a change"
	changeAtBoot    = "leader(s) had restarted with a change in the log"
	ownJoinAtBoot   = "leader(s) had restarted after joining"
	changeTruncated = "leader(s) had lost a change to a truncation"
	joinedAgain     = "node(s) joined again under one leader"
)

func membersFromLogs(d *situation.Tester) {
	const missed = "the change did not complete, a snapshot came between, or the node did not lead"
	small := limitedToThree(d, changeInBacklog)
	if !small {
		d.Try(catchUpOnChange, missed, changeInBacklog, changeAtBoot)
	}
	if supports(d, driver.OpJoin, ownJoinAtBoot, joinedAgain) {
		d.Try(restartJoiner, missed, ownJoinAtBoot)
	}
	if !d.Subject.Survives(subject.FaultWipe) {
		d.Cannot(driver.Excluded(subject.FaultWipe).Reason, joinedAgain)
	}
	if supports(d, driver.OpRemove, changeTruncated, joinedAgain) {
		d.Try(truncateChange, missed, changeTruncated)
		d.Try(joinAgain, missed, joinedAgain)
	}
	tryNewAddresses(d)
	if small { // last, because the removed node cannot return
		compaction := probe.WatchCompaction(d.Driver, d.Voters()[0])
		d.Try(func(d *situation.Tester) { restartAfterRemoval(d, compaction.Poll) }, missed, changeAtBoot)
	}
}

// restartAfterRemoval leaves two voters, and restarts the first unless it has compacted its log.
func restartAfterRemoval(d *situation.Tester, compacted func() bool) {
	id := d.Voters()[0]
	if resize(d, 2, changeAtBoot) == raftdef.None || compacted() {
		return
	}
	d.Crash(id)
	d.Restart(id)
	showMembers(d, id, "restarted with a membership change in its log", changeAtBoot)
}

// catchUpOnChange changes the voters while one follower is down, and then restarts another.
func catchUpOnChange(d *situation.Tester) {
	leader := settleMembers(d)
	if leader == raftdef.None {
		return
	}
	others, from := d.Others(leader), d.Trace().Mark()
	late, restarted := others[0], others[1]
	compaction := probe.WatchCompaction(d.Driver, restarted)
	d.Crash(late)
	if !changeVoters(d, leader, late, restarted) || d.Commit(d.Running(), 1) != leader {
		return
	}
	d.Restart(late)
	if !d.Followed(leader, d.Voters()) {
		return
	}
	inLog := !compaction.Poll()
	d.Crash(restarted)
	d.Restart(restarted)
	if inLog {
		showMembers(d, restarted, "restarted with a membership change in its log", changeAtBoot)
	}
	if !installedSince(d, from, late) {
		showMembers(d, late, "received a membership change together with later entries", changeInBacklog)
	}
}

// latestJoiner returns the last voter that has joined, or raftdef.None.
func latestJoiner(d *situation.Tester) raftdef.NodeID {
	if voters := d.Voters(); int(voters[len(voters)-1]) > d.Cluster().Nodes {
		return voters[len(voters)-1]
	}
	return raftdef.None
}

func restartJoiner(d *situation.Tester) {
	if settleMembers(d) == raftdef.None || latestJoiner(d) == raftdef.None {
		return
	}
	id := latestJoiner(d)
	d.Crash(id)
	d.Restart(id)
	showMembers(d, id, "joined and restarted", ownJoinAtBoot)
}

// truncateChange asks an isolated leader for a removal, whose entry its successor replaces.
func truncateChange(d *situation.Tester) {
	old := settleMembers(d)
	if old == raftdef.None || len(d.Voters()) < 3 {
		return
	}
	rest, base := d.Others(old), d.Trace().Node(old).Led
	d.Split(rest)
	removal := d.Ask(driver.OpRemove, old, rest[0])
	if d.Until(d.Heartbeats(2), func() bool { return d.Trace().Node(old).Led.Index > base.Index }) &&
		discardChange(d, removal) {
		showMembers(d, old, "lost the entry that would have removed "+rest[0].String(), changeTruncated)
	}
}

// discardChange has the other nodes replace the entry of a removal that only its leader has. It reports whether that
// node has then truncated its log, and the voters are as before.
func discardChange(d *situation.Tester, removal *driver.Request) bool {
	if removal.Change == nil { // the run had ended
		return false
	}
	old, target := removal.Change.At, removal.Change.Target
	rest := nodeset.Without(d.Voters(), old)
	d.Split(rest)
	// The successor reaches the old leader before it can commit and compact, or it might send a snapshot instead.
	acks := d.Hold("replies", rest, rest, trace.Kinds(wire.AppendReply))
	if next := d.LeaderAmong(rest, d.Timeouts(driver.Patience)); next != raftdef.None {
		d.Split(rest, []raftdef.NodeID{next, old})
		d.Until(d.Heartbeats(1), func() bool { return d.Trace().Node(old).Acked == d.Trace().Node(next).Led })
		d.Wait(d.Moment()) // for that acknowledgement to arrive
	}
	d.Release(acks)
	leader := d.Commit(rest, 1)
	return leader != raftdef.None && d.Followed(leader, rest) && settleMembers(d) != raftdef.None &&
		d.Watch().Members.Voter(target) && !installedSince(d, removal.From, old)
}

// removeJoiner has another node remove the latest joiner. The leader is raftdef.None if that has failed.
func removeJoiner(d *situation.Tester) (leader, id raftdef.NodeID) {
	leader, id = settleMembers(d), latestJoiner(d)
	if leader == id && id != raftdef.None && d.Lead(d.Voters()[0]) {
		leader = d.Leader()
	}
	if leader == raftdef.None || leader == id || !perform(d, driver.OpRemove, leader, id) {
		return raftdef.None, id
	}
	return leader, id
}

// joinAgain removes a node and adds it with an empty disk. The leader must forget how far it had come.
func joinAgain(d *situation.Tester) {
	leader, id := removeJoiner(d)
	if leader == raftdef.None {
		return
	}
	term := d.Trace().Node(leader).Led.Term
	from, had := d.Trace().Mark(), d.Trace().Node(id).Acked.Index
	d.Wipe(id)
	defer mentionHistory(d, id, "was removed, and added again with an empty disk")()
	joined := perform(d, driver.OpJoin, leader, id)
	sameLeader := d.Trace().Node(id).Acked.Term == term
	checked := situation.CheckMembers(d, leader) // a join may be confirmed before the node has received anything
	// A snapshot beyond its old log would also repair a leader's outdated record.
	covered := d.Trace().First(from, func(e *trace.Event) bool {
		return e.DeliveredTo(id, wire.Snapshot) && e.Index >= had
	})
	if checked && joined && covered == nil && (sameLeader || d.Trace().Node(leader).Led.Term == term) {
		d.Saw(joinedAgain, 1)
	}
}
