package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(140, crashAfterAppend, rule.Rule{
	Name: rule.DurableEntries, Title: "entries are durable", Area: rule.Durability, Section: "Figure 2", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Crashes,
	About: "A follower loses power as it acknowledges new or replaced entries, and a leader as it answers the " +
		"client.",
	Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleSyncFirst},
	Symptoms: lostWrites(),
},
	requires(lostEntry, appendedShown, replacedShown),
	requires(either(lostWrite, lostOwnCopy), leaderCopy),
)

const (
	appendedShown = "follower log(s) checked after an append and a crash"
	replacedShown = "follower log(s) checked after a truncation and a crash"
	leaderCopy    = "write(s) depended on a restarted leader's copy"
)

// crashAfterAppend cuts the power in the instant of a reply, because any later write may sync an earlier one.
func crashAfterAppend(d *tester) {
	const silent = "no node's messages revealed its log after a restart"
	d.try(crashAppender, silent, appendedShown)
	if d.allows(subject.FaultSlowDisk) && !d.Unsettled() {
		crashDuringSync(d)
	}
	d.try(crashAfterTruncation, silent, replacedShown)
	d.try(crashLeader, "the restarted leader's write could not be checked", leaderCopy)
}

// crashAppender cuts the power of a follower as it acknowledges an entry.
func crashAppender(d *tester) {
	leader := d.settle()
	if leader != raft.None {
		crashAtAcknowledgement(d, leader, d.others(leader)[0], 1)
	}
}

// crashDuringSync gives a follower with a slow disk several appends, of which later ones may repeat an entry that it is
// still syncing.
func crashDuringSync(d *tester) {
	leader := d.settle()
	if leader != raft.None {
		follower := d.others(leader)[0]
		defer d.slowDisk(follower)()
		crashAtAcknowledgement(d, leader, follower, 2)
	}
}

func crashAtAcknowledgement(d *tester, leader, follower raft.NodeID, writes int) {
	from, base := d.Trace().mark(), d.Trace().Node(leader).led
	for range writes {
		d.put(leader)
	}
	acked := d.await(from, d.timeouts(2)+d.WriteDelay(1), func(e *event) bool {
		return !e.delivered && e.From == follower && e.acknowledges() > base.index
	})
	if acked != nil {
		countKeptLog(d, appendedShown, follower)
	}
}

// countKeptLog cuts the power of a node, and counts a situation if it then shows that it has kept its last entry.
func countKeptLog(d *tester, what string, id raft.NodeID) {
	from := d.Trace().mark()
	switch {
	case d.crashAndListen(id) == 0:
	case hidesLoss(d, from, id):
		d.cannot("a vote request's last index may be too high by one", what)
	default:
		d.sawAt(d.Trace().logShown(from, id), what, 1)
	}
}

// hidesLoss reports whether the log end that a node has shown since a mark also fits the loss of its last entry.
func hidesLoss(d *tester, from mark, id raft.NodeID) bool {
	request := d.Trace().logShown(from, id)
	return d.Watch().LastIndexInexact() && request != nil && request.Index <= request.node.acked.index
}

// crashAfterTruncation cuts the power of a node as it acknowledges entries that have replaced its own.
func crashAfterTruncation(d *tester) {
	v := diverge(d, d.settle(), 1, lengthen)
	if v != nil && d.Trace().Node(v.old).led.index > v.base.index && repair(d, v) {
		countKeptLog(d, replacedShown, v.old)
	}
}

// crashLeader cuts the power of a leader as it answers a client, when the write is on a bare majority. The nodes
// without it then elect a leader with its vote.
func crashLeader(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	term, lacking := d.Trace().Node(leader).term, d.others(leader)[d.majority()-1:]
	d.hold("this term's appends", just(leader), lacking, func(m *wire.Message) bool {
		return m.Kind.FromLeader() && m.Term == term
	})
	d.crawl(lacking...)
	if d.finish(d.timeouts(2), d.put(leader)) == 0 {
		return
	}
	// The wire checks know that the leader has counted its own copy only once it has announced the commit.
	announced := d.Trace().first(0, func(e *event) bool {
		return e.leads(leader) && e.Term == term && e.Commit >= d.Trace().Node(leader).led.index
	})
	d.crash(leader)
	group := with(lacking, leader)
	d.split(group)
	d.restart(leader)
	d.favor(raft.None)
	if len(group) < d.majority() {
		d.moot("in an even cluster, every majority includes a follower with the entry", leaderCopy)
	} else if d.commit(group, 1) != raft.None {
		d.sawAt(announced, leaderCopy, 1)
	}
}
