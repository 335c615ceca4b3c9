package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/raft"
)

var _ = define(150, outageAfterWrite, rule.Rule{
	Name: rule.PowerFailure, Title: "writes survive an outage", Area: rule.Durability, Section: "Figure 2", Nodes: 3,
	Needs: rule.Writes | rule.Crashes,
	About: "All nodes lose power as a write is acknowledged.",
	Check: "durable-promises", Code: "entry-forgotten", Statements: []string{failure.RuleSyncFirst},
	Symptoms: lostWrites(),
})

// outageAfterWrite cuts the power of all nodes as a write is acknowledged.
func outageAfterWrite(d *driver) {
	leader := d.settle()
	if leader == raft.None || d.commit(d.running(), 2) == raft.None {
		d.missed("no write was acknowledged")
		return
	}
	if d.readsMessages() {
		d.saw("log(s) shown after the outage", d.crashAndListen(d.running()...))
	} else {
		d.crash(d.running()...)
		d.restart(d.voters()...)
	}
	d.recover() // it reads the keys before any write can replace a lost one
	if d.watch.Leader() != raft.None && d.checksWrites() {
		d.saw("restart(s) with all writes checked", 1)
	}
	d.missed("neither the logs nor the writes can be seen after the outage")
}
