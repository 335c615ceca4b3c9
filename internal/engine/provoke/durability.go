package provoke

import (
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file provokes the rules about stable storage (Raft paper Figure 2). Each crash comes in the instant of a
// reply, because any later write to the disk may sync an earlier one by accident.

// crashAfterVote cuts the power of a voter as it grants a vote, and of the winner once it leads. Another node, which
// was down meanwhile, then asks them in the same term.
func (d *driver) crashAfterVote() {
	voter := d.settle()
	if voter == raft.None {
		return
	}
	followers := d.others(voter)
	winner, late := followers[0], followers[1]
	d.crash(late)
	from, group := d.trace.mark(), with(followers[2:], voter, winner)
	d.hold("appends", just(voter), d.voters(), fromLeader)
	d.split(group)
	d.favor(winner)
	if d.preVotes() { // a leader refuses pre-votes
		d.crash(voter)
		d.restart(voter)
	}
	vote := d.await(from, d.timeouts(patience)+d.bootTime(), func(e *event) bool {
		return e.sentBy(voter, wire.VoteReply) && e.OK
	})
	if vote == nil {
		d.missed("no vote was granted")
		return
	}
	d.crash(voter)
	restarted := just(voter)
	if d.await(vote.place, d.heartbeats(1), func(e *event) bool { return e.leads(winner) }) != nil {
		d.crash(winner)
		restarted = with(restarted, winner)
	}
	d.isolateAll()
	d.favor(raft.None)
	term := requestTerm(vote.Message)
	d.hold("the appends so far", just(winner), d.voters(), fromLeader)
	from = d.trace.mark()
	d.restart(restarted...)
	d.wait(d.bootTime())
	d.restart(late)
	d.favor(late)
	d.split([]raft.NodeID{late, voter}, []raft.NodeID{late, winner})
	d.await(from, d.timeouts(4)+d.bootTime(), func(e *event) bool { return e.deliveredTo(late, wire.VoteReply) })
	d.wait(d.moment())
	d.saw("second request(s) after a restart", d.trace.count(from, func(e *event) bool {
		return e.Kind == wire.Vote && e.From == late && e.Term == term && d.trace.handled(e) &&
			(e.To == voter || len(restarted) > 1 && e.To == winner)
	}))
	d.isolateAll()
	d.favor(voter)
	d.saw("term(s) shown after a restart", d.listen(just(voter)))
	d.crashAfterNewTerm()
	if d.allows(subject.FaultSlowDisk) {
		d.crashAfterWinning()
	}
	d.missed("no node showed its term after a restart")
}

// crashAfterNewTerm lets a node learn a term from an append alone, and cuts its power as it accepts. The term is at
// least two ahead, so that a node which forgets it campaigns in an earlier one.
func (d *driver) crashAfterNewTerm() {
	d.restart(d.voters()...)
	old := d.settle()
	if old == raft.None {
		return
	}
	term, rest := d.trace.nodes[old].term, d.others(old)
	d.crash(old)
	votes := d.hold("votes", rest, rest, kinds(wire.VoteReply))
	d.await(d.trace.mark(), d.timeouts(patience/2), func(e *event) bool { return e.Kind == wire.Vote && e.Term > term+1 })
	d.release(votes)
	if d.leaderAmong(rest, d.timeouts(patience)) == raft.None {
		return
	}
	from := d.trace.mark()
	d.restart(old)
	if d.await(from, d.timeouts(patience)+d.bootTime(), func(e *event) bool { return e.follows(old) }) == nil {
		return
	}
	d.saw("term(s) shown after a restart", d.crashAndListen(old))
}

// crashAfterWinning lets a node with a slow disk campaign, and cuts its power as it begins to lead. If it has counted
// its own vote before saving it, it then campaigns in the same term again.
func (d *driver) crashAfterWinning() {
	d.restart(d.voters()...)
	old := d.settle()
	if old == raft.None {
		return
	}
	rest := d.others(old)
	undo := d.slowDisk(rest[0])
	d.split(rest)
	won := d.elect(rest[0], rest)
	undo()
	if won {
		d.saw("term(s) shown after a restart", d.crashAndListen(rest[0]))
	}
}

// crashAndListen cuts the power of nodes, restarts them in isolation, and returns how many show their state.
func (d *driver) crashAndListen(ids ...raft.NodeID) int {
	d.crash(ids...)
	d.split(without(d.voters(), ids...))
	d.restart(ids...)
	return d.listenAfterBoot(ids)
}

// crashAfterAppend cuts the power of a follower as it acknowledges an entry. Then it cuts that of a leader as it
// answers a client, when the write is on a bare majority, and has the nodes without it elect a leader with its vote.
func (d *driver) crashAfterAppend() {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, follower, base := d.trace.mark(), d.others(leader)[0], d.trace.nodes[leader].led
	d.put(leader)
	acked := d.await(from, d.timeouts(2), func(e *event) bool {
		return !e.delivered && e.From == follower && e.acknowledges() > base.index
	})
	if acked != nil {
		d.saw("log(s) shown after a crash", d.crashAndListen(follower))
	}

	leader = d.settle()
	if leader == raft.None {
		return
	}
	term, lacking := d.trace.nodes[leader].term, d.others(leader)[d.majority()-1:]
	d.hold("this term's appends", just(leader), lacking, func(m *wire.Message) bool {
		return m.Kind.FromLeader() && m.Term == term
	})
	if d.finish(d.timeouts(2), d.put(leader)) == 0 {
		d.missed("no write was acknowledged")
		return
	}
	d.crash(leader)
	group := with(lacking, leader)
	d.split(group)
	d.restart(leader)
	if len(group) >= d.majority() && d.commit(group, 1) != raft.None && d.checksWrites() {
		d.saw("write(s) that only a restarted leader had", 1)
	}
	d.missed("no node showed its log after a restart")
}

// checksWrites reports whether the loss of an acknowledged write would be seen, by a later read or in the entries.
func (d *driver) checksWrites() bool {
	return d.checksReads() || d.findsWrites() && !d.AnsweredEarly()
}

// checksReads reports whether a read at the leader must be fresh, and is known to be the leader's.
func (d *driver) checksReads() bool {
	if d.AnsweredEarly() {
		return false
	}
	caps := d.watch.Capabilities()
	return caps.Has(capability.FreshReads) || caps.Has(capability.Reads|capability.LeaderReads) && !d.watch.Hidden()
}

// outageAfterWrite cuts the power of all nodes as a write is acknowledged.
func (d *driver) outageAfterWrite() {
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
