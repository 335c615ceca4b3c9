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
func higherTerms(d *tester) {
	const unreached = "the message was not delivered"
	d.try(deposeByReply, unreached, leaderToldByReply)
	d.try(deposeByAppend, unreached, leaderToldByAppend)
	d.try(func(d *tester) { deposeByRequest(d, false) }, unreached, leaderToldByRequest)
	if d.canWrite() && !d.Unsettled() {
		deposeByRequest(d, true)
	}
	if d.allows(subject.FaultPause) && !d.Unsettled() {
		deposeWhilePaused(d)
		for range attempts {
			pauseWhileDeposed(d)
		}
	}
	if d.preVotes() {
		d.moot("the nodes use PreVote, so none campaigns in a term that its voters have left", candidateToldByReply)
	}
	d.try(outpaceCandidate, unreached, candidateToldByReply)
	// Every trial ends by releasing vote requests to an old leader, so its failure may be due to one of them.
	if d.Over() && d.Trace().first(0, func(e *event) bool {
		return e.deliveredTo(e.To, wire.Vote) && e.node.leading() && e.Term > e.node.term
	}) != nil {
		d.evidence.Require(leaderToldByRequest).Arose = true
	}
}

// higherTerm classifies the first message that tells a leader of a higher term.
func higherTerm(t *trace, e *event) string {
	tells := func(x *event) bool {
		return x.delivered && x.To == e.To && x.node.leading() && x.node.term == e.node.term && x.Term > x.node.term &&
			x.Kind != wire.PreVote && x.Kind != wire.PreVoteReply && (x.Kind != wire.Vote || adopted(t, x))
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
func replaceLeader(d *tester) (old, leader raft.NodeID) {
	old = d.settle()
	if old == raft.None {
		return raft.None, raft.None
	}
	d.wait(d.timeouts(1)) // its election timer may fire while it leads, and must then be started again
	rest := d.others(old)
	d.split(rest)
	d.crawl(old)
	leader = d.commit(rest, 1)
	if leader == raft.None || !d.followed(leader, rest) {
		d.missed("no leader took over from the isolated one")
		return raft.None, raft.None
	}
	d.pace(evenClock, old)
	return old, leader
}

func deposeByReply(d *tester) {
	old, leader := replaceLeader(d)
	if old == raft.None {
		return
	}
	from, term, peer := d.Trace().mark(), d.Trace().Node(old).term, d.others(old, leader)[0]
	d.split(without(d.voters(), old), []raft.NodeID{old, peer})
	d.wait(max(d.heartbeats(2*repetitions), d.Cluster().ElectionTimeout.Min/2))
	checkAdopts(d, leaderIgnoresTerm, from, func(e *event) bool {
		return e.leads(old) && e.To == peer && e.Term == term
	})
	if showsAdoptedTerm(d, from, old) {
		d.tally(from, higherTerm)
	}
}

// deposeByRequest lets one vote request reach a leader whose followers still answer. If the candidate is behind, the
// leader must step down although it refuses. A leader that adopts the term and leads on has no votes in it.
func deposeByRequest(d *tester, behind bool) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	v := openElection(d, leader, d.others(leader), 1)
	if v == nil || behind && !outgrow(d, leader, v.candidates[0]) {
		return
	}
	from, candidate := d.Trace().mark(), v.candidates[0]
	d.only(within(without(d.voters(), candidate)...), requestsOf(candidate, leader), preVotesOf(candidate))
	d.runFor(d.heartbeats(3), leader)
	request := d.Trace().first(from, func(e *event) bool { return e.deliveredTo(leader, wire.Vote) })
	if request != nil && adopted(d.Trace(), request) && !showsAdoptedTerm(d, from, leader) {
		return
	}
	if d.tally(from, higherTerm) > 0 || request == nil || !d.Trace().handled(request) {
		return
	}
	leadsOn := func(e *event) bool { return e.leads(leader) && e.Term < request.Term && e.at-request.at > d.moment() }
	switch {
	case behind || d.Trace().first(request.place, leadsOn) == nil:
	case followerIgnores(d, leader, candidate):
		d.moot("the leader and its followers ignore candidates (dissertation §4.2.3)", leaderToldByRequest)
	default:
		d.cannot("the leader ignores the term of a vote request, and no follower was seen to do the same",
			leaderToldByRequest)
	}
}

// followerIgnores delivers a candidate's held request to a follower that hears from its leader, and reports whether
// the follower stays in its term. That shows a design; a leader that alone ignores candidates may lack a term check.
func followerIgnores(d *tester, leader, candidate raft.NodeID) bool {
	from, follower := d.Trace().mark(), without(d.voters(), leader, candidate)[0]
	d.only(within(without(d.voters(), candidate)...), requestsOf(candidate, follower), preVotesOf(candidate))
	d.runFor(d.heartbeats(3), leader, follower)
	request := d.Trace().first(from, func(e *event) bool {
		return e.deliveredTo(follower, wire.Vote) && d.Trace().handled(e)
	})
	return request != nil && !adopted(d.Trace(), request) && d.Trace().first(request.place, func(e *event) bool {
		return e.follows(follower) && e.Term < request.Term && e.at-request.at > d.moment()
	}) != nil
}

// deposeByAppend lets a new leader's appends reach the old one, which hears from no other node. A leader that does not
// step down then acts in its successor's term, or answers in its own.
func deposeByAppend(d *tester) {
	old, leader := replaceLeader(d)
	if old == raft.None {
		return
	}
	from, rest := d.Trace().mark(), without(d.voters(), old)
	d.hold("appends", just(old), rest, fromLeader)
	requests := d.hold("vote requests", rest, just(old), kinds(wire.Vote, wire.PreVote))
	d.split(rest, []raft.NodeID{old, leader})
	if d.await(from, d.heartbeats(2), func(e *event) bool { return e.deposes(old, 0) }) == nil {
		d.release(requests) // the appends are queued behind them
		d.wait(d.heartbeats(1))
		d.tally(from, higherTerm)
		d.cannot("its successor's vote request arrives first, on the same connection", leaderToldByAppend)
		return
	}
	d.wait(d.heartbeats(3))
	if showsAdoptedTerm(d, from, old) {
		d.tally(from, higherTerm)
	}
}

// showsAdoptedTerm isolates a leader that has been deposed since a mark, and reports whether it campaigns. A write
// comes first, which it replicates if it has kept its role. If it has accepted appends, its replies may carry any term,
// but its next election must be beyond theirs.
func showsAdoptedTerm(d *tester, from mark, id raft.NodeID) bool {
	followed := d.Trace().first(from, func(e *event) bool { return e.follows(id) && e.Request != nil })
	isolated := d.Trace().mark()
	d.split(without(d.voters(), id))
	d.pace(evenClock, id)
	d.put(id)
	if d.listen(just(id)) == 0 {
		d.cannot("the deposed leader did not campaign in isolation", leaderToldByReply, leaderToldByAppend,
			leaderToldByRequest)
		return false
	}
	request := d.Trace().logShown(isolated, id)
	if followed == nil || request == nil || request.Term > followed.Request.Term {
		return true
	}
	if request.Kind == wire.PreVote {
		if request.Term == followed.Request.Term && !preVotesForNextTerm(d.Trace()) {
			return true
		}
		// The pre-vote may have waited for a connection, so the next round decides.
		request = d.await(request.place, d.timeouts(3), func(e *event) bool {
			return e.sentBy(id, wire.PreVote) && e.To == request.To && e.at-request.at > d.Cluster().Heartbeat
		})
		if request == nil || request.Term > followed.Request.Term {
			return true
		}
	}
	// A request that repeats an earlier one starts no election.
	first := d.Trace().first(0, func(e *event) bool { return e.sentBy(id, request.Kind) && e.Term == request.Term })
	if first.place >= isolated && request.node.clock-request.node.contact >= d.Cluster().Heartbeat {
		d.fail(followerIgnoresTerm, failure.Fields{
			Node: id, Peer: followed.To, Term: raft.Term(request.Term), OtherTerm: raft.Term(followed.Request.Term),
		})
	}
	return true
}

// deposeWhilePaused replaces a paused leader. When it resumes, its heartbeat is due and its successor's entries have
// arrived. A leader that checks its role before it builds an append, and not while it does, then mixes the two terms.
func deposeWhilePaused(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	from, term := d.Trace().mark(), d.Trace().Node(old).term
	d.pause(old)
	if d.commit(d.others(old), 1) != raft.None {
		resumeDeposed(d, from, old, term)
	}
}

// pauseWhileDeposed is like deposeWhilePaused, but pauses the leader when its handlers have already begun, and may be
// waiting for a lock or a disk.
func pauseWhileDeposed(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	term, rest := d.Trace().Node(old).term, d.others(old)
	d.split(rest)
	leader := d.commit(rest, 1)
	if leader == raft.None {
		return
	}
	from := d.Trace().mark()
	d.hold("appends", just(old), rest, fromLeader)
	d.split(rest, []raft.NodeID{old, leader})
	if d.await(from, d.heartbeats(1), func(e *event) bool { return e.deposes(old, term) }) == nil {
		return
	}
	d.wait(time.Duration(d.World().Draw("provoked pause", uint64(timeline.SyncMax))))
	d.pause(old)
	resumeDeposed(d, from, old, term)
}

// resumeDeposed resumes the paused leader of a term once its heartbeat is due.
func resumeDeposed(d *tester, from mark, old raft.NodeID, term int64) {
	d.wait(d.heartbeats(1))
	d.resume(old)
	d.wait(d.heartbeats(1))
	d.saw(leaderToldWhenDue, min(1, d.Trace().count(from, func(e *event) bool {
		return e.deposes(old, term) && d.Trace().handled(e)
	})))
}

// outpaceCandidate lets one node campaign alone until it is several terms ahead, and then lets another one ask it.
func outpaceCandidate(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	followers := d.others(leader)
	ahead, candidate := followers[0], followers[1]
	high := d.Trace().Node(leader).term + 2*repetitions + 2
	d.split(without(d.voters(), ahead))
	d.hold("vote requests", just(ahead), d.voters(), kinds(wire.Vote))
	d.hold("appends", just(leader), just(ahead), everything)
	d.favor(ahead)
	if !d.until(d.timeouts(4*repetitions), func() bool { return d.Trace().Node(ahead).term >= high }) {
		return
	}
	from := d.Trace().mark()
	d.split([]raft.NodeID{ahead, candidate})
	d.favor(candidate)
	asks := func(e *event) bool { return e.sentBy(candidate, wire.Vote) && e.To == ahead }
	d.await(from, d.timeouts(2*repetitions+2), func(e *event) bool {
		return asks(e) && (e.Term >= high || d.Trace().count(from, asks) > repetitions)
	})
	checkAdopts(d, candidateIgnoresTerm, from, asks)
	told := d.Trace().first(from, func(e *event) bool {
		return e.deliveredTo(candidate, wire.VoteReply) && e.Term >= high && e.node.term+repetitions < e.Term
	})
	if told != nil {
		d.sawAt(told, candidateToldByReply, 1)
	}
}

// checkAdopts reports a node that has kept sending requests since a mark in a term below that of the replies.
func checkAdopts(d *tester, kind *failure.Kind, from mark, request func(*event) bool) {
	if f := ignoredReplies(d, d.Trace().Events(from), request); f != nil && !d.Over() {
		d.fail(kind, *f)
	}
}

// noticesIgnoredReply repeats the exchange that ends in a delivered reply, with the time that the peer took to answer.
func noticesIgnoredReply(d *tester, reply *event) bool {
	sent := d.Trace().last(reply.place, func(e *event) bool { return e.Message == reply.Message })
	if sent == nil {
		return false
	}
	arrival := d.Trace().last(sent.place, func(e *event) bool { return e.delivered && answers(reply, e) })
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
func ignoredReplies(d *tester, events []*event, request func(*event) bool) *failure.Fields {
	var pending, reply *event
	ignored := 0
	for _, e := range events {
		switch {
		case request(e) && reply != nil && e.Term >= reply.Term:
			return nil
		case request(e) && pending == nil && (reply == nil || e.at-reply.at > d.Cluster().Heartbeat/2):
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
func preVotesForNextTerm(t *trace) bool {
	return t.first(0, func(e *event) bool {
		return e.sentBy(e.From, wire.Vote) && e.Term > e.node.term && t.first(0, func(p *event) bool {
			return p.place < e.place && p.sentBy(e.From, wire.PreVote) && p.Term == e.Term
		}) != nil
	}) != nil
}
