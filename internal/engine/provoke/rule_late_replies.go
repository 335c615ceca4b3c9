package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(110, lateReplies, rule.Rule{
	Name: rule.LateReplies, Title: "late replies move nothing", Area: rule.Replication, Section: "§5.3", Nodes: 5,
	Needs: rule.Messages | rule.Writes,
	About: "Acknowledgements arrive after the leader's log has grown, and after it was replaced.",
	Check: "committed-entries", Code: "not-acknowledged", Statements: []string{failure.RuleMajorityCopies},
})

// lateReplies delivers acknowledgements after the leader has appended more entries. In a cluster of five, it also has
// a leader return in a later term to a follower that acknowledged entries which have since been replaced.
func lateReplies(d *driver) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, followers := d.trace.mark(), d.others(leader)
	replies := d.hold("replies", followers, just(leader), kinds(wire.AppendReply))
	_, base := d.startWrites(leader, 1)
	d.wait(d.moment())
	acked := d.trace.nodes[leader].led
	d.hold("later entries", just(leader), followers, func(m *wire.Message) bool {
		return m.Kind == wire.Append && m.End() > acked.index
	})
	calls, _ := d.startWrites(leader, 1)
	d.wait(d.moment())
	released := d.trace.mark()
	d.release(replies)
	d.wait(d.heartbeats(2))
	if d.trace.count(from, func(e *event) bool { return e.acknowledges() > base.index }) > 0 &&
		d.showsCommit(leader, released, calls) {
		d.saw("acknowledgement(s) after the log grew",
			d.trace.count(released, func(e *event) bool {
				return e.delivered && e.To == leader && e.acknowledges() > base.index && e.acknowledges() <= acked.index
			}))
	}
	if len(d.voters()) >= 5 {
		returnToStaleFollower(d)
	}
	d.missed("no acknowledgement arrived after the leader's log had grown")
}

func returnToStaleFollower(d *driver) {
	old := d.settle()
	if old == raft.None {
		return
	}
	followers := d.others(old)
	stale, rest := followers[0], followers[1:]
	// The follower acknowledges entries that cannot commit. Its replies to the later ones stay in flight.
	d.split([]raft.NodeID{old, stale}, rest)
	_, base := d.startWrites(old, staleWrites)
	d.wait(d.heartbeats(1))
	replies := d.hold("replies", just(stale), just(old), kinds(wire.AppendReply))
	d.startWrites(old, 2)
	d.wait(d.heartbeats(1))
	acked := d.trace.nodes[stale].acked
	d.split(rest)
	leader := d.commit(rest, 1)
	group := with(rest, old)
	d.split(group)
	if leader == raft.None || !d.followed(leader, group) {
		return
	}
	// The old leader returns, and its next entry reaches one node less than a majority.
	group = without(group, leader)
	d.split(group)
	if !d.elect(old, group) {
		return
	}
	d.split(with(without(group, old)[:d.majority()-2], old), []raft.NodeID{old, stale})
	d.hold("appends", just(old), just(stale), fromLeader)
	calls, _ := d.startWrites(old, 1)
	from := d.trace.mark()
	d.release(replies)
	d.wait(d.heartbeats(3))
	end := d.trace.nodes[old].led
	if acked.term == base.term && end.term > base.term && acked.index >= end.index && d.showsCommit(old, from, calls) {
		d.saw("leader(s) with acknowledgements from an earlier term", 1)
	}
}
