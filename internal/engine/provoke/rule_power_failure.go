package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/raft"
)

var _ = define(150, outageAfterWrite, rule.Rule{
	Name: rule.PowerFailure, Title: "writes survive an outage", Area: rule.Durability, Section: "Figure 2", Nodes: 3,
	Needs: rule.Writes | rule.Crashes,
	About: "All nodes lose power as a write is acknowledged, and again after further writes.",
	Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleSyncFirst},
	Symptoms: lostWrites(),
}, requires(either(lostEntry, lostWrite), firstOutage, secondOutage))

const (
	firstOutage  = "outage(s) followed by a check of the logs or writes"
	secondOutage = "outage(s) after writes to a recovered log"
)

func outageAfterWrite(d *tester) {
	for _, what := range []string{firstOutage, secondOutage} {
		cutPower(d, what)
	}
	d.cannot("neither the logs nor the writes are visible after the outage", firstOutage, secondOutage)
}

// cutPower cuts the power of all nodes as a write is acknowledged, and counts a situation if a loss would have shown.
func cutPower(d *tester, what string) {
	leader := d.settle()
	if leader == raft.None || d.commit(d.running(), 2) == raft.None {
		d.SetUnsettled(true)
		d.missed("no write was acknowledged")
		return
	}
	// shown is the request in which a follower has shown its log, if checked is set.
	var shown *event
	checked := false
	if running := d.running(); d.readsMessages() {
		from := d.Trace().mark()
		checked = d.crashAndListen(running...) == len(running) && d.showsLogs() &&
			!slices.ContainsFunc(running, func(id raft.NodeID) bool { return hidesLoss(d, from, id) })
		if checked {
			shown = d.Trace().logShown(from, without(running, leader)[0])
		}
	} else {
		d.crash(running...)
		d.restart(d.voters()...)
	}
	d.recover() // it reads the keys before any write can replace a lost one
	if checked || d.Watch().Leader() != raft.None && d.checksWrites() {
		d.sawAt(shown, what, 1)
	}
}
