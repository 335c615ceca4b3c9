package provoke

import (
	"slices"
	"time"

	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file stops an election at its start, so that a test can deliver each vote request after a history of its choice.

// election is a term whose candidates have sent their requests. All messages are held, and all clocks crawl.
type election struct {
	term       int64
	candidates []raft.NodeID
	// background selects the messages that cannot affect the votes. A test lets them pass, because a request may be
	// queued behind them on one connection.
	background selector
}

// timeOut isolates all nodes until the election timers of count of some have fired, and returns those, or nil.
func timeOut(d *tester, ids []raft.NodeID, count int) (first []raft.NodeID) {
	from := d.Trace().mark()
	d.isolateAll()
	d.crawl(without(d.voters(), ids...)...)
	d.pace(evenClock, ids...)
	for len(first) < count {
		request := d.await(from, d.timeouts(3)+d.bootTime(), func(e *event) bool {
			return e.campaigns(e.From) && slices.Contains(ids, e.From) && !slices.Contains(first, e.From)
		})
		if request == nil {
			d.explainMissing()
			return nil
		}
		first = append(first, request.From)
		d.crawl(request.From)
	}
	d.crawl(d.voters()...)
	d.wait(d.moment())
	return first
}

// readyVoters prepares the followers from which count of some nodes will need pre-votes, and returns the nodes that are
// left to campaign, or nil. A follower may refuse pre-votes until its own timer has fired. So those timers fire first,
// one at a time, while the other nodes still refuse.
func readyVoters(d *tester, leader raft.NodeID, ids []raft.NodeID, count int) []raft.NodeID {
	if !d.preVotes() || d.grantsEarly {
		return ids
	}
	spare, needed := with(without(d.running(), with(ids, leader)...), ids[count:]...), d.majority()-count
	if leader == raft.None { // one of the candidates may refuse the others
		needed++
	}
	for _, id := range spare[:max(0, min(needed, len(spare)))] {
		from := d.Trace().mark()
		if timeOut(d, just(id), 1) == nil {
			return nil
		}
		d.only(preVotesOf(id))
		d.wait(d.moment())
		if d.Trace().first(from, func(e *event) bool { return e.sentBy(id, wire.Vote) }) != nil {
			d.grantsEarly = true
			return nil
		}
		ids = without(ids, id)
	}
	return ids
}

// preVotesOf selects the pre-vote requests of some nodes, and the replies.
func preVotesOf(ids ...raft.NodeID) selector {
	return func(m *wire.Message) bool {
		return m.Kind == wire.PreVote && slices.Contains(ids, m.From) ||
			m.Kind == wire.PreVoteReply && slices.Contains(ids, m.To)
	}
}

// votesOf selects a candidate's requests to some nodes, and their replies.
func votesOf(candidate raft.NodeID, voters ...raft.NodeID) selector {
	return func(m *wire.Message) bool {
		return requestsOf(candidate, voters...)(m) ||
			m.Kind == wire.VoteReply && m.To == candidate && slices.Contains(voters, m.From)
	}
}

// requestsOf selects a candidate's requests to some nodes.
func requestsOf(candidate raft.NodeID, voters ...raft.NodeID) selector {
	return func(m *wire.Message) bool {
		return m.Kind == wire.Vote && m.From == candidate && slices.Contains(voters, m.To)
	}
}

// openElection makes count of some nodes campaign in one term, or returns nil. leader may be raft.None.
func openElection(d *tester, leader raft.NodeID, ids []raft.NodeID, count int) *election {
	from := d.Trace().mark()
	ids = readyVoters(d, leader, ids, count)
	if ids == nil {
		return nil
	}
	return campaign(d, from, timeOut(d, ids, count))
}

// campaign takes nodes whose timers have fired since a mark through their pre-votes. These are released together,
// because a candidate refuses pre-votes for its own term. It returns nil unless they all campaign in one term.
func campaign(d *tester, from mark, candidates []raft.NodeID) *election {
	if len(candidates) == 0 {
		return nil
	}
	requests := func(id raft.NodeID) []*event {
		return d.Trace().since(from, func(e *event) bool { return e.sentBy(id, wire.Vote) })
	}
	if d.preVotes() {
		d.only(preVotesOf(candidates...), kinds(wire.AppendReply, wire.HeartbeatReply))
		d.pace(evenClock, d.voters()...)
		d.until(d.heartbeats(1), func() bool {
			return !slices.ContainsFunc(candidates, func(id raft.NodeID) bool { return len(requests(id)) == 0 })
		})
		d.crawl(d.voters()...)
		d.isolateAll()
		d.wait(d.moment())
	}
	term := d.Trace().Node(candidates[0]).term
	for _, id := range candidates {
		if len(requests(id)) == 0 || d.Trace().Node(id).term != term {
			return nil
		}
	}
	earlier := d.Trace().sentSoFar(from, kinds(wire.PreVote))
	return &election{term, candidates, func(m *wire.Message) bool {
		switch {
		case m.Kind == wire.PreVote:
			return earlier(m)
		case m.Kind.FromLeader():
			return m.Term < term && slices.Contains(candidates, m.To)
		}
		return m.Kind != wire.Vote && m.Kind != wire.VoteReply
	}}
}

// deliver lets some messages pass for a moment, in which their receivers' clocks run, in case a handler needs a timer.
func (v *election) deliver(d *tester, selected selector, receivers ...raft.NodeID) {
	d.only(v.background, selected)
	d.runFor(d.moment(), receivers...)
}

// depose lets the old leader learn the election's term from a reply, because it may ignore candidates until then. If
// the reply is queued behind a vote request, the leader has to step down by itself.
func (v *election) depose(d *tester, old raft.NodeID) {
	from := d.Trace().mark()
	d.only(v.background)
	d.runFor(d.heartbeats(1), old)
	told := d.Trace().first(from, func(e *event) bool {
		return e.delivered && e.To == old && e.Term >= v.term && e.Kind.IsReply()
	})
	if told == nil && d.sticky() {
		d.only()
		outlast(d, old)
		d.crawl(old)
	}
}

// outlast waits until an isolated leader with CheckQuorum has stepped down.
func outlast(d *tester, leader raft.NodeID) {
	d.pace(evenClock, leader)
	for end := d.World().Now() + d.timeouts(3); d.World().Now() < end; {
		if d.await(d.Trace().mark(), d.heartbeats(2), func(e *event) bool { return e.leads(leader) }) == nil {
			break
		}
	}
}

// win delivers a candidate's requests to some voters, and returns its first message as a leader, which is held, or nil.
func (v *election) win(d *tester, winner raft.NodeID, voters []raft.NodeID) *event {
	from := d.Trace().mark()
	d.only(v.background, votesOf(winner, voters...))
	d.pace(evenClock, with(voters, winner)...)
	led := d.await(from, d.heartbeats(2), v.wonBy(winner))
	d.crawl(d.voters()...)
	return led
}

// wonBy selects the messages that show a node to have won the election.
func (v *election) wonBy(id raft.NodeID) func(*event) bool {
	return func(e *event) bool { return e.leads(id) && e.Term == v.term }
}

const winnerHasNewerLog = "a new leader appends an entry at once, so it refuses its rivals for their logs"

// beginsWithEntry reports whether the leader of a term has sent an entry of that term although no client wrote one.
func beginsWithEntry(d *tester, from mark, term int64) bool {
	return d.Trace().first(from, func(e *event) bool {
		return e.Kind == wire.Append && slices.ContainsFunc(e.Entries, func(x wire.Entry) bool { return x.Term == term })
	}) != nil
}

// The histories of a node that has voted in a term, and is then asked by another candidate.
const (
	atVoter           = "rival(s) asked a node that had already voted"
	atFollower        = "rival(s) asked a voter after the winner's first append"
	atCandidate       = "candidate(s) asked a rival candidate for its vote"
	atLoser           = "rival(s) asked a defeated candidate for its vote"
	atWinner          = "rival(s) asked the elected leader for its vote"
	atRestartedVoter  = "rival(s) asked a voter again after its restart"
	atRestartedWinner = "rival(s) asked a restarted leader for its vote"
)

// secondRequest classifies a vote request that its receiver can refuse only because it has already voted.
func secondRequest(t *trace, e *event) string {
	n := &e.node
	voted := e.Term == n.term && n.vote != raft.None && n.vote != e.From
	if e.Kind != wire.Vote || !voted || !t.handled(e) || !upToDate(t, e) {
		return ""
	}
	mayIgnore := (t.habits.preVotes || t.habits.checkQuorum) && !t.lapsed(e)
	switch own := n.vote == e.To; {
	case (n.heard || n.restarted) && mayIgnore:
		return ""
	case n.restarted && n.won:
		return atRestartedWinner
	case n.restarted && own:
		return "" // a candidate's own vote need not be durable until it leads
	case n.restarted:
		return atRestartedVoter
	case n.won:
		return atWinner
	case own && n.heard:
		return atLoser
	case own:
		return atCandidate
	case n.heard:
		return atFollower
	}
	return atVoter
}

// upToDate reports whether a candidate's log is no reason to refuse it. The logs must not have diverged.
func upToDate(t *trace, request *event) bool {
	end := request.node.end()
	if request.Has.All(wire.HasIndex) {
		return request.Index >= end.index
	}
	sent := t.first(0, func(e *event) bool { return e.Message == request.Message })
	return sent.node.end().index >= end.index
}

// lapseTime is the silence after which [trace.lapsed] holds.
func lapseTime(d *tester) time.Duration {
	if d.preVotes() {
		return d.timeouts(1)
	}
	return d.Cluster().ElectionTimeout.Min
}

// adopted reports whether the reply to a vote request shows that its receiver has entered the request's term.
func adopted(t *trace, request *event) bool {
	reply := t.reply(request)
	return request.Kind == wire.Vote && reply != nil && (reply.OK || reply.Term == request.Term)
}
