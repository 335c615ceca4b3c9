package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(220, membersFromLogs, rule.Rule{
	Name: "members-in-logs", Title: "members follow the log", Area: rule.Membership, Section: "dissertation §4.1",
	Nodes: 3, Needs: rule.Messages | rule.Writes | rule.Crashes | rule.Members, Later: true,
	About: "A node leads after it has caught up on a change, restarted, or lost a change; " +
		"a removed node joins again.",
	Statements: append(aboutVoters(), failure.RuleLatestConfig), Symptoms: append(lostWrites(), "progress"),
}, requires(wrongMembers, changeInBacklog, changeAtBoot, ownJoinAtBoot, changeTruncated, joinedAgain))

const (
	changeInBacklog = "leader(s) had caught up on a change"
	changeAtBoot    = "leader(s) had restarted with a change in the log"
	ownJoinAtBoot   = "leader(s) had restarted after joining"
	changeTruncated = "leader(s) had lost a change to a truncation"
	joinedAgain     = "node(s) joined again under one leader"
)

func membersFromLogs(d *tester) {
	const missed = "the change did not complete, a snapshot came between, or the node did not lead"
	small := limitedToThree(d, changeInBacklog)
	if !small {
		d.try(catchUpOnChange, missed, changeInBacklog, changeAtBoot)
	}
	if supports(d, opJoin, ownJoinAtBoot, joinedAgain) {
		d.try(restartJoiner, missed, ownJoinAtBoot)
	}
	if !d.Subject.Survives(subject.FaultWipe) {
		d.cannot(excluded(subject.FaultWipe).Reason, joinedAgain)
	}
	if supports(d, opRemove, changeTruncated, joinedAgain) {
		d.try(truncateChange, missed, changeTruncated)
		d.try(joinAgain, missed, joinedAgain)
	}
	if small { // last, because the removed node cannot return
		compaction := watchCompaction(d.driver, d.voters()[0])
		d.try(func(d *tester) { restartAfterRemoval(d, compaction.poll) }, missed, changeAtBoot)
	}
}

// restartAfterRemoval leaves two voters, and restarts the first unless it has compacted its log.
func restartAfterRemoval(d *tester, compacted func() bool) {
	id := d.voters()[0]
	if resize(d, 2, changeAtBoot) == raft.None || compacted() {
		return
	}
	d.crash(id)
	d.restart(id)
	showMembers(d, id, "restarted with a membership change in its log", changeAtBoot)
}

// catchUpOnChange changes the voters while one follower is down, and then restarts another.
func catchUpOnChange(d *tester) {
	leader := settleMembers(d)
	if leader == raft.None {
		return
	}
	others, from := d.others(leader), d.Trace().mark()
	late, restarted := others[0], others[1]
	compaction := watchCompaction(d.driver, restarted)
	d.crash(late)
	if !changeVoters(d, leader, late, restarted) || d.commit(d.running(), 1) != leader {
		return
	}
	d.restart(late)
	if !d.followed(leader, d.voters()) {
		return
	}
	inLog := !compaction.poll()
	d.crash(restarted)
	d.restart(restarted)
	if inLog {
		showMembers(d, restarted, "restarted with a membership change in its log", changeAtBoot)
	}
	if !installedSince(d, from, late) {
		showMembers(d, late, "received a membership change together with later entries", changeInBacklog)
	}
}

// latestJoiner returns the last voter that has joined, or raft.None.
func latestJoiner(d *tester) raft.NodeID {
	if voters := d.voters(); int(voters[len(voters)-1]) > d.Cluster().Nodes {
		return voters[len(voters)-1]
	}
	return raft.None
}

func restartJoiner(d *tester) {
	if settleMembers(d) == raft.None || latestJoiner(d) == raft.None {
		return
	}
	id := latestJoiner(d)
	d.crash(id)
	d.restart(id)
	showMembers(d, id, "joined and restarted", ownJoinAtBoot)
}

// truncateChange asks an isolated leader for a removal, whose entry its successor replaces.
func truncateChange(d *tester) {
	old := settleMembers(d)
	if old == raft.None || len(d.voters()) < 3 {
		return
	}
	rest, base := d.others(old), d.Trace().Node(old).led
	d.split(rest)
	removal := d.ask(opRemove, old, rest[0])
	if d.until(d.heartbeats(2), func() bool { return d.Trace().Node(old).led.index > base.index }) &&
		discardChange(d, removal) {
		showMembers(d, old, "lost the entry that would have removed "+rest[0].String(), changeTruncated)
	}
}

// discardChange has the other nodes replace the entry of a removal that only its leader has. It reports whether that
// node has then truncated its log, and the voters are as before.
func discardChange(d *tester, removal *request) bool {
	old, target := removal.change.At, removal.change.Target
	rest := without(d.voters(), old)
	d.split(rest)
	// The successor reaches the old leader before it can commit and compact, or it might send a snapshot instead.
	acks := d.hold("replies", rest, rest, kinds(wire.AppendReply))
	if next := d.leaderAmong(rest, d.timeouts(patience)); next != raft.None {
		d.split(rest, []raft.NodeID{next, old})
		d.until(d.heartbeats(1), func() bool { return d.Trace().Node(old).acked == d.Trace().Node(next).led })
		d.wait(d.moment()) // for that acknowledgement to arrive
	}
	d.release(acks)
	leader := d.commit(rest, 1)
	return leader != raft.None && d.followed(leader, rest) && settleMembers(d) != raft.None &&
		d.Watch().Members.Voter(target) && !installedSince(d, removal.from, old)
}

// joinAgain removes a node and adds it with an empty disk. The leader must forget how far it had come.
func joinAgain(d *tester) {
	leader, id := settleMembers(d), latestJoiner(d)
	if leader == id && id != raft.None && d.makeLeader(d.voters()[0]) {
		leader = d.leader()
	}
	term := d.Trace().Node(leader).led.term
	if leader == raft.None || leader == id || !perform(d, opRemove, leader, id) {
		return
	}
	from, had := d.Trace().mark(), d.Trace().Node(id).acked.index
	d.wipe(id)
	defer mentionHistory(d, id, "was removed, and added again with an empty disk")()
	joined := perform(d, opJoin, leader, id)
	sameLeader := d.Trace().Node(id).acked.term == term
	// A snapshot beyond its old log would also repair a leader's outdated record.
	covered := d.Trace().first(from, func(e *event) bool { return e.deliveredTo(id, wire.Snapshot) && e.Index >= had })
	if checkMembers(d, leader) && joined && covered == nil && (sameLeader || d.Trace().Node(leader).led.term == term) {
		d.saw(joinedAgain, 1)
	}
}
