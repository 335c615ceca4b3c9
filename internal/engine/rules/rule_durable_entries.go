package rules

import (
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(140, crashAfterAppend, rule.Rule{
	Name: rule.DurableEntries, Title: "entries are durable", Area: rule.Durability, Section: "Figure 2", Nodes: 3,
	Needs: rule.Messages | rule.Writes | rule.Crashes,
	About: "A follower loses power as it acknowledges new or replaced entries, and a leader as it answers the " +
		"client.",
	Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleSyncFirst},
	Symptoms: situation.LostWrites(),
},
	situation.Requires(situation.LostEntry, appendedShown, replacedShown),
	situation.Requires(situation.Either(situation.LostWrite, situation.LostOwnCopy), leaderCopy),
)

const (
	appendedShown = "follower log(s) checked after an append and a crash"
	replacedShown = "follower log(s) checked after a truncation and a crash"
	leaderCopy    = "write(s) depended on a restarted leader's copy"
)

// crashAfterAppend cuts the power in the instant of a reply, because any later write may sync an earlier one.
func crashAfterAppend(d *situation.Tester) {
	const silent = "no node's messages revealed its log after a restart"
	d.Try(crashAppender, silent, appendedShown)
	if d.Allows(subject.FaultSlowDisk) && !d.Unsettled() {
		crashDuringSync(d)
	}
	d.Try(crashAfterTruncation, silent, replacedShown)
	d.Try(crashLeader, "the restarted leader's write could not be checked", leaderCopy)
}

// crashAppender cuts the power of a follower as it acknowledges an entry.
func crashAppender(d *situation.Tester) {
	leader := d.Settle()
	if leader != raftdef.None {
		crashAtAcknowledgement(d, leader, d.Others(leader)[0], 1)
	}
}

// crashDuringSync gives a follower with a slow disk several appends, of which later ones may repeat an entry that it is
// still syncing.
func crashDuringSync(d *situation.Tester) {
	leader := d.Settle()
	if leader != raftdef.None {
		follower := d.Others(leader)[0]
		defer d.SlowDisk(follower)()
		crashAtAcknowledgement(d, leader, follower, 2)
	}
}

func crashAtAcknowledgement(d *situation.Tester, leader, follower raftdef.NodeID, writes int) {
	from, base := d.Trace().Mark(), d.Trace().Node(leader).Led
	for range writes {
		d.Put(leader)
	}
	acked := d.Await(from, d.Timeouts(2)+d.WriteDelay(1), func(e *trace.Event) bool {
		return !e.Delivered && e.From == follower && e.Acknowledges() > base.Index
	})
	if acked != nil {
		countKeptLog(d, appendedShown, follower)
	}
}

// countKeptLog cuts the power of a node, and counts a situation if it then shows that it has kept its last entry.
func countKeptLog(d *situation.Tester, what string, id raftdef.NodeID) {
	from := d.Trace().Mark()
	switch {
	case d.CrashAndListen(id) == 0:
	case hidesLoss(d, from, id):
		d.Cannot("a vote request's last index may be too high by one", what)
	default:
		d.SawAt(d.Trace().LogShown(from, id), what, 1)
	}
}

// hidesLoss reports whether the log end that a node has shown since a mark also fits the loss of its last entry.
func hidesLoss(d *situation.Tester, from trace.Mark, id raftdef.NodeID) bool {
	request := d.Trace().LogShown(from, id)
	return d.Watch().LastIndexInexact() && request != nil && request.Index <= request.Node.Acked.Index
}

// crashAfterTruncation cuts the power of a node as it acknowledges entries that have replaced its own.
func crashAfterTruncation(d *situation.Tester) {
	v := diverge(d, d.Settle(), 1, lengthen)
	if v != nil && d.Trace().Node(v.old).Led.Index > v.base.Index && repair(d, v) {
		countKeptLog(d, replacedShown, v.old)
	}
}

// crashLeader cuts the power of a leader as it answers a client, when the write is on a bare majority. The nodes
// without it then elect a leader with its vote.
func crashLeader(d *situation.Tester) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	term, lacking := d.Trace().Node(leader).Term, d.Others(leader)[d.Copies()-1:]
	d.Hold("this term's appends", nodeset.Just(leader), lacking, func(m *wire.Message) bool {
		return m.Kind.FromLeader() && m.Term == term
	})
	d.Crawl(lacking...)
	if d.Finish(d.Timeouts(2), d.Put(leader)) == 0 {
		return
	}
	// The wire checks know that the leader has counted its own copy only once it has announced the commit.
	announced := d.Trace().First(0, func(e *trace.Event) bool {
		return e.Leads(leader) && e.Term == term && e.Commit >= d.Trace().Node(leader).Led.Index
	})
	d.Crash(leader)
	group := nodeset.With(lacking, leader)
	d.Split(group)
	d.Restart(leader)
	d.Favor(raftdef.None)
	if len(group) < d.Majority() {
		d.Moot("in an even cluster, every majority includes a follower with the entry", leaderCopy)
	} else if d.Commit(group, 1) != raftdef.None {
		d.SawAt(announced, leaderCopy, 1)
	}
}
