package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(130, crashAfterVote, rule.Rule{
	Name: rule.DurableVotes, Title: "term and vote are durable", Area: rule.Durability, Section: "Figure 2", Nodes: 3,
	Needs: rule.Messages | rule.Crashes,
	About: "A node loses power as it grants a vote, as it wins, or as it accepts a new leader. A rival then asks " +
		"it in the same term.",
	Check: "durable-promises", Code: "term-forgotten",
	Statements: []string{failure.RulePersistVote, failure.RulePersistent},
},
	requires(secondVote, atRestartedVoter, atRestartedWinner),
	requires(lostTerm, termShown),
	requires(secondVote, afterRewrite),
)

const (
	afterRewrite = "rival(s) asked a voter after two restarts"
	termShown    = "restarted node(s) sent a term"
	slowWinShown = "winner(s) with a slow disk sent a term after a restart"
)

// crashAfterVote cuts the power in the instant of a message, because any later write may sync an earlier one. The vote
// is tested several times, with different winners, and with a term that is new to the voter or already saved.
func crashAfterVote(d *tester) {
	const unasked = "no rival campaigned in the same term after the restart"
	for i := 0; i < 2 && !d.Unsettled(); i++ {
		restartAndAsk(d, atRestartedVoter, i == 1)
	}
	d.try(func(d *tester) { restartAndAsk(d, atRestartedVoter, true) }, unasked, atRestartedVoter)
	d.try(func(d *tester) { restartAndAsk(d, afterRewrite, false) }, unasked, afterRewrite)
	restartAndAsk(d, atRestartedWinner, false)
	d.try(func(d *tester) { restartAndAsk(d, atRestartedWinner, true) }, unasked, atRestartedWinner)
	d.try(crashAfterNewTerm, "no restarted node campaigned", termShown)
	if d.allows(subject.FaultSlowDisk) && !d.Unsettled() {
		crashAfterWinning(d)
	}
}

// restartAndSettle starts the nodes that an earlier trial has left down.
func restartAndSettle(d *tester) raft.NodeID {
	d.restart(d.voters()...)
	return d.settle()
}

// restartAndAsk cuts the power of a voter as it grants a vote, or of the winner as it leads. A rival, which has not
// heard of the election, asks it in the same term after the restart. If deposed is set, the voter learns the term
// first.
func restartAndAsk(d *tester, what string, deposed bool) {
	old := restartAndSettle(d)
	if old == raft.None {
		return
	}
	from := d.Trace().mark()
	v, rival := electWithoutRival(d, old)
	if v == nil {
		return
	}
	winner, background := v.candidates[0], v.background
	v.background = func(m *wire.Message) bool {
		return background(m) && m.To != rival && (m.From != rival || m.Kind == wire.PreVote && m.To != old)
	}
	if deposed || d.sticky() {
		v.depose(d, old)
	}
	target := old
	if what == atRestartedWinner {
		target = winner
		if v.win(d, winner, without(d.voters(), winner, rival)) == nil {
			return
		}
		if beginsWithEntry(d, from, v.term) && !d.UsesOwnWrites() {
			d.moot(winnerHasNewerLog, what)
		}
	} else {
		d.only(v.background, requestsOf(winner, old))
		d.pace(evenClock, old)
		if d.await(from, d.heartbeats(1), func(e *event) bool { return e.From == old && e.grants() }) == nil {
			return
		}
	}
	if what == afterRewrite {
		rewriteFiles(d, target)
	}
	d.crash(target)
	earlier := d.Trace().sentSoFar(from, func(m *wire.Message) bool { return m.From == rival && m.To == target })
	d.isolateAll()
	d.restart(target)
	if deposed {
		d.pace(slowClock, target)
	}
	protects := d.sticky() && !d.preVotes() // a lease that it may have granted before its boot
	if protects {
		awaitProgram(d, target)
	}
	d.wait(d.bootTime())
	d.pace(slowClock, target)
	if d.preVotes() {
		// The rival's old requests find their connections dead, so that it dials again.
		d.only(earlier)
		d.runFor(lapseTime(d), target)
		d.pace(slowClock, target)
	} else if protects {
		n := d.Trace().refresh(target)
		d.runFor(max(lapseTime(d)+2*d.moment()-(n.clock-n.contact), 0), target)
	}
	asked := d.Trace().mark()
	d.restart(rival)
	d.pace(fastClock, rival)
	d.only(earlier, preVotesOf(rival), requestsOf(rival, target))
	d.await(asked, d.timeouts(2)+d.bootTime(), func(e *event) bool { return e.deliveredTo(target, wire.Vote) })
	d.pace(slowClock, target)
	d.wait(d.moment())
	d.tally(asked, func(t *trace, e *event) string {
		situation := secondRequest(t, e)
		if situation == "" || protects && t.reply(e) == nil {
			return ""
		}
		if what == afterRewrite { // the rewrite may have saved a vote that was not durable
			return afterRewrite
		}
		return situation
	})
}

