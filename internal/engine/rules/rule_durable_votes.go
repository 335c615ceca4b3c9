package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/linux/fileop"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(130, crashAfterVote, rule.Rule{
	Name: rule.DurableVotes, Title: "term and vote are durable", Area: rule.Durability, Section: "Figure 2", Nodes: 3,
	Needs: rule.Messages | rule.Crashes,
	About: "A node loses power as it grants a vote, as it wins, or as it accepts a new leader. A rival then asks " +
		"it in the same term.",
	Check: "durable-promises", Code: "term-forgotten",
	Statements: []string{failure.RulePersistVote, failure.RulePersistent},
},
	situation.Requires(situation.SecondVote, atRestartedVoter, atRestartedWinner),
	situation.Requires(situation.LostTerm, termShown),
	situation.Requires(situation.SecondVote, afterRewrite),
)

const (
	afterRewrite = "rival(s) asked a voter after two restarts"
	termShown    = "restarted node(s) sent a term"
	slowWinShown = "winner(s) with a slow disk sent a term after a restart"
)

// crashAfterVote cuts the power in the instant of a message, because any later write may sync an earlier one. The vote
// is tested several times, with different winners, and with a term that is new to the voter or already saved.
func crashAfterVote(d *situation.Tester) {
	const unasked = "no rival campaigned in the same term after the restart"
	for i := 0; i < 2 && !d.Unsettled(); i++ {
		restartAndAsk(d, atRestartedVoter, i == 1)
	}
	d.Try(func(d *situation.Tester) { restartAndAsk(d, atRestartedVoter, true) }, unasked,
		atRestartedVoter)
	d.Try(func(d *situation.Tester) { restartAndAsk(d, afterRewrite, false) }, unasked, afterRewrite)
	restartAndAsk(d, atRestartedWinner, false)
	d.Try(func(d *situation.Tester) { restartAndAsk(d, atRestartedWinner, true) }, unasked,
		atRestartedWinner)
	d.Try(crashAfterNewTerm, "no restarted node campaigned", termShown)
	if d.Allows(subject.FaultSlowDisk) && !d.Unsettled() {
		crashAfterWinning(d)
	}
}

// restartAndSettle starts the nodes that an earlier trial has left down.
func restartAndSettle(d *situation.Tester) raftdef.NodeID {
	d.Restart(d.Voters()...)
	return d.Settle()
}

// restartAndAsk cuts the power of a voter as it grants a vote, or of the winner as it leads. A rival, which has not
// heard of the election, asks it in the same term after the restart. If deposed is set, the voter learns the term
// first.
func restartAndAsk(d *situation.Tester, what string, deposed bool) {
	old := restartAndSettle(d)
	if old == raftdef.None {
		return
	}
	from := d.Trace().Mark()
	v, rival := electWithoutRival(d, old)
	if v == nil {
		return
	}
	winner, background := v.Candidates[0], v.Background
	v.Background = func(m *wire.Message) bool {
		return background(m) && m.To != rival && (m.From != rival || m.Kind == wire.PreVote && m.To != old)
	}
	if deposed || d.Sticky() {
		v.Depose(d, old)
	}
	target := old
	if what == atRestartedWinner {
		target = winner
		if v.Win(d, winner, nodeset.Without(d.Voters(), winner, rival)) == nil {
			return
		}
		if situation.BeginsWithEntry(d, from, v.Term) && !d.UsesOwnWrites() {
			d.Moot(situation.WinnerHasNewerLog, what)
		}
	} else {
		d.Only(v.Background, situation.RequestsOf(winner, old))
		d.Pace(driver.EvenClock, old)
		if d.Await(from, d.Heartbeats(1), func(e *trace.Event) bool { return e.From == old && e.Grants() }) == nil {
			return
		}
	}
	if what == afterRewrite {
		rewriteFiles(d, target)
	}
	d.Crash(target)
	earlier := d.Trace().SentSoFar(from, func(m *wire.Message) bool { return m.From == rival && m.To == target })
	d.IsolateAll()
	d.Restart(target)
	if deposed {
		d.Pace(driver.SlowClock, target)
	}
	protects := d.Sticky() && !d.PreVotes() // a lease that it may have granted before its boot
	if protects {
		awaitProgram(d, target)
	}
	d.Wait(d.BootTime())
	d.Pace(driver.SlowClock, target)
	if d.PreVotes() {
		// The rival's old requests find their connections dead, so that it dials again.
		d.Only(earlier)
		d.RunFor(situation.LapseTime(d), target)
		d.Pace(driver.SlowClock, target)
	} else if protects {
		n := d.Trace().Refresh(target)
		d.RunFor(max(situation.LapseTime(d)+2*d.Moment()-(n.Clock-n.Contact), 0), target)
	}
	asked := d.Trace().Mark()
	d.Restart(rival)
	d.Pace(driver.FastClock, rival)
	d.Only(earlier, situation.PreVotesOf(rival), situation.RequestsOf(rival, target))
	request := d.Await(asked, d.Timeouts(2)+d.BootTime(), func(e *trace.Event) bool {
		return e.DeliveredTo(target, wire.Vote)
	})
	d.Pace(driver.SlowClock, target)
	d.Wait(d.Moment())
	if request != nil && !d.Trace().Handled(request) { // the winner's entries must not overtake a slow handler
		d.Until(d.Heartbeats(1), func() bool { return d.Trace().Handled(request) })
	}
	d.Tally(asked, func(t *trace.Trace, e *trace.Event) string {
		situation := secondRequest(t, e)
		if situation == "" || protects && t.Reply(e) == nil {
			return ""
		}
		if what == afterRewrite { // the rewrite may have saved a vote that was not durable
			return afterRewrite
		}
		return situation
	})
}

