package rules

import (
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

var _ = situation.Define(50, higherTerms, rule.Rule{
	Name: rule.HigherTerm, Title: "higher terms force step-down", Area: rule.Elections, Section: "§5.1", Nodes: 3,
	Needs: rule.Messages,
	About: "A leader learns of a higher term from a reply, an append, also as its heartbeat is due, or a vote " +
		"request; its calls return afterwards. Other nodes learn of it from a reply, and from a stale candidate.",
	Check: "election-safety", Code: "two-leaders", Statements: []string{failure.RuleAdoptTerm},
	Failures: []string{"monotonic/sent-entry-from-later-term"},
},
	situation.Requires(situation.ByTest(leaderIgnoresTerm, noticesIgnoredReply), leaderToldByReply),
	situation.Requires(situation.UnelectedLeader, leaderToldByAppend, leaderToldByRequest),
	situation.Requires(situation.ByTest(candidateIgnoresTerm, noticesIgnoredReply), candidateToldByReply),
	situation.Requires(situation.Tested(voterIgnoresTerm), leaderlessToldByStale),
	situation.Requires(situation.UnelectedLeader, replyAfterDeposal),
	situation.RequiresOfDesign(situation.UnelectedLeader, leaderToldByStale),
)

const (
	leaderToldByReply    = "old leader(s) received a reply with a higher term"
	leaderToldByAppend   = "old leader(s) received an append with a higher term"
	leaderToldByRequest  = "old leader(s) received a vote request with a higher term"
	leaderToldWhenDue    = "paused leader(s) resumed after being replaced"
	candidateToldByReply = "candidate(s) received a reply with a higher term"

	leaderlessToldByStale = "node(s) without a leader received a stale candidate's higher term"
	replyAfterDeposal     = "deposed leader(s) received the reply to an earlier call"
	// leaderToldByStale is required of a leader that treats stale candidates differently from others.
	leaderToldByStale = "old leader(s) received a stale candidate's higher term"
)

// exemptLoyalty names the runs in which a leader has ignored a candidate.
const exemptLoyalty = "loyal-to-leader"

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
func higherTerms(d *situation.Tester) {
	const unreached = "the message was not delivered"
	d.Try(deposeByReply, unreached, leaderToldByReply)
	d.Try(deposeByAppend, unreached, leaderToldByAppend)
	d.Try(func(d *situation.Tester) { deposeByRequest(d, false) }, unreached, leaderToldByRequest)
	if d.CanWrite() && !d.Unsettled() {
		deposeByRequest(d, true)
	}
	if d.Allows(subject.FaultPause) && !d.Unsettled() {
		deposeWhilePaused(d)
		for range driver.Attempts {
			pauseWhileDeposed(d)
		}
	}
	if d.PreVotes() {
		d.Moot("the nodes use PreVote, so none campaigns in a term that its voters have left", candidateToldByReply)
	}
	d.Try(outpaceCandidate, unreached, candidateToldByReply)
	if !d.CanWrite() && !d.FindOwnWrites() {
		d.NeedsWrites(leaderlessToldByStale)
	}
	d.Try(askLeaderless, unreached, leaderlessToldByStale)
	deposeDuringCalls(d)
	// Every trial ends by releasing vote requests to an old leader, so its failure may be due to one of them.
	if d.Over() && d.Trace().First(0, func(e *trace.Event) bool {
		return e.DeliveredTo(e.To, wire.Vote) && e.Node.Leading() && e.Term > e.Node.Term
	}) != nil {
		d.Evidence.Require(leaderToldByRequest).Arose = true
	}
}

// higherTerm classifies the first message that tells a leader of a higher term.
func higherTerm(t *trace.Trace, e *trace.Event) string {
	tells := func(x *trace.Event) bool {
		return x.Delivered && x.To == e.To && x.Node.Leading() && x.Node.Term == e.Node.Term && x.Term > x.Node.Term &&
			x.Kind != wire.PreVote && x.Kind != wire.PreVoteReply && (x.Kind != wire.Vote || situation.Adopted(t, x))
	}
	if !tells(e) || t.First(0, tells) != e {
		return ""
	}
	switch {
	case e.Kind.IsReply():
		return leaderToldByReply
	case e.Kind.FromLeader() && t.Handled(e):
		return leaderToldByAppend
	case e.Kind == wire.Vote:
		return leaderToldByRequest
	}
	return ""
}

// replaceLeader isolates a leader, which keeps leading, until another one has committed a write. It returns both, or
// raftdef.None.
func replaceLeader(d *situation.Tester) (old, leader raftdef.NodeID) {
	old = d.Settle()
	if old == raftdef.None {
		return raftdef.None, raftdef.None
	}
	d.Wait(d.Timeouts(1)) // its election timer may fire while it leads, and must then be started again
	rest := d.Others(old)
	d.Split(rest)
	d.Crawl(old)
	leader = d.Commit(rest, 1)
	if leader == raftdef.None || !d.Followed(leader, rest) {
		d.Missed("no leader took over from the isolated one")
		return raftdef.None, raftdef.None
	}
	d.Pace(driver.EvenClock, old)
	return old, leader
}

func deposeByReply(d *situation.Tester) {
	old, leader := replaceLeader(d)
	if old == raftdef.None {
		return
	}
	from, term, peer := d.Trace().Mark(), d.Trace().Node(old).Term, d.Others(old, leader)[0]
	d.Split(nodeset.Without(d.Voters(), old), []raftdef.NodeID{old, peer})
	d.Wait(max(d.Heartbeats(2*trace.Repetitions), d.Cluster().ElectionTimeout.Min/2))
	checkAdopts(d, leaderIgnoresTerm, from, func(e *trace.Event) bool {
		return e.Leads(old) && e.To == peer && e.Term == term
	})
	if showsAdoptedTerm(d, from, old) {
		d.Tally(from, higherTerm)
	}
}

// deposeByRequest lets one vote request reach a leader whose followers still answer. If the candidate is behind, the
// leader must step down although it refuses. A leader that adopts the term and leads on has no votes in it.
func deposeByRequest(d *situation.Tester, behind bool) {
	leader := d.Settle()
	v := situation.OpenSuccession(d, leader, 1)
	if v == nil || behind && !outgrow(d, leader, v.Candidates[0]) {
		return
	}
	from, candidate := d.Trace().Mark(), v.Candidates[0]
	d.Only(trace.Within(nodeset.Without(d.Voters(), candidate)...), situation.RequestsOf(candidate, leader),
		situation.PreVotesOf(candidate))
	d.RunFor(d.Heartbeats(3), leader)
	request := d.Trace().First(from, func(e *trace.Event) bool { return e.DeliveredTo(leader, wire.Vote) })
	if request != nil && situation.Adopted(d.Trace(), request) && !showsAdoptedTerm(d, from, leader) {
		return
	}
	if d.Tally(from, higherTerm) > 0 || request == nil || !d.Trace().Handled(request) {
		return
	}
	leadsOn := func(e *trace.Event) bool {
		return e.Leads(leader) && e.Term < request.Term && e.At-request.At > d.Moment()
	}
	if d.Trace().First(request.Place, leadsOn) == nil {
		return
	}
	d.Evidence.Exemptions = append(d.Evidence.Exemptions, exemptLoyalty)
	switch {
	case behind && d.Evidence.Count(leaderToldByRequest) > 0:
		d.Cannot("the leader ignores the term of a stale candidate, which cannot be told from loyalty to a live leader",
			leaderToldByStale)
	case behind:
	case followerIgnores(d, leader, candidate):
		d.Moot("the leader and its followers ignore candidates (dissertation §4.2.3)", leaderToldByRequest)
	default:
		d.Cannot("the leader ignores the term of a vote request, and no follower was seen to do the same",
			leaderToldByRequest)
	}
}

// followerIgnores delivers a candidate's held request to a follower that hears from its leader, and reports whether
// the follower stays in its term. That shows a design; a leader that alone ignores candidates may lack a term check.
func followerIgnores(d *situation.Tester, leader, candidate raftdef.NodeID) bool {
	from, follower := d.Trace().Mark(), nodeset.Without(d.Voters(), leader, candidate)[0]
	d.Only(trace.Within(nodeset.Without(d.Voters(), candidate)...), situation.RequestsOf(candidate, follower),
		situation.PreVotesOf(candidate))
	d.RunFor(d.Heartbeats(3), leader, follower)
	request := d.Trace().First(from, func(e *trace.Event) bool {
		return e.DeliveredTo(follower, wire.Vote) && d.Trace().Handled(e)
	})
	return request != nil && !situation.Adopted(d.Trace(), request) &&
		d.Trace().First(request.Place, func(e *trace.Event) bool {
			return e.Follows(follower) && e.Term < request.Term && e.At-request.At > d.Moment()
		}) != nil
}

// deposeByAppend lets a new leader's appends reach the old one, which hears from no other node. A leader that does not
// step down then acts in its successor's term, or answers in its own.
func deposeByAppend(d *situation.Tester) {
	old, leader := replaceLeader(d)
	if old == raftdef.None {
		return
	}
	from, rest := d.Trace().Mark(), nodeset.Without(d.Voters(), old)
	d.Hold("appends", nodeset.Just(old), rest, trace.FromLeader)
	requests := d.Hold("vote requests", rest, nodeset.Just(old), trace.Kinds(wire.Vote, wire.PreVote))
	d.Split(rest, []raftdef.NodeID{old, leader})
	if d.Await(from, d.Heartbeats(2), func(e *trace.Event) bool { return e.Deposes(old, 0) }) == nil {
		d.Release(requests) // the appends are queued behind them
		d.Wait(d.Heartbeats(1))
		d.Tally(from, higherTerm)
		d.Cannot("its successor's vote request arrives first, on the same connection", leaderToldByAppend)
		return
	}
	d.Wait(d.Heartbeats(3))
	if showsAdoptedTerm(d, from, old) {
		d.Tally(from, higherTerm)
	}
}

// showsAdoptedTerm isolates a leader that has been deposed since a mark, and reports whether it campaigns. A write
// comes first, which it replicates if it has kept its role. If it has accepted appends, its replies may carry any term,
// but its next election must be beyond theirs.
func showsAdoptedTerm(d *situation.Tester, from trace.Mark, id raftdef.NodeID) bool {
	followed := d.Trace().First(from, func(e *trace.Event) bool { return e.Follows(id) && e.Request != nil })
	isolated := d.Trace().Mark()
	d.Split(nodeset.Without(d.Voters(), id))
	d.Pace(driver.EvenClock, id)
	d.Put(id)
	if d.Listen(nodeset.Just(id)) == 0 {
		d.Cannot("the deposed leader did not campaign in isolation", leaderToldByReply, leaderToldByAppend,
			leaderToldByRequest)
		return false
	}
	request := d.Trace().LogShown(isolated, id)
	if followed == nil || request == nil || request.Term > followed.Request.Term {
		return true
	}
	if request.Kind == wire.PreVote {
		if request.Term == followed.Request.Term && !preVotesForNextTerm(d.Trace()) {
			return true
		}
		// The pre-vote may have waited for a connection, so the next round decides.
		request = d.Await(request.Place, d.Timeouts(3), func(e *trace.Event) bool {
			return e.SentBy(id, wire.PreVote) && e.To == request.To && e.At-request.At > d.Cluster().Heartbeat
		})
		if request == nil || request.Term > followed.Request.Term {
			return true
		}
	}
	// A request that repeats an earlier one starts no election.
	first := d.Trace().First(0, func(e *trace.Event) bool { return e.SentBy(id, request.Kind) && e.Term == request.Term })
	if first.Place >= isolated && request.Node.Clock-request.Node.Contact >= d.Cluster().Heartbeat {
		d.Fail(followerIgnoresTerm, failure.Fields{
			Node: id, Peer: followed.To, Term: raftdef.Term(request.Term), OtherTerm: raftdef.Term(followed.Request.Term),
		})
	}
	return true
}

// deposeWhilePaused replaces a paused leader. When it resumes, its heartbeat is due and its successor's entries have
// arrived. A leader that checks its role before it builds an append, and not while it does, then mixes the two terms.
func deposeWhilePaused(d *situation.Tester) {
	old := d.Settle()
	if old == raftdef.None {
		return
	}
	from, term := d.Trace().Mark(), d.Trace().Node(old).Term
	d.Pause(old)
	if d.Commit(d.Others(old), 1) != raftdef.None {
		resumeDeposed(d, from, old, term)
	}
}

// pauseWhileDeposed is like deposeWhilePaused, but pauses the leader when its handlers have already begun, and may be
// waiting for a lock or a disk.
func pauseWhileDeposed(d *situation.Tester) {
	old := d.Settle()
	if old == raftdef.None {
		return
	}
	term, rest := d.Trace().Node(old).Term, d.Others(old)
	d.Split(rest)
	leader := d.Commit(rest, 1)
	if leader == raftdef.None {
		return
	}
	from := d.Trace().Mark()
	d.Hold("appends", nodeset.Just(old), rest, trace.FromLeader)
	d.Split(rest, []raftdef.NodeID{old, leader})
	if d.Await(from, d.Heartbeats(1), func(e *trace.Event) bool { return e.Deposes(old, term) }) == nil {
		return
	}
	d.Wait(time.Duration(d.World().Draw("provoked pause", uint64(timeline.LongestSync(d.Play)))))
	d.Pause(old)
	resumeDeposed(d, from, old, term)
}

// resumeDeposed resumes the paused leader of a term once its heartbeat is due.
func resumeDeposed(d *situation.Tester, from trace.Mark, old raftdef.NodeID, term int64) {
	d.Wait(d.Heartbeats(1))
	d.Resume(old)
	d.Wait(d.Heartbeats(1))
	d.Saw(leaderToldWhenDue, min(1, d.Trace().Count(from, func(e *trace.Event) bool {
		return e.Deposes(old, term) && d.Trace().Handled(e)
	})))
}

// outpaceCandidate lets one node campaign alone until it is several terms ahead, and then lets another one ask it.
func outpaceCandidate(d *situation.Tester) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	followers := d.Others(leader)
	ahead, candidate := followers[0], followers[1]
	high := d.Trace().Node(leader).Term + 2*trace.Repetitions + 2
	d.Split(nodeset.Without(d.Voters(), ahead))
	d.Hold("vote requests", nodeset.Just(ahead), d.Voters(), trace.Kinds(wire.Vote))
	d.Hold("appends", nodeset.Just(leader), nodeset.Just(ahead), trace.Everything)
	d.Favor(ahead)
	if !d.Until(d.Timeouts(4*trace.Repetitions), func() bool { return d.Trace().Node(ahead).Term >= high }) {
		return
	}
	from := d.Trace().Mark()
	d.Split([]raftdef.NodeID{ahead, candidate})
	d.Favor(candidate)
	asks := func(e *trace.Event) bool { return e.SentBy(candidate, wire.Vote) && e.To == ahead }
	d.Await(from, d.Timeouts(2*trace.Repetitions+2), func(e *trace.Event) bool {
		return asks(e) && (e.Term >= high || d.Trace().Count(from, asks) > trace.Repetitions)
	})
	checkAdopts(d, candidateIgnoresTerm, from, asks)
	told := d.Trace().First(from, func(e *trace.Event) bool {
		return e.DeliveredTo(candidate, wire.VoteReply) && e.Term >= high && e.Node.Term+trace.Repetitions < e.Term
	})
	if told != nil {
		d.SawAt(told, candidateToldByReply, 1)
	}
}

