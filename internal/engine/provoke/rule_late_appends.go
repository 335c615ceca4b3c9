package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(90, lateAppends, rule.Rule{
	Name: rule.LateAppends, Title: "late appends delete nothing", Area: rule.Replication, Section: "§5.3", Nodes: 3,
	Needs: rule.Messages | rule.Writes,
	About: "Appends arrive after later ones or repeat entries. The followers then show their logs.",
	Check: "log-matching", Code: "accepted-without-previous", Statements: []string{failure.RuleKeepMatching},
	Symptoms: []string{"log-matching", claimedUnreceived},
})

// lateAppends lets appends overtake an earlier one. If they share a connection, they arrive together instead, and the
// follower may handle them in any order. Then replies are held, so that the leader repeats its entries.
func lateAppends(d *driver) {
	const rounds = 6
	for round := range rounds {
		leader := d.settle()
		if leader == raft.None {
			return
		}
		from, followers := d.trace.mark(), d.others(leader)
		if round == rounds-1 {
			repeatAppends(d, leader, followers)
		} else {
			reorderAppends(d, leader, followers, 1+round%2)
		}
		// A follower that has deleted entries rejects the next heartbeat, unless the leader sends them again first. If
		// it answers with an error or not at all, only its vote request shows its log.
		shown := followers
		if round%2 != 0 || !acceptNext(d, followers) {
			d.isolateAll()
			shown = d.showLogs(followers, d.timeouts(3))
		}
		countLateAppends(d, from, shown)
	}
	d.missed("the leader sent no append while an earlier one was unanswered")
}

// acceptNext waits for a heartbeat, and reports whether all the followers have accepted an append meanwhile.
// The reply to a separate heartbeat message says nothing of the log.
func acceptNext(d *driver, followers []raft.NodeID) bool {
	from := d.trace.mark()
	d.wait(d.heartbeats(1))
	return !slices.ContainsFunc(followers, func(id raft.NodeID) bool {
		return d.trace.count(from, func(e *event) bool { return e.Kind == wire.AppendReply && e.follows(id) }) == 0
	})
}

func reorderAppends(d *driver, leader raft.NodeID, followers []raft.NodeID, overtaking int) {
	all := d.hold("appends", just(leader), followers, fromLeader)
	d.startWrites(leader, 1)
	d.wait(d.moment())
	late := d.trace.nodes[leader].led
	earlier := d.hold("the appends so far", just(leader), followers, func(m *wire.Message) bool {
		return m.Kind == wire.Append && m.End() <= late.index
	})
	d.release(all)
	for range overtaking {
		d.startWrites(leader, 1)
		d.wait(d.moment())
	}
	d.release(earlier)
	d.wait(d.moment())
}

func repeatAppends(d *driver, leader raft.NodeID, followers []raft.NodeID) {
	replies := d.hold("replies", followers, just(leader), kinds(wire.AppendReply))
	undo := d.duplicate(leader, followers[0])
	d.startWrites(leader, 2)
	d.wait(d.heartbeats(2))
	undo()
	d.release(replies)
	d.wait(d.moment())
}

// countLateAppends counts the appends that a follower handled after it had acknowledged their entries.
func countLateAppends(d *driver, from mark, followers []raft.NodeID) {
	handled := func(e *event) bool {
		return e.Kind == wire.Append && slices.Contains(followers, e.To) && d.trace.handled(e)
	}
	for _, e := range d.trace.since(from, handled) {
		acked := e.acked
		if d.trace.paired { // requests that arrive together are handled in the order of their replies
			for _, r := range d.trace.events[e.place:] {
				if r.Request == e.Message {
					break
				}
				if !r.delivered && r.From == e.To && r.acknowledges() > 0 {
					acked = later(acked, position{requestTerm(r.Message), r.acknowledges()})
				}
			}
		}
		switch {
		case acked.term != e.Term || e.Index >= acked.index:
		case e.End() < acked.index:
			d.saw("late append(s)", 1)
		default:
			d.saw("repeated append(s)", 1)
		}
	}
}
