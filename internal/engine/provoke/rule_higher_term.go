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
	Name: rule.HigherTerm, Title: "higher terms force step-down", Area: rule.Elections, Section: "§5.1", Nodes: 3,
	Needs: rule.Messages,
	About: "A leader learns of a higher term from a reply, an append, also as its heartbeat is due, or a vote " +
		"request. A candidate learns of it from a reply.",
	Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleAdoptTerm},
	Failures: []string{"monotonic/sent-entry-from-later-term"},
},
	requires(byTest(leaderIgnoresTerm, noticesIgnoredReply), leaderToldByReply),
	requires(unelectedLeader, leaderToldByAppend, leaderToldByRequest),
	requires(byTest(candidateIgnoresTerm, noticesIgnoredReply), candidateToldByReply),
)

const (
	leaderToldByReply    = "old leader(s) received a reply with a higher term"
	leaderToldByAppend   = "old leader(s) received an append with a higher term"
	leaderToldByRequest  = "old leader(s) received a vote request with a higher term"
	leaderToldWhenDue    = "paused leader(s) resumed after being replaced"
	candidateToldByReply = "candidate(s) received a reply with a higher term"
)

// No single message proves that a node has ignored a reply: it may have been built earlier, or the caller may have
// given up. These checks require repetition, on links that the test knows to be prompt.
var (
	leaderIgnoresTerm = failure.Define(failure.Kind{
		Check: "monotonic", Code: "leads-after-higher-term", Rule: failure.RuleAdoptTerm,
		Detail: "{node} still acts as leader of term {term} after {count} replies from {peer} in term {other_term}",
	})
	candidateIgnoresTerm = failure.Define(failure.Kind{
		Check: "monotonic", Code: "campaigns-below-higher-term", Rule: failure.RuleAdoptTerm,
		Detail: "{node} campaigns in term {term} after {count} replies from {peer} in term {other_term}",
	})
	followerIgnoresTerm = failure.Define(failure.Kind{
		Check: "monotonic", Code: "campaigns-in-followed-term", Rule: failure.RuleAdoptTerm,
		Detail: "{node} starts an election for term {term} after it accepted appends from {peer} in term {other_term}",
	})
)

// higherTerms gives a leader and a candidate one kind of message at a time from which to learn a higher term.
func higherTerms(d *driver) {
	const unreached = "the message was not delivered"
	try(d, deposeByReply, unreached, leaderToldByReply)
	try(d, deposeByAppend, unreached, leaderToldByAppend)
	try(d, func(d *driver) { deposeByRequest(d, false) }, unreached, leaderToldByRequest)
	if writes(d) && !d.unsettled {
		deposeByRequest(d, true)
	}
	if d.allows(subject.FaultPause) && !d.unsettled {
		deposeWhilePaused(d)
		for range attempts {
			pauseWhileDeposed(d)
		}
	}
	if d.preVotes() {
		moot(d, "the nodes use PreVote, so none campaigns in a term that its voters have left", candidateToldByReply)
	}
	try(d, outpaceCandidate, unreached, candidateToldByReply)
	// Every trial ends by releasing vote requests to an old leader, so its failure may be due to one of them.
	if d.over && d.trace.first(0, func(e *event) bool {
		return e.deliveredTo(e.To, wire.Vote) && e.node.leading() && e.Term > e.node.term
	}) != nil {
		d.evidence.Require(leaderToldByRequest).Arose = true
	}
}

// higherTerm classifies the first message that tells a leader of a higher term.
func higherTerm(t *trace, e *event) string {
	tells := func(x *event) bool {
		return x.delivered && x.To == e.To && x.node.leading() && x.node.term == e.node.term && x.Term > x.node.term &&
			x.Kind != wire.PreVote && x.Kind != wire.PreVoteReply && (x.Kind != wire.Vote || t.adopted(x))
	}
	if !tells(e) || t.first(0, tells) != e {
		return ""
	}
	switch {
	case e.Kind.IsReply():
		return leaderToldByReply
	case e.Kind.FromLeader() && t.handled(e):
		return leaderToldByAppend
	case e.Kind == wire.Vote:
		return leaderToldByRequest
	}
	return ""
}

// replaceLeader isolates a leader, which keeps leading, until another one has committed a write. It returns both, or
// raft.None.
func replaceLeader(d *driver) (old, leader raft.NodeID) {
	old = d.settle()
	if old == raft.None {
		return raft.None, raft.None
	}
	d.wait(d.timeouts(1)) // its election timer may fire while it leads, and must then be started again
	rest := d.others(old)
	d.split(rest)
	crawl(d, old)
	leader = d.commit(rest, 1)
	if leader == raft.None || !d.followed(leader, rest) {
		d.missed("no leader took over from the isolated one")
		return raft.None, raft.None
	}
	pace(d, evenClock, old)
	return old, leader
}