// checkAdopts reports a node that has kept sending requests since a mark in a term below that of the replies.
func checkAdopts(d *situation.Tester, kind *failure.Kind, from trace.Mark, request func(*trace.Event) bool) {
	if f := ignoredReplies(d, d.Trace().Events(from), request); f != nil && !d.Over() {
		d.Fail(kind, *f)
	}
}

// noticesIgnoredReply repeats the exchange that ends in a delivered reply, with the time that the peer took to answer.
func noticesIgnoredReply(d *situation.Tester, reply *trace.Event) bool {
	sent := d.Trace().Last(reply.Place, func(e *trace.Event) bool { return e.Message == reply.Message })
	if sent == nil {
		return false
	}
	arrival := d.Trace().Last(sent.Place, func(e *trace.Event) bool { return e.Delivered && answers(reply, e) })
	if arrival == nil {
		return false
	}
	roundTrip := sent.At - arrival.At + 2*d.Play.Scenario.Network.Latency.Max
	var events []*trace.Event
	for i := range time.Duration(trace.Repetitions + 1) {
		request := arrival.MovedTo(i * d.Heartbeats(1))
		request.Delivered = false
		events = append(events, request, reply.MovedTo(request.At+roundTrip))
	}
	return ignoredReplies(d, events, func(e *trace.Event) bool { return !e.Delivered }) != nil
}

