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
	Symptoms:   lostWrites(),
	Situations: []string{firstOutage, secondOutage},
})

const (
	firstOutage  = "outage(s) followed by a check of the logs or writes"
	secondOutage = "outage(s) after writes to a recovered log"
)

func outageAfterWrite(d *driver) {
	for _, what := range []string{firstOutage, secondOutage} {
		if cutPower(d) {
			d.saw(what, 1)
		}
	}
	cannot(d, "neither the logs nor the writes are visible after the outage", firstOutage, secondOutage)
}

// cutPower cuts the power of all nodes as a write is acknowledged, and reports whether a loss would have shown.
func cutPower(d *driver) (checked bool) {
	leader := d.settle()
	if leader == raft.None || d.commit(d.running(), 2) == raft.None {
		d.unsettled = true
		d.missed("no write was acknowledged")
		return false
	}
	if running := d.running(); d.readsMessages() {
		from := d.trace.mark()
		checked = d.crashAndListen(running...) == len(running) && d.showsLogs() &&
			!slices.ContainsFunc(running, func(id raft.NodeID) bool { return hidesLoss(d, from, id) })
	} else {
		d.crash(running...)
		d.restart(d.voters()...)
	}
	d.recover() // it reads the keys before any write can replace a lost one
	return checked || d.watch.Leader() != raft.None && d.checksWrites()
}