func deposeByReply(d *driver) {
	old, leader := replaceLeader(d)
	if old == raft.None {
		return
	}
	from, term, peer := d.trace.mark(), d.trace.nodes[old].term, d.others(old, leader)[0]
	d.split(without(d.voters(), old), []raft.NodeID{old, peer})
	d.wait(max(d.heartbeats(2*repetitions), d.cluster.ElectionTimeout.Min/2))
	checkAdopts(d, leaderIgnoresTerm, from, func(e *event) bool {
		return e.leads(old) && e.To == peer && e.Term == term
	})
	if showsAdoptedTerm(d, from, old) {
		tally(d, from, higherTerm)
	}
}

// deposeByRequest lets one vote request reach a leader whose followers still answer. If the candidate is behind, the
// leader must step down although it refuses. A leader that adopts the term and leads on has no votes in it.
func deposeByRequest(d *driver, behind bool) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	v := openElection(d, leader, d.others(leader), 1)
	if v == nil || behind && !outgrow(d, leader, v.candidates[0]) {
		return
	}
	from, candidate := d.trace.mark(), v.candidates[0]
	only(d, within(without(d.voters(), candidate)...), requestsOf(candidate, leader), preVotesOf(candidate))
	runFor(d, d.heartbeats(3), leader)
	request := d.trace.first(from, func(e *event) bool { return e.deliveredTo(leader, wire.Vote) })
	if request != nil && d.trace.adopted(request) && !showsAdoptedTerm(d, from, leader) {
		return
	}
	if tally(d, from, higherTerm) > 0 || request == nil || !d.trace.handled(request) {
		return
	}
	leadsOn := func(e *event) bool { return e.leads(leader) && e.Term < request.Term && e.at-request.at > d.moment() }
	switch {
	case behind || d.trace.first(request.place, leadsOn) == nil:
	case followerIgnores(d, leader, candidate):
		moot(d, "the leader and its followers ignore candidates (dissertation §4.2.3)", leaderToldByRequest)
	default:
		cannot(d, "the leader ignores the term of a vote request, and no follower was seen to do the same",
			leaderToldByRequest)
	}
}

// followerIgnores delivers a candidate's held request to a follower that hears from its leader, and reports whether
// the follower stays in its term. That shows a design; a leader that alone ignores candidates may lack a term check.
func followerIgnores(d *driver, leader, candidate raft.NodeID) bool {
	from, follower := d.trace.mark(), without(d.voters(), leader, candidate)[0]
	only(d, within(without(d.voters(), candidate)...), requestsOf(candidate, follower), preVotesOf(candidate))
	runFor(d, d.heartbeats(3), leader, follower)
	request := d.trace.first(from, func(e *event) bool {
		return e.deliveredTo(follower, wire.Vote) && d.trace.handled(e)
	})
	return request != nil && !d.trace.adopted(request) && d.trace.first(request.place, func(e *event) bool {
		return e.follows(follower) && e.Term < request.Term && e.at-request.at > d.moment()
	}) != nil
}

// deposeByAppend lets a new leader's appends reach the old one, which hears from no other node. A leader that does not
// step down then acts in its successor's term, or answers in its own.
func deposeByAppend(d *driver) {
	old, leader := replaceLeader(d)
	if old == raft.None {
		return
	}
	from, rest := d.trace.mark(), without(d.voters(), old)
	d.hold("appends", just(old), rest, fromLeader)
	requests := d.hold("vote requests", rest, just(old), kinds(wire.Vote, wire.PreVote))
	d.split(rest, []raft.NodeID{old, leader})
	if d.await(from, d.heartbeats(2), func(e *event) bool { return e.deposes(old, 0) }) == nil {
		d.release(requests) // the appends are queued behind them
		d.wait(d.heartbeats(1))
		tally(d, from, higherTerm)
		cannot(d, "its successor's vote request arrives first, on the same connection", leaderToldByAppend)
		return
	}
	d.wait(d.heartbeats(3))
	if showsAdoptedTerm(d, from, old) {
		tally(d, from, higherTerm)
	}
}

