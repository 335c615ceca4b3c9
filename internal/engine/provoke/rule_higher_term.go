package provoke

import (
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(50, higherTerms, rule.Rule{
	Name: rule.HigherTerm, Title: "a higher term deposes", Area: rule.Elections, Section: "§5.1", Nodes: 3,
	Needs: rule.Messages,
	About: "A leader and a candidate learn of a higher term only from replies, and a leader from an append, " +
		"also as its heartbeat is due.",
	Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleAdoptTerm},
	Failures: []string{"monotonic/sent-entry-from-later-term"},
})

// higherTerms gives a deposed leader and then a candidate nothing but replies from which to learn a higher term.
func higherTerms(d *driver) {
	old := d.settle()
	if old == raft.None {
		return
	}
	term, rest := d.trace.nodes[old].term, d.others(old)
	d.split(rest)
	leader := d.commit(rest, 1)
	if leader == raft.None || !d.followed(leader, rest) {
		d.missed("no leader took over from the isolated one")
		return
	}
	from, peer := d.trace.mark(), without(rest, leader)[0]
	d.split(rest, []raft.NodeID{old, peer})
	d.wait(max(d.heartbeats(2*repetitions), d.cluster.ElectionTimeout.Min/2))
	checkAdopts(d, leaderIgnoresTerm, from, old, func(e *event) bool {
		return e.leads(old) && e.To == peer && e.Term == term
	})
	d.saw("leader(s) told by a reply", min(1, d.trace.count(from, func(e *event) bool {
		return e.delivered && e.To == old && e.Kind.IsReply() && e.Term > term
	})))

	deposeByAppend(d)
	if d.allows(subject.FaultPause) {
		deposeWhilePaused(d)
		for range attempts {
			pauseWhileDeposed(d)
		}
	}
	outpaceCandidate(d)
	d.missed("no higher term reached a leader or a candidate")
}

var (
	leaderIgnoresTerm = failure.Define(failure.Kind{
		Check: "monotonic", Code: "leads-after-higher-term", Rule: failure.RuleAdoptTerm,
		Detail: "{node} still acts as leader of term {term} after {count} replies from {peer} in term {other_term}",
	})
	candidateIgnoresTerm = failure.Define(failure.Kind{
		Check: "monotonic", Code: "campaigns-below-higher-term", Rule: failure.RuleAdoptTerm,
		Detail: "{node} campaigns in term {term} after {count} replies from {peer} in term {other_term}",
	})
)

// deposeByAppend lets a new leader's appends reach the old one, which hears from no other node. A leader that does not
// step down then acts in its successor's term, or answers in its own.
func deposeByAppend(d *driver) {
	old := d.settle()
	if old == raft.None {
		return
	}
	term, rest := d.trace.nodes[old].term, d.others(old)
	d.split(rest)
	leader := d.leaderAmong(rest, d.timeouts(patience))
	if leader == raft.None {
		return
	}
	from := d.trace.mark()
	d.hold("appends", just(old), rest, fromLeader)
	d.hold("vote requests", rest, just(old), kinds(wire.Vote, wire.PreVote))
	d.split(rest, []raft.NodeID{old, leader})
	d.wait(d.heartbeats(3))
	d.saw("told by an append", min(1, d.trace.count(from, func(e *event) bool {
		return e.deposes(old, term) && d.trace.handled(e)
	})))
}

// deposeWhilePaused replaces a paused leader. When it resumes, its heartbeat is due and its successor's entries have
// arrived. A leader that checks its role before it builds an append, and not while it does, then mixes the two terms.
func deposeWhilePaused(d *driver) {
	old := d.settle()
	if old == raft.None {
		return
	}
	from, term := d.trace.mark(), d.trace.nodes[old].term
	d.pause(old)
	if d.commit(d.others(old), 1) != raft.None {
		resumeDeposed(d, from, old, term)
	}
}