// rewriteFiles has a node compact its log, if it can be asked to, and boot. Either may replace the file with its vote.
func rewriteFiles(d *situation.Tester, id raftdef.NodeID) {
	d.IsolateAll()
	d.Pace(driver.SlowClock, id)
	if actions := d.Watch().Capabilities().Operator; actions != nil && actions.Snapshot != "" {
		d.Until(d.Heartbeats(2), d.RequestSnapshots(id))
	}
	d.Crash(id)
	d.Restart(id)
	awaitProgram(d, id)
	d.Wait(d.BootTime())
}

// awaitProgram waits for the first file operation of a node that has just been restarted. Its program starts some time
// after the boot, and its timers count from then.
func awaitProgram(d *situation.Tester, id raftdef.NodeID) {
	if d.World().Drive(id) == nil {
		return
	}
	started := false
	d.World().WatchFiles(id, func(op fileop.Op) fileop.Outcome {
		started = started || op.Kind != fileop.Open && op.Kind != fileop.List
		return fileop.Succeed
	})
	defer d.World().WatchFiles(id, nil)
	d.Until(d.Cluster().ElectionTimeout.Min, func() bool { return started })
	n := d.Trace().Refresh(id)
	n.Contact = n.Clock
}

// electWithoutRival opens an election with one candidate, and returns a second node that will campaign in the same term
// when the test lets it. That node is down, or has pre-votes whose delivery is held.
func electWithoutRival(d *situation.Tester, old raftdef.NodeID) (v *situation.Election, rival raftdef.NodeID) {
	from, followers := d.Trace().Mark(), d.Others(old)
	if !d.PreVotes() {
		d.Crash(followers[0])
		return situation.OpenElection(d, old, followers[1:], 1), followers[0]
	}
	ids := situation.ReadyVoters(d, old, followers, 2)
	if ids == nil {
		return nil, raftdef.None
	}
	first := situation.TimeOut(d, ids, 2)
	if first == nil {
		return nil, raftdef.None
	}
	d.Only(func(m *wire.Message) bool { return m.Kind == wire.PreVote && m.From == first[1] && m.To != old })
	d.RunFor(d.Moment(), followers...)
	return situation.Campaign(d, from, first[:1]), first[1]
}

// crashAfterNewTerm lets a node learn a term from an append alone, and cuts its power as it accepts. The term is at
// least two ahead, so that a node which forgets it campaigns in an earlier one.
func crashAfterNewTerm(d *situation.Tester) {
	old := restartAndSettle(d)
	if old == raftdef.None {
		return
	}
	term, rest := d.Trace().Node(old).Term, d.Others(old)
	d.Crash(old)
	votes := d.Hold("votes", rest, rest, trace.Kinds(wire.VoteReply))
	d.Await(d.Trace().Mark(), d.Timeouts(driver.Patience/2), func(e *trace.Event) bool {
		return e.Kind == wire.Vote && e.Term > term+1
	})
	d.Release(votes)
	if d.LeaderAmong(rest, d.Timeouts(driver.Patience)) == raftdef.None {
		return
	}
	from := d.Trace().Mark()
	d.Restart(old)
	if d.Await(from, d.Timeouts(driver.Patience)+d.BootTime(), func(e *trace.Event) bool {
		return e.Follows(old)
	}) == nil {
		return
	}
	// The reply to a separate heartbeat does not bind the node to its term.
	d.Await(from, d.Timeouts(1), func(e *trace.Event) bool { return e.Follows(old) && e.Kind == wire.AppendReply })
	if d.Trace().Node(old).Term >= term+2 {
		crashed := d.Trace().Mark()
		shown := d.CrashAndListen(old)
		d.SawAt(d.Trace().LogShown(crashed, old), termShown, shown)
	}
}

// crashAfterWinning lets a node with a slow disk campaign, and cuts its power as it begins to lead. If it has counted
// its own vote before saving it, it then campaigns in the same term again.
func crashAfterWinning(d *situation.Tester) {
	old := restartAndSettle(d)
	if old == raftdef.None {
		return
	}
	rest := d.Others(old)
	undo := d.SlowDisk(rest[0])
	d.Split(rest)
	won := d.Elect(rest[0], rest)
	undo()
	if won {
		d.Saw(slowWinShown, d.CrashAndListen(rest[0]))
	}
}