// showsAdoptedTerm isolates a leader that has been deposed since a mark, and reports whether it campaigns. A write
// comes first, which it replicates if it has kept its role. If it has accepted appends, its replies may carry any term,
// but its next election must be beyond theirs.
func showsAdoptedTerm(d *driver, from mark, id raft.NodeID) bool {
	followed := d.trace.first(from, func(e *event) bool { return e.follows(id) && e.Request != nil })
	isolated := d.trace.mark()
	d.split(without(d.voters(), id))
	pace(d, evenClock, id)
	d.put(id)
	if d.listen(just(id)) == 0 {
		cannot(d, "the deposed leader did not campaign in isolation", leaderToldByReply, leaderToldByAppend,
			leaderToldByRequest)
		return false
	}
	request := d.trace.logShown(isolated, id)
	if followed == nil || request == nil || request.Term > followed.Request.Term {
		return true
	}
	if request.Kind == wire.PreVote {
		if request.Term == followed.Request.Term && !d.trace.preVotesForNextTerm() {
			return true
		}
		// The pre-vote may have waited for a connection, so the next round decides.
		request = d.await(request.place, d.timeouts(3), func(e *event) bool {
			return e.sentBy(id, wire.PreVote) && e.To == request.To && e.at-request.at > d.cluster.Heartbeat
		})
		if request == nil || request.Term > followed.Request.Term {
			return true
		}
	}
	// A request that repeats an earlier one starts no election.
	first := d.trace.first(0, func(e *event) bool { return e.sentBy(id, request.Kind) && e.Term == request.Term })
	if first.place >= isolated && request.node.clock-request.node.contact >= d.cluster.Heartbeat {
		d.fail(followerIgnoresTerm, failure.Fields{
			Node: id, Peer: followed.To, Term: raft.Term(request.Term), OtherTerm: raft.Term(followed.Request.Term),
		})
	}
	return true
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
	d.saw(leaderToldWhenDue, min(1, d.trace.count(from, func(e *event) bool {
		return e.deposes(old, term) && d.trace.handled(e)
	})))
}

// outpaceCandidate lets one node campaign alone until it is several terms ahead, and then lets another one ask it.
func outpaceCandidate(d *driver) {
	leader := d.settle()
	if leader == raft.None {
		return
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
	checkAdopts(d, candidateIgnoresTerm, from, asks)
	told := d.trace.first(from, func(e *event) bool {
		return e.deliveredTo(candidate, wire.VoteReply) && e.Term >= high && e.node.term+repetitions < e.Term
	})
	if told != nil {
		d.sawAt(told, candidateToldByReply, 1)
	}
}

// checkAdopts reports a node that has kept sending requests since a mark in a term below that of the replies.
func checkAdopts(d *driver, kind *failure.Kind, from mark, request func(*event) bool) {
	if f := ignoredReplies(d, d.trace.events[from:], request); f != nil && !d.over {
		d.fail(kind, *f)
	}
}

// noticesIgnoredReply repeats the exchange that ends in a delivered reply, with the time that the peer took to answer.
func noticesIgnoredReply(d *driver, reply *event) bool {
	sent := d.trace.last(reply.place, func(e *event) bool { return e.Message == reply.Message })
	if sent == nil {
		return false
	}
	arrival := d.trace.last(sent.place, func(e *event) bool { return e.delivered && answers(reply, e) })
	if arrival == nil {
		return false
	}
	roundTrip := sent.at - arrival.at + 2*d.Play.Scenario.Network.Latency.Max
	var events []*event
	for i := range time.Duration(repetitions + 1) {
		request := arrival.movedTo(i * d.heartbeats(1))
		request.delivered = false
		events = append(events, request, reply.movedTo(request.at+roundTrip))
	}
	return ignoredReplies(d, events, func(e *event) bool { return !e.delivered }) != nil
}

// answers reports whether a message can be the reply to a request. etcd's raft refuses an outdated heartbeat with the
// reply to an append.
func answers(reply, request *event) bool {
	if reply.Request != nil {
		return reply.Request == request.Message
	}
	fits := reply.Kind == request.Kind+1 || reply.Kind == wire.AppendReply && request.Kind == wire.Heartbeat
	return fits && reply.From == request.To && reply.To == request.From
}

// ignoredReplies describes a node that repeats its requests despite replies with a higher term, or returns nil. Each
// request must follow a prompt reply, which answered a request that was sent after the previous such reply.
func ignoredReplies(d *driver, events []*event, request func(*event) bool) *failure.Fields {
	var pending, reply *event
	ignored := 0
	for _, e := range events {
		switch {
		case request(e) && reply != nil && e.Term >= reply.Term:
			return nil
		case request(e) && pending == nil && (reply == nil || e.at-reply.at > d.cluster.Heartbeat/2):
			pending = e
			if ignored >= repetitions {
				return &failure.Fields{
					Node: e.From, Peer: reply.From, Term: raft.Term(e.Term), OtherTerm: raft.Term(reply.Term),
					Count: uint64(ignored),
				}
			}
		case pending != nil && e.delivered && answers(e, pending):
			if e.Term > pending.Term && e.at-pending.at <= d.moment() {
				reply = e
				ignored++
			}
			pending = nil
		}
	}
	return nil
}

// preVotesForNextTerm reports whether a pre-vote has carried the term of the election that followed it. In other
// implementations it carries the sender's current term.
func (t *trace) preVotesForNextTerm() bool {
	return t.first(0, func(e *event) bool {
		return e.sentBy(e.From, wire.Vote) && e.Term > e.node.term && t.first(0, func(p *event) bool {
			return p.place < e.place && p.sentBy(e.From, wire.PreVote) && p.Term == e.Term
		}) != nil
	}) != nil
}
