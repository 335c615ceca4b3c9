package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(100, minorityEntry, rule.Rule{
	Name: rule.MajorityCommits, Title: "only a majority commits", Area: rule.Replication, Section: "§5.3", Nodes: 4,
	Needs: rule.Messages | rule.Writes,
	About: "A leader's entry reaches at most half of the nodes.",
	Check: "committed-entries", Code: "not-acknowledged", Statements: []string{failure.RuleMajorityCopies},
})

// minorityEntry lets a leader's entry reach half of the nodes at most.
func minorityEntry(d *driver) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	half := len(d.voters()) / 2
	from, reached := d.trace.mark(), d.others(leader)[:half-1]
	d.split(with(reached, leader))
	undo := func() {}
	if len(reached) > 0 {
		undo = d.duplicate(reached[0], leader)
	}
	calls, base := d.startWrites(leader, 2)
	d.wait(d.heartbeats(4))
	undo()
	last := d.await(from, 0, func(e *event) bool { return e.sentBy(leader, wire.Append) && e.End() > base.index })
	for _, id := range reached {
		if last != nil {
			last = d.await(last.place, 0, func(e *event) bool {
				return e.delivered && e.From == id && e.acknowledges() > base.index
			})
		}
	}
	switch {
	case last == nil || !d.showsCommit(leader, last.place, calls):
		d.missed("the leader did not show its commit index while an entry lacked a majority")
	case 2*half == len(d.voters()):
		d.saw("write(s) on half of the nodes", len(calls))
	default:
		d.saw("write(s) one copy short", len(calls))
	}
}
