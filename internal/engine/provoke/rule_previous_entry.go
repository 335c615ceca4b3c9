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
	About: "New leaders append to a follower whose log is too short, and to one whose log conflicts.",
	Check: "log-matching", Code: "accepted-without-previous",
	Statements: []string{failure.RuleConsistency, failure.RuleAckMatching, failure.RuleLogMatching},
	Symptoms:   []string{"log-matching", claimedUnreceived},
})

// mismatchedAppends has new leaders append to a follower whose log is too short, and to one whose log conflicts. A new
// leader assumes that every follower has its whole log.
func mismatchedAppends(d *driver) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	short := d.others(leader)[0]
	group := without(d.voters(), short)
	d.split(group)
	leader = d.commit(group, 2)
	if leader == raft.None || !d.followed(leader, group) {
		d.missed("the leader committed nothing without one follower")
		return
	}
	end := d.trace.nodes[short].acked
	appendTo(d, short, leader, "append(s) beyond the log", func(e *event) bool {
		return e.Term > end.term && e.Index > max(e.acked.index, end.index)
	})

	v := d.diverge(d.settle(), 1)
	if v == nil {
		return
	}
	stale := d.trace.nodes[v.old].led
	appendTo(d, v.old, v.leader, "after a conflicting entry", func(e *event) bool {
		return e.Term > stale.term && e.acked.term <= stale.term && e.Index > v.base.index && e.Index <= stale.index
	})
	d.missed("no append with a mismatching previous entry was answered")
}

// appendTo replaces the leader by one that writes to a lagging node. That node then shows its log.
func appendTo(d *driver, lagging, leader raft.NodeID, what string, mismatch func(*event) bool) {
	from, group := d.trace.mark(), without(d.voters(), leader)
	d.split(group)
	successor := without(group, lagging)[0]
	d.elect(successor, group)
	successor = d.commit(without(group, lagging), 1)
	if successor == raft.None {
		return
	}
	d.followed(successor, group)
	d.split(without(d.voters(), lagging))
	d.listen(just(lagging))
	d.saw(what, d.trace.count(from, func(e *event) bool {
		return e.deliveredTo(lagging, wire.Append) && mismatch(e) && d.trace.handled(e)
	}))
}