// rewriteFiles has a node compact its log, if it can be asked to, and boot. Either may replace the file with its vote.
func rewriteFiles(d *tester, id raft.NodeID) {
	d.isolateAll()
	d.pace(slowClock, id)
	actions := d.Watch().Capabilities().Operator
	if server, ok := d.World().Process(id).(operator.Server); ok && actions != nil && actions.Snapshot != "" && !d.Over() {
		d.note("%v runs the action %s", id, actions.Snapshot)
		ended := false
		server.Run(actions.Snapshot, func(error) { ended = true }) // a node without a leader may refuse
		d.until(d.heartbeats(2), func() bool { return ended })
	}
	d.crash(id)
	d.restart(id)
	awaitProgram(d, id)
	d.wait(d.bootTime())
}

// awaitProgram waits for the first file operation of a node that has just been restarted. Its program starts some time
// after the boot, and its timers count from then.
func awaitProgram(d *tester, id raft.NodeID) {
	if d.World().Drive(id) == nil {
		return
	}
	started := false
	d.World().WatchFiles(id, func(fileop.Op) fileop.Outcome {
		started = true
		return fileop.Succeed
	})
	defer d.World().WatchFiles(id, nil)
	d.until(d.Cluster().ElectionTimeout.Min, func() bool { return started })
	n := d.Trace().refresh(id)
	n.contact = n.clock
}

// electWithoutRival opens an election with one candidate, and returns a second node that will campaign in the same term
// when the test lets it. That node is down, or has pre-votes whose delivery is held.
func electWithoutRival(d *tester, old raft.NodeID) (v *election, rival raft.NodeID) {
	from, followers := d.Trace().mark(), d.others(old)
	if !d.preVotes() {
		d.crash(followers[0])
		return openElection(d, old, followers[1:], 1), followers[0]
	}
	ids := readyVoters(d, old, followers, 2)
	if ids == nil {
		return nil, raft.None
	}
	first := timeOut(d, ids, 2)
	if first == nil {
		return nil, raft.None
	}
	d.only(func(m *wire.Message) bool { return m.Kind == wire.PreVote && m.From == first[1] && m.To != old })
	d.runFor(d.moment(), followers...)
	return campaign(d, from, first[:1]), first[1]
}

// crashAfterNewTerm lets a node learn a term from an append alone, and cuts its power as it accepts. The term is at
// least two ahead, so that a node which forgets it campaigns in an earlier one.
func crashAfterNewTerm(d *tester) {
	old := restartAndSettle(d)
	if old == raft.None {
		return
	}
	term, rest := d.Trace().Node(old).term, d.others(old)
	d.crash(old)
	votes := d.hold("votes", rest, rest, kinds(wire.VoteReply))
	d.await(d.Trace().mark(), d.timeouts(patience/2), func(e *event) bool { return e.Kind == wire.Vote && e.Term > term+1 })
	d.release(votes)
	if d.leaderAmong(rest, d.timeouts(patience)) == raft.None {
		return
	}
	from := d.Trace().mark()
	d.restart(old)
	if d.await(from, d.timeouts(patience)+d.bootTime(), func(e *event) bool { return e.follows(old) }) == nil {
		return
	}
	// The reply to a separate heartbeat does not bind the node to its term.
	d.await(from, d.timeouts(1), func(e *event) bool { return e.follows(old) && e.Kind == wire.AppendReply })
	if d.Trace().Node(old).term >= term+2 {
		crashed := d.Trace().mark()
		shown := d.crashAndListen(old)
		d.sawAt(d.Trace().logShown(crashed, old), termShown, shown)
	}
}

// crashAfterWinning lets a node with a slow disk campaign, and cuts its power as it begins to lead. If it has counted
// its own vote before saving it, it then campaigns in the same term again.
func crashAfterWinning(d *tester) {
	old := restartAndSettle(d)
	if old == raft.None {
		return
	}
	rest := d.others(old)
	undo := d.slowDisk(rest[0])
	d.split(rest)
	won := d.elect(rest[0], rest)
	undo()
	if won {
		d.saw(slowWinShown, d.crashAndListen(rest[0]))
	}
}
