package provoke

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file provokes the rules about logs and commits (Raft paper §5.3, §5.4.2).

func fromLeader(m *wire.Message) bool { return m.Kind.FromLeader() }

// mismatchedAppends has new leaders append to a follower whose log is too short, and to one whose log conflicts. A new
// leader assumes that every follower has its whole log.
func (d *driver) mismatchedAppends() {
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
	d.appendTo(short, leader, "append(s) beyond the log", func(e *event) bool {
		return e.Term > end.term && e.Index > max(e.acked.index, end.index)
	})

	v := d.diverge(d.settle(), 1)
	if v == nil {
		return
	}
	stale := d.trace.nodes[v.old].led
	d.appendTo(v.old, v.leader, "after a conflicting entry", func(e *event) bool {
		return e.Term > stale.term && e.acked.term <= stale.term && e.Index > v.base.index && e.Index <= stale.index
	})
	d.missed("no append with a mismatching previous entry was answered")
}

// appendTo replaces the leader by one that writes to a lagging node. That node then shows its log.
func (d *driver) appendTo(lagging, leader raft.NodeID, what string, mismatch func(*event) bool) {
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

// lateAppends lets appends overtake an earlier one. If they share a connection, they arrive together instead, and the
// follower may handle them in any order. Then replies are held, so that the leader repeats its entries.
func (d *driver) lateAppends() {
	const rounds = 6
	for round := range rounds {
		leader := d.settle()
		if leader == raft.None {
			return
		}
		from, followers := d.trace.mark(), d.others(leader)
		if round == rounds-1 {
			d.repeatAppends(leader, followers)
		} else {
			d.reorderAppends(leader, followers, 1+round%2)
		}
		// A follower that has deleted entries rejects the next heartbeat, unless the leader sends them again first. If
		// it answers with an error or not at all, only its vote request shows its log.
		shown := followers
		if round%2 != 0 || !d.acceptNext(followers) {
			d.isolateAll()
			shown = d.showLogs(followers, d.timeouts(3))
		}
		d.countLateAppends(from, shown)
	}
	d.missed("the leader sent no append while an earlier one was unanswered")
}

// acceptNext waits for a heartbeat, and reports whether all the followers have accepted an append meanwhile.
// The reply to a separate heartbeat message says nothing of the log.
func (d *driver) acceptNext(followers []raft.NodeID) bool {
	from := d.trace.mark()
	d.wait(d.heartbeats(1))
	return !slices.ContainsFunc(followers, func(id raft.NodeID) bool {
		return d.trace.count(from, func(e *event) bool { return e.Kind == wire.AppendReply && e.follows(id) }) == 0
	})
}

func (d *driver) reorderAppends(leader raft.NodeID, followers []raft.NodeID, overtaking int) {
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

func (d *driver) repeatAppends(leader raft.NodeID, followers []raft.NodeID) {
	replies := d.hold("replies", followers, just(leader), kinds(wire.AppendReply))
	undo := d.duplicate(leader, followers[0])
	d.startWrites(leader, 2)
	d.wait(d.heartbeats(2))
	undo()
	d.release(replies)
	d.wait(d.moment())
}

// countLateAppends counts the appends that a follower handled after it had acknowledged their entries.
func (d *driver) countLateAppends(from mark, followers []raft.NodeID) {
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

// minorityEntry lets a leader's entry reach half of the nodes at most.
func (d *driver) minorityEntry() {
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

// lateReplies delivers acknowledgements after the leader has appended more entries. In a cluster of five, it also has
// a leader return in a later term to a follower that acknowledged entries which have since been replaced.
func (d *driver) lateReplies() {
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
		d.returnToStaleFollower()
	}
	d.missed("no acknowledgement arrived after the leader's log had grown")
}

func (d *driver) returnToStaleFollower() {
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

// figure8 has a leader return in a later term, and copy an entry of its earlier term to a bare majority.
func (d *driver) figure8() {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	group := with(d.others(leader)[:d.majority()-1], leader)
	d.isolateAll()
	calls, base := d.startWrites(leader, 1)
	d.wait(d.moment())
	// The entry must not be accepted in its own term. Followers that campaign leave that term. With PreVote they do not,
	// so the leader restarts, and the old appends stay in their dead connections.
	left := func() bool {
		return !slices.ContainsFunc(without(group, leader), func(id raft.NodeID) bool {
			return d.trace.nodes[id].term <= base.term
		})
	}
	if d.preVotes() || !d.until(d.timeouts(3), left) {
		if !d.allows(subject.FaultCrash) {
			d.missed("the followers stayed in their term, and the leader may not crash")
			return
		}
		d.hold("the appends so far", just(leader), d.voters(), func(m *wire.Message) bool {
			return m.Kind.FromLeader() && m.Term == base.term
		})
		d.crash(leader)
		d.restart(leader)
		d.wait(d.bootTime())
	}
	from := d.trace.mark()
	d.split(group)
	if !d.elect(leader, group) {
		d.missed("the leader with the uncommitted entry was not elected again")
		return
	}
	d.followed(leader, group)
	copied := d.trace.mark()
	d.wait(d.heartbeats(2))
	inherited := d.trace.count(from, func(e *event) bool {
		earlier := func(entry wire.Entry) bool { return entry.Index > base.index && entry.Term <= base.term }
		return e.sentBy(leader, wire.Append) && e.Term > base.term && slices.ContainsFunc(e.Entries, earlier)
	})
	behind := func(id raft.NodeID) bool { return id != leader && d.trace.nodes[id].acked.index <= base.index }
	if inherited > 0 && !slices.ContainsFunc(group, behind) && d.showsCommit(leader, copied, calls) {
		d.saw("earlier-term write(s) on a bare majority", 1)
	}
	d.missed("no entry of an earlier term reached a majority")
}
