package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(80, mismatchedAppends, rule.Rule{
	Name: rule.PreviousEntry, Title: "the previous entry matches", Area: rule.Replication, Section: "§5.3", Nodes: 3,
	Needs: rule.Messages | rule.Writes,
	About: "Leaders append to a follower whose log is too short, and to one whose log conflicts. It then shows its " +
		"log, and serves reads as the leader.",
	Check: "log-matching", Code: "accepted-without-previous",
	Statements: []string{failure.RuleConsistency, failure.RuleAckMatching, failure.RuleLogMatching},
	Symptoms:   []string{"log-matching", claimedUnreceived},
},
	requires(onWire("log-matching", (*forgery).acceptEntries), beyondLog, afterConflict),
	requires(onWire("durable-promises", (*forgery).keepSuffix), suffixReplaced),
	requires(wrongRead, repairedState),
)

const (
	beyondLog      = "append(s) began beyond the follower's log"
	afterConflict  = "append(s) had a previous entry of another term"
	suffixReplaced = "follower log(s) checked after a longer log was replaced"
	repairedState  = "node(s) served reads after a repair of the log"
)

// mismatchedAppends has new leaders append to a follower whose log is too short, and to one whose log conflicts. A new
// leader assumes that every follower has its whole log.
func mismatchedAppends(d *tester) {
	const unanswered = "the follower did not answer that append"
	if d.Clients() == nil || d.Group() != nil || !d.checksReads() {
		d.cannot("the client cannot read the leader's state", repairedState)
	}
	d.try(appendBeyondLog, unanswered, beyondLog)
	d.try(appendAfterConflict, unanswered, afterConflict)
	d.try(replaceSuffix, "no isolated leader's log outgrew that of its successor", suffixReplaced)
	d.try(appendAfterConflict, "the repaired node was not elected", repairedState)
}

func appendBeyondLog(d *tester) {
	leader, short := leaveBehind(d)
	if leader == raft.None || d.commit(without(d.voters(), short), 1) != leader {
		return
	}
	if from := d.Trace().mark(); appendTo(d, short, leader) {
		d.tally(from, mismatch(short, position{}))
	}
}

func appendAfterConflict(d *tester) {
	defer d.beginTrial(suffixReplaced, repairedState)() // the repair that follows replaces a suffix too
	v := diverge(d, d.settle(), 1, lengthen, dismissClients)
	if v == nil {
		return
	}
	from := d.Trace().mark()
	if appendTo(d, v.old, v.leader) && d.tally(from, mismatch(v.old, v.base)) > 0 {
		readAsLeader(d, v.old)
	}
}

// dismissClients ends the wait of the old leader's clients. A node that keeps its conflicting entries would otherwise
// answer them, and fail for that symptom first.
func dismissClients(d *tester, v *divergence) {
	if d.Clients() != nil && pending(v.calls) > 0 {
		d.until(d.heartbeats(1), func() bool { return d.Trace().Node(v.old).led.index > v.base.index })
		d.expire(v.old)
		d.finish(d.moment(), v.calls...)
	}
}

// appendTo replaces the leader by one that writes to a lagging node, and reports whether it did. That node then shows
// its log.
func appendTo(d *tester, lagging, leader raft.NodeID) bool {
	group := without(d.voters(), leader)
	d.split(group)
	d.elect(without(group, lagging)[0], group)
	successor := d.commit(without(group, lagging), 1)
	if successor == raft.None {
		return false
	}
	d.followed(successor, group)
	d.split(without(d.voters(), lagging))
	d.listen(just(lagging))
	return true
}

// mismatch classifies the appends that a node can refuse only because of the previous entry. If base is not zero, the
// node has led that term, and its entries after base have been replaced.
func mismatch(id raft.NodeID, base position) classifier {
	return func(t *trace, e *event) string {
		end := e.node.end()
		switch {
		case !e.deliveredTo(id, wire.Append) || !t.handled(e) || e.Term < e.node.term || e.Term <= end.term:
		case base.term == 0 && e.Index > end.index:
			return beyondLog
		case base.term == end.term && e.Index > base.index && e.Index <= end.index:
			return afterConflict
		}
		return ""
	}
}

// repair lets the old leader of a divergence follow its successor, up to the instant of its first acknowledgement of
// the new entries. It reports whether that came.
func repair(d *tester, v *divergence) bool {
	from := d.Trace().mark()
	d.endFaults()
	return d.await(from, d.timeouts(patience), func(e *event) bool {
		return !e.delivered && e.From == v.old && e.acknowledges() > v.base.index
	}) != nil
}

// replaceSuffix replaces a node's last entries by fewer ones. It must also drop those that nothing overwrites.
func replaceSuffix(d *tester) {
	v := diverge(d, d.settle(), 1, lengthen, dismissClients)
	if v == nil {
		return
	}
	stale := d.Trace().Node(v.old).led
	if !repair(d, v) {
		return
	}
	d.split(v.rest)
	from := d.Trace().mark()
	if d.listen(just(v.old)) > 0 && stale.index > d.Trace().Node(v.old).acked.index {
		d.sawAt(d.Trace().logShown(from, v.old), suffixReplaced, 1)
	}
	readAsLeader(d, v.old)
}

// readAsLeader elects a node, and reads every key there. A follower that has applied entries which were then replaced
// shows that only in its answers.
func readAsLeader(d *tester, id raft.NodeID) {
	if d.Clients() == nil || d.Group() != nil || !d.checksReads() {
		return
	}
	leader := d.settle()
	if leader == raft.None {
		return
	}
	if leader != id {
		group := without(d.voters(), leader)
		d.split(group)
		d.elect(id, group)
	}
	if d.settle() == id && d.readKeys() && d.leader() == id {
		d.CheckHistory()
		d.saw(repairedState, 1)
	}
}
