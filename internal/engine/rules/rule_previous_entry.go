package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(80, mismatchedAppends, rule.Rule{
	Name: rule.PreviousEntry, Title: "the previous entry matches", Area: rule.Replication, Section: "§5.3", Nodes: 3,
	Needs: rule.Messages | rule.Writes,
	About: "Leaders append to a follower whose log is too short, and to one whose log conflicts. It then shows its " +
		"log, and serves reads as the leader.",
	Check: "log-matching", Code: "accepted-without-previous",
	Statements: []string{failure.RuleConsistency, failure.RuleAckMatching, failure.RuleLogMatching},
	Symptoms: []string{
		"log-matching", situation.ClaimedUnreceived, "progress/follower-behind", "progress/follower-conflicts",
		"progress/follower-rejects", "progress/not-following", "progress/message-storm",
		"state-machine-safety/applied-different",
	},
},
	situation.Requires(situation.OnWire("log-matching", (*situation.Forgery).AcceptEntries), beyondLog, afterConflict),
	situation.Requires(situation.OnWire("durable-promises", (*situation.Forgery).KeepSuffix), suffixReplaced),
	situation.Requires(situation.WrongRead, repairedState),
	situation.Requires(situation.OnWire("log-matching", (*situation.Forgery).AcceptEntries), afterLaterTerm),
)

const (
	beyondLog      = "append(s) began beyond the follower's log"
	afterConflict  = "append(s) had a previous entry of another term"
	suffixReplaced = "follower log(s) checked after a longer log was replaced"
	repairedState  = "node(s) served reads after a repair of the log"
	afterLaterTerm = "append(s) had a previous entry of an earlier term than the follower's"
)

// mismatchedAppends has new leaders append to a follower whose log is too short, and to one whose log conflicts. A new
// leader assumes that every follower has its whole log.
func mismatchedAppends(d *situation.Tester) {
	const unanswered = "the follower did not answer that append"
	if d.Clients() == nil || d.Group() != nil || !d.ChecksReads() {
		d.Cannot("the client cannot read the leader's state", repairedState)
	}
	d.Try(appendBeyondLog, unanswered, beyondLog)
	raiseTerms(d)
	d.Try(appendAfterConflict, unanswered, afterConflict)
	d.Try(replaceSuffix, "no isolated leader's log outgrew that of its successor", suffixReplaced)
	d.Try(appendAfterConflict, "the repaired node was not elected", repairedState)
	d.Try(appendAfterLaterTerm, "the first of two isolated leaders was not elected again", afterLaterTerm)
}

// raiseTerms lets an isolated follower campaign until its term exceeds the length of the log. Terms are otherwise far
// lower than indexes, which hides a repair that takes one for the other. With PreVote, the term does not rise.
func raiseTerms(d *situation.Tester) {
	const laterEntries, highestTerm = 4 * driver.StaleWrites, 40
	leader := d.Settle()
	if leader == raftdef.None || d.PreVotes() {
		return
	}
	follower, goal := d.Others(leader)[0], d.Trace().Node(leader).Led.Index+laterEntries
	if goal > highestTerm {
		return
	}
	d.Split(nodeset.Without(d.Voters(), follower))
	d.Pace(driver.FastClock, follower)
	for term := d.Trace().Node(follower).Term; int64(term) < goal; term = d.Trace().Node(follower).Term {
		if !d.Until(d.Timeouts(2), func() bool { return d.Trace().Node(follower).Term > term }) {
			return
		}
	}
}

// appendAfterLaterTerm gives two leaders in turn entries that reach no other node, and elects the first again. The
// second then has a later term at the previous index, so a follower that compares the terms by order accepts.
func appendAfterLaterTerm(d *situation.Tester) {
	first := d.Settle()
	if first == raftdef.None {
		return
	}
	rest := d.Others(first)
	second := rest[0]
	d.Split(rest)
	_, base := d.StartWrites(first, 1)
	d.Wait(d.Moment())
	tail := d.Trace().Node(first).Led.Index
	ofFirstTerm := func(m *wire.Message) bool { return m.Kind.FromLeader() && m.Term == base.Term }
	outdated := d.Hold("this term's appends", nodeset.Just(first), rest, ofFirstTerm)
	appends := d.Hold("appends", nodeset.Just(second), d.Voters(), trace.FromLeader)
	if !d.Elect(second, rest) {
		return
	}
	calls, _ := d.StartWrites(second, driver.StaleWrites)
	d.Wait(d.Heartbeats(1))
	d.Expire(second) // as in dismissClients
	d.Finish(d.Moment(), calls...)
	group := nodeset.Without(d.Voters(), second)
	d.Split(group)
	if d.Allows(subject.FaultCrash) {
		d.Crash(first) // which ends its leadership, and leaves its appends in dead connections
		d.Restart(first)
		d.Wait(d.BootTime())
	} else {
		// An entry that has reached the second leader might be in its log, which would excuse a wrong answer.
		d.Hold("this term's appends", nodeset.Just(first), nodeset.Just(second), ofFirstTerm)
		d.Release(outdated) // the voters reject them, and so depose it
		d.Wait(d.Heartbeats(1))
	}
	// A write follows the election, because accepting an empty append acknowledges nothing.
	if !d.Elect(first, group) || d.Commit(group, 1) != first {
		return
	}
	from := d.Trace().Mark()
	d.Split(d.Voters())
	d.Release(appends)
	if !d.Followed(first, d.Voters()) {
		return
	}
	d.Tally(from, func(t *trace.Trace, e *trace.Event) string {
		// The second leader has appended its writes, even if it has sent none while its first append was unanswered.
		conflicts := e.Index > base.Index && e.Index <= tail && e.Node.Led.Term > base.Term
		if e.DeliveredTo(second, wire.Append) && e.From == first && e.Term > e.Node.Led.Term && conflicts && t.Handled(e) {
			return afterLaterTerm
		}
		return ""
	})
}

