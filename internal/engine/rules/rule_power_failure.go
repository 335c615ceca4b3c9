package rules

import (
	"slices"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(150, outageAfterWrite, rule.Rule{
	Name: rule.PowerFailure, Title: "writes survive an outage", Area: rule.Durability, Section: "Figure 2", Nodes: 3,
	Needs: rule.Writes | rule.Crashes,
	About: "All nodes lose power as a write is acknowledged, and again after further writes.",
	Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleSyncFirst},
	Symptoms: situation.LostWrites(),
}, situation.Requires(situation.Either(situation.LostEntry, situation.LostWrite), firstOutage, secondOutage))

const (
	firstOutage  = "outage(s) followed by a check of the logs or writes"
	secondOutage = "outage(s) after writes to a recovered log"
)

func outageAfterWrite(d *situation.Tester) {
	for _, what := range []string{firstOutage, secondOutage} {
		cutPower(d, what)
	}
	d.Cannot("neither the logs nor the writes are visible after the outage", firstOutage, secondOutage)
}

// cutPower cuts the power of all nodes as a write is acknowledged, and counts a situation if a loss would have shown.
func cutPower(d *situation.Tester, what string) {
	leader := d.Settle()
	if leader == raftdef.None || d.Commit(d.Running(), 2) == raftdef.None {
		d.SetUnsettled(true)
		d.Missed("no write was acknowledged")
		return
	}
	// shown is the request in which a follower has shown its log, if checked is set.
	var shown *trace.Event
	checked := false
	if running := d.Running(); d.ReadsMessages() {
		from := d.Trace().Mark()
		checked = d.CrashAndListen(running...) == len(running) && d.ShowsLogs() &&
			!slices.ContainsFunc(running, func(id raftdef.NodeID) bool { return hidesLoss(d, from, id) })
		if checked {
			shown = d.Trace().LogShown(from, nodeset.Without(running, leader)[0])
		}
	} else {
		d.Crash(running...)
		d.Restart(d.Voters()...)
	}
	d.Recover() // it reads the keys before any write can replace a lost one
	if checked || d.Watch().Leader() != raftdef.None && d.ChecksWrites() {
		d.SawAt(shown, what, 1)
	}
}