// pauseWhileDeposed is like deposeWhilePaused, but pauses the leader when its handlers have already begun, and may be
// waiting for a lock or a disk.
func pauseWhileDeposed(d *driver) {
	old := d.settle()
	if old == raft.None {
		return
	}
	term, rest := d.trace.nodes[old].term, d.others(old)
	d.split(rest)
	leader := d.commit(rest, 1)
	if leader == raft.None {
		return
	}
	from := d.trace.mark()
	d.hold("appends", just(old), rest, fromLeader)
	d.split(rest, []raft.NodeID{old, leader})
	if d.await(from, d.heartbeats(1), func(e *event) bool { return e.deposes(old, term) }) == nil {
		return
	}
	d.wait(time.Duration(d.world.Draw("provoked pause", uint64(timeline.SyncMax))))
	d.pause(old)
	resumeDeposed(d, from, old, term)
}

// resumeDeposed resumes the paused leader of a term once its heartbeat is due.
func resumeDeposed(d *driver, from mark, old raft.NodeID, term int64) {
	d.wait(d.heartbeats(1))
	d.resume(old)
	d.wait(d.heartbeats(1))
	d.saw("told with a heartbeat due", min(1, d.trace.count(from, func(e *event) bool {
		return e.deposes(old, term) && d.trace.handled(e)
	})))
}

// outpaceCandidate lets one node campaign alone until it is several terms ahead, and then lets another one ask it.
func outpaceCandidate(d *driver) {
	leader := d.settle()
	if leader == raft.None || d.preVotes() {
		return // with PreVote, an isolated node stays in its term
	}
	followers := d.others(leader)
	ahead, candidate := followers[0], followers[1]
	high := d.trace.nodes[leader].term + 2*repetitions + 2
	d.split(without(d.voters(), ahead))
	d.hold("vote requests", just(ahead), d.voters(), kinds(wire.Vote))
	d.hold("appends", just(leader), just(ahead), everything)
	d.favor(ahead)
	if !d.until(d.timeouts(4*repetitions), func() bool { return d.trace.nodes[ahead].term >= high }) {
		return
	}
	from := d.trace.mark()
	d.split([]raft.NodeID{ahead, candidate})
	d.favor(candidate)
	asks := func(e *event) bool { return e.sentBy(candidate, wire.Vote) && e.To == ahead }
	d.await(from, d.timeouts(2*repetitions+2), func(e *event) bool {
		return asks(e) && (e.Term >= high || d.trace.count(from, asks) > repetitions)
	})
	checkAdopts(d, candidateIgnoresTerm, from, candidate, asks)
	d.saw("candidate(s) told by a reply", min(1, d.trace.count(from, func(e *event) bool {
		return e.deliveredTo(candidate, wire.VoteReply) && e.Term >= high
	})))
}

// checkAdopts reports a node that keeps sending requests in a term below that of the replies. Each request must follow
// a reply that arrived promptly, and that answered a request which was sent after the previous such reply.
func checkAdopts(d *driver, kind *failure.Kind, from mark, id raft.NodeID, request func(*event) bool) {
	var pending, reply *event
	ignored := 0
	for _, e := range d.trace.events[from:] {
		switch {
		case request(e) && reply != nil && e.Term >= reply.Term:
			return
		case request(e) && pending == nil && (reply == nil || e.at-reply.at > d.cluster.Heartbeat/2):
			pending = e
			if ignored >= repetitions && !d.over {
				d.fail(kind, failure.Fields{
					Node: id, Peer: reply.From, Term: raft.Term(e.Term), OtherTerm: raft.Term(reply.Term),
					Count: uint64(ignored),
				})
				return
			}
		case pending != nil && e.delivered && e.To == id && e.From == pending.To && e.Kind == pending.Kind+1 &&
			(e.Request == nil || e.Request == pending.Message):
			if e.Term > pending.Term && e.at-pending.at <= d.moment() {
				reply = e
				ignored++
			}
			pending = nil
		}
	}
}