func appendBeyondLog(d *situation.Tester) {
	leader, short := leaveBehind(d)
	if leader == raftdef.None || d.Commit(nodeset.Without(d.Voters(), short), 1) != leader {
		return
	}
	if from := d.Trace().Mark(); appendTo(d, short, leader) {
		d.Tally(from, mismatch(short, trace.Position{}))
	}
}

func appendAfterConflict(d *situation.Tester) {
	defer d.BeginTrial(suffixReplaced, repairedState)() // the repair that follows replaces a suffix too
	v := diverge(d, d.Settle(), 1, lengthen, dismissClients)
	if v == nil {
		return
	}
	from := d.Trace().Mark()
	if appendTo(d, v.old, v.leader) && d.Tally(from, mismatch(v.old, v.base)) > 0 {
		readAsLeader(d, v.old)
	}
}

// dismissClients ends the wait of the old leader's clients. A node that keeps its conflicting entries would otherwise
// answer them, and fail for that symptom first.
func dismissClients(d *situation.Tester, v *divergence) {
	if d.Clients() != nil && driver.Pending(v.calls) > 0 {
		d.Until(d.Heartbeats(1), func() bool { return d.Trace().Node(v.old).Led.Index > v.base.Index })
		d.Expire(v.old)
		d.Finish(d.Moment(), v.calls...)
	}
}

// appendTo replaces the leader by one that writes to a lagging node, and reports whether it did. That node then shows
// its log.
func appendTo(d *situation.Tester, lagging, leader raftdef.NodeID) bool {
	group := nodeset.Without(d.Voters(), leader)
	d.Split(group)
	d.Elect(nodeset.Without(group, lagging)[0], group)
	successor := d.Commit(nodeset.Without(group, lagging), 1)
	if successor == raftdef.None {
		return false
	}
	d.Followed(successor, group)
	d.Split(nodeset.Without(d.Voters(), lagging))
	d.Listen(nodeset.Just(lagging))
	return true
}

// mismatch classifies the appends that a node can refuse only because of the previous entry. If base is not zero, the
// node has led that term, and its entries after base have been replaced.
func mismatch(id raftdef.NodeID, base trace.Position) situation.Classifier {
	return func(t *trace.Trace, e *trace.Event) string {
		end := e.Node.End()
		switch {
		case !e.DeliveredTo(id, wire.Append) || !t.Handled(e) || e.Term < e.Node.Term || e.Term <= end.Term:
		case base.Term == 0 && e.Index > end.Index:
			return beyondLog
		case base.Term == end.Term && e.Index > base.Index && e.Index <= end.Index:
			return afterConflict
		}
		return ""
	}
}

// repair lets the old leader of a divergence follow its successor, up to the instant of its first acknowledgement of
// the new entries. It reports whether appends have led to that. A snapshot replaces the log by other code, so it
// shows nothing about truncation.
func repair(d *situation.Tester, v *divergence) bool {
	from := d.Trace().Mark()
	d.EndFaults()
	acknowledged := d.Await(from, d.Timeouts(driver.Patience), func(e *trace.Event) bool {
		return !e.Delivered && e.From == v.old && e.Acknowledges() > v.base.Index
	})
	snapshot := d.Trace().First(from, func(e *trace.Event) bool { return e.DeliveredTo(v.old, wire.Snapshot) })
	return acknowledged != nil && snapshot == nil
}

// replaceSuffix replaces a node's last entries by fewer ones. It must also drop those that nothing overwrites.
func replaceSuffix(d *situation.Tester) {
	v := diverge(d, d.Settle(), 1, lengthen, dismissClients)
	if v == nil {
		return
	}
	stale := d.Trace().Node(v.old).Led
	if !repair(d, v) {
		return
	}
	d.Split(v.rest)
	from := d.Trace().Mark()
	if d.Listen(nodeset.Just(v.old)) > 0 && stale.Index > d.Trace().Node(v.old).Acked.Index {
		d.SawAt(d.Trace().LogShown(from, v.old), suffixReplaced, 1)
	}
	readAsLeader(d, v.old)
}

// readAsLeader counts a situation if a repaired node serves reads.
func readAsLeader(d *situation.Tester, id raftdef.NodeID) {
	if servesReads(d, id) {
		d.Saw(repairedState, 1)
	}
}

// servesReads elects a node, reads every key there, and reports whether it answered. A follower that has applied
// entries which were then replaced shows that only in its answers.
func servesReads(d *situation.Tester, id raftdef.NodeID) bool {
	if d.Clients() == nil || d.Group() != nil || !d.ChecksReads() {
		return false
	}
	leader := d.Settle()
	if leader == raftdef.None {
		return false
	}
	if leader != id {
		group := nodeset.Without(d.Voters(), leader)
		d.Split(group)
		d.Elect(id, group)
	}
	if d.Settle() != id || !d.ReadKeys() || d.Leader() != id {
		return false
	}
	d.CheckHistory()
	return true
}