// answers reports whether a message can be the reply to a request. etcd's raft refuses an outdated heartbeat with the
// reply to an append.
func answers(reply, request *trace.Event) bool {
	if reply.Request != nil {
		return reply.Request == request.Message
	}
	fits := reply.Kind == request.Kind+1 || reply.Kind == wire.AppendReply && request.Kind == wire.Heartbeat
	return fits && reply.From == request.To && reply.To == request.From
}

// ignoredReplies describes a node that repeats its requests despite replies with a higher term, or returns nil. Each
// request must follow a prompt reply, which answered a request that was sent after the previous such reply.
func ignoredReplies(d *situation.Tester, events []*trace.Event, request func(*trace.Event) bool) *failure.Fields {
	var pending, reply *trace.Event
	ignored := 0
	for _, e := range events {
		switch {
		case request(e) && reply != nil && e.Term >= reply.Term:
			return nil
		case request(e) && pending == nil && (reply == nil || e.At-reply.At > d.Cluster().Heartbeat/2):
			pending = e
			if ignored >= trace.Repetitions {
				return &failure.Fields{
					Node: e.From, Peer: reply.From, Term: raftdef.Term(e.Term), OtherTerm: raftdef.Term(reply.Term),
					Count: uint64(ignored),
				}
			}
		case pending != nil && e.Delivered && answers(e, pending):
			if e.Term > pending.Term && e.At-pending.At <= d.Moment() {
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
func preVotesForNextTerm(t *trace.Trace) bool {
	return t.First(0, func(e *trace.Event) bool {
		return e.SentBy(e.From, wire.Vote) && e.Term > e.Node.Term && t.First(0, func(p *trace.Event) bool {
			return p.Place < e.Place && p.SentBy(e.From, wire.PreVote) && p.Term == e.Term
		}) != nil
	}) != nil
}
