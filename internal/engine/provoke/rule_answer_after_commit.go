package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/raft"
)

var _ = define(170, replacedWrites, rule.Rule{
	Name: rule.AnswerAfterCommit, Title: "answers follow the commit", Area: rule.Clients, Section: "§5.3, §8", Nodes: 3,
	Needs:      rule.Writes,
	About:      "Writes wait at an isolated leader, while a new leader commits other entries in their place.",
	Statements: []string{failure.RuleAnswerCommitted},
	Symptoms:   lostWrites(),
})

// replacedWrites lets writes wait at an isolated leader. It then learns that other entries were committed in their
// place, and must not take that for their success.
func replacedWrites(d *driver) {
	if d.watch.Capabilities().WritesOnlyAccepted {
		d.evidence.Checkable, d.evidence.Remedy = false, "answer a write with status 200 once it is committed"
		d.missed("writes are answered with 202 Accepted, which promises no commit")
		return
	}
	v := d.diverge(d.settle(), staleWrites)
	if v == nil {
		return
	}
	d.endFaults()
	d.finish(d.timeouts(1), v.calls...)
	if !d.checksWrites() {
		d.evidence.Checkable, d.evidence.Remedy = false, "add a linearizable read to the client"
		d.missed("the written values are not visible in the entries, and the client cannot read them")
		return
	}
	d.saw("write(s) at an isolated leader", len(v.calls))
	// A node that has applied its replaced entries shows them once it leads.
	leader := d.settle()
	if leader != raft.None && leader != v.old && d.readsMessages() {
		group := without(d.voters(), leader)
		d.split(group)
		d.elect(v.old, group)
		d.endFaults()
		d.wait(d.timeouts(1))
	}
}
