package situation

import (
	"slices"
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file stops an election at its start, so that a test can deliver each vote request after a history of its choice.

// Election is a term whose candidates have sent their requests. All messages are held, and all clocks crawl.
type Election struct {
	Term       int64
	Candidates []raftdef.NodeID
	// Background selects the messages that cannot affect the votes. A test lets them pass, because a request may be
	// queued behind them on one connection.
	Background trace.Selector
}

// TimeOut isolates all nodes until the election timers of count of some have fired, and returns those, or nil.
func TimeOut(d *Tester, ids []raftdef.NodeID, count int) (first []raftdef.NodeID) {
	from := d.Trace().Mark()
	d.IsolateAll()
	d.Crawl(nodeset.Without(d.Voters(), ids...)...)
	d.Pace(driver.EvenClock, ids...)
	for len(first) < count {
		request := d.Await(from, d.Timeouts(3)+d.BootTime(), func(e *trace.Event) bool {
			return e.Campaigns(e.From) && slices.Contains(ids, e.From) && !slices.Contains(first, e.From)
		})
		if request == nil {
			d.ExplainMissing()
			return nil
		}
		first = append(first, request.From)
		d.Crawl(request.From)
	}
	d.Crawl(d.Voters()...)
	d.Wait(d.Moment())
	return first
}

// ReadyVoters prepares the followers from which count of some nodes will need pre-votes, and returns the nodes that are
// left to campaign, or nil. A follower may refuse pre-votes until its own timer has fired. So those timers fire first,
// one at a time, while the other nodes still refuse.
func ReadyVoters(d *Tester, leader raftdef.NodeID, ids []raftdef.NodeID, count int) []raftdef.NodeID {
	if !d.PreVotes() || d.grantsEarly {
		return ids
	}
	spare, needed := nodeset.With(nodeset.Without(d.Running(), nodeset.With(ids, leader)...), ids[count:]...),
		d.Majority()-count
	if leader == raftdef.None { // one of the candidates may refuse the others
		needed++
	}
	for _, id := range spare[:max(0, min(needed, len(spare)))] {
		from := d.Trace().Mark()
		if TimeOut(d, nodeset.Just(id), 1) == nil {
			return nil
		}
		d.Only(PreVotesOf(id))
		d.Wait(d.Moment())
		if d.Trace().First(from, func(e *trace.Event) bool { return e.SentBy(id, wire.Vote) }) != nil {
			d.grantsEarly = true
			return nil
		}
		ids = nodeset.Without(ids, id)
	}
	return ids
}

// PreVotesOf selects the pre-vote requests of some nodes, and the replies.
func PreVotesOf(ids ...raftdef.NodeID) trace.Selector {
	return func(m *wire.Message) bool {
		return m.Kind == wire.PreVote && slices.Contains(ids, m.From) ||
			m.Kind == wire.PreVoteReply && slices.Contains(ids, m.To)
	}
}

// VotesOf selects a candidate's requests to some nodes, and their replies.
func VotesOf(candidate raftdef.NodeID, voters ...raftdef.NodeID) trace.Selector {
	return func(m *wire.Message) bool {
		return RequestsOf(candidate, voters...)(m) ||
			m.Kind == wire.VoteReply && m.To == candidate && slices.Contains(voters, m.From)
	}
}

// RequestsOf selects a candidate's requests to some nodes.
func RequestsOf(candidate raftdef.NodeID, voters ...raftdef.NodeID) trace.Selector {
	return func(m *wire.Message) bool {
		return m.Kind == wire.Vote && m.From == candidate && slices.Contains(voters, m.To)
	}
}

// OpenElection makes count of some nodes campaign in one term, or returns nil. leader may be raftdef.None.
func OpenElection(d *Tester, leader raftdef.NodeID, ids []raftdef.NodeID, count int) *Election {
	from := d.Trace().Mark()
	ids = ReadyVoters(d, leader, ids, count)
	if ids == nil {
		return nil
	}
	return Campaign(d, from, TimeOut(d, ids, count))
}

// OpenSuccession is [OpenElection] among a leader's followers. It returns nil if leader is raftdef.None.
func OpenSuccession(d *Tester, leader raftdef.NodeID, count int) *Election {
	if leader == raftdef.None {
		return nil
	}
	return OpenElection(d, leader, d.Others(leader), count)
}

// Campaign takes nodes whose timers have fired since a mark through their pre-votes. These are released together,
// because a candidate refuses pre-votes for its own term. It returns nil unless they all campaign in one term.
func Campaign(d *Tester, from trace.Mark, candidates []raftdef.NodeID) *Election {
	if len(candidates) == 0 {
		return nil
	}
	requests := func(id raftdef.NodeID) []*trace.Event {
		return d.Trace().Since(from, func(e *trace.Event) bool { return e.SentBy(id, wire.Vote) })
	}
	if d.PreVotes() {
		d.Only(PreVotesOf(candidates...), trace.Kinds(wire.AppendReply, wire.HeartbeatReply))
		d.Pace(driver.EvenClock, d.Voters()...)
		d.Until(d.Heartbeats(1), func() bool {
			return !slices.ContainsFunc(candidates, func(id raftdef.NodeID) bool { return len(requests(id)) == 0 })
		})
		d.Crawl(d.Voters()...)
		d.IsolateAll()
		d.Wait(d.Moment())
	}
	term := d.Trace().Node(candidates[0]).Term
	for _, id := range candidates {
		if len(requests(id)) == 0 || d.Trace().Node(id).Term != term {
			return nil
		}
	}
	earlier := d.Trace().SentSoFar(from, trace.Kinds(wire.PreVote))
	return &Election{term, candidates, func(m *wire.Message) bool {
		switch {
		case m.Kind == wire.PreVote:
			return earlier(m)
		case m.Kind.FromLeader():
			return m.Term < term && slices.Contains(candidates, m.To)
		}
		return m.Kind != wire.Vote && m.Kind != wire.VoteReply
	}}
}

// Deliver lets some messages pass for a moment, in which their receivers' clocks run, in case a handler needs a timer.
func (v *Election) Deliver(d *Tester, selected trace.Selector, receivers ...raftdef.NodeID) {
	d.Only(v.Background, selected)
	d.RunFor(d.Moment(), receivers...)
}

// Depose lets the old leader learn the election's term from a reply, because it may ignore candidates until then. If
// the reply is queued behind a vote request, the leader has to step down by itself.
func (v *Election) Depose(d *Tester, old raftdef.NodeID) {
	if d.deposal.costVote(d.Trace()) && !d.Sticky() {
		return
	}
	from := d.Trace().Mark()
	d.Only(v.Background)
	d.RunFor(d.Heartbeats(1), old)
	// A candidate's clock crawls, which delays its reply if the handler needs a timer.
	heard := d.Trace().First(from, func(e *trace.Event) bool {
		return e.Delivered && e.From == old && e.Kind.FromLeader()
	})
	replies := func(e *trace.Event) bool { return e.To == old && e.Term >= v.Term && e.Kind.IsReply() }
	if heard != nil && d.Trace().First(from, replies) == nil {
		d.RunFor(d.Moment(), heard.To, old)
	}
	d.deposal = &deposal{old, v.Term, from}
	told := d.Trace().First(from, func(e *trace.Event) bool { return e.Delivered && replies(e) })
	if told == nil && d.Sticky() {
		d.Only()
		Outlast(d, old)
		d.Crawl(old)
	}
}

// deposal is a leader that was to learn of a term from a reply, after a mark.
type deposal struct {
	old  raftdef.NodeID
	term int64
	from trace.Mark
}

// costVote reports whether the leader then refused the first candidate, although its log was up to date. Some keep
// their old vote when a reply deposes them, or campaign at once. They vote only if the request itself deposes them.
func (p *deposal) costVote(t *trace.Trace) bool {
	if p == nil || !t.Paired {
		return false
	}
	request := t.First(p.from, func(e *trace.Event) bool {
		return e.DeliveredTo(p.old, wire.Vote) && e.Term == p.term && t.Handled(e)
	})
	return request != nil && UpToDate(t, request) && !t.Reply(request).OK
}

// Outlast waits until an isolated leader with CheckQuorum has stepped down.
func Outlast(d *Tester, leader raftdef.NodeID) {
	d.Pace(driver.EvenClock, leader)
	for end := d.World().Now() + d.Timeouts(3); d.World().Now() < end; {
		if d.Await(d.Trace().Mark(), d.Heartbeats(2), func(e *trace.Event) bool { return e.Leads(leader) }) == nil {
			break
		}
	}
}

// Win delivers a candidate's requests to some voters, and returns its first message as a leader, which is held, or nil.
func (v *Election) Win(d *Tester, winner raftdef.NodeID, voters []raftdef.NodeID) *trace.Event {
	from := d.Trace().Mark()
	d.Only(v.Background, VotesOf(winner, voters...))
	d.Pace(driver.EvenClock, nodeset.With(voters, winner)...)
	led := d.Await(from, d.Heartbeats(2), v.WonBy(winner))
	d.Crawl(d.Voters()...)
	return led
}

// WonBy selects the messages that show a node to have won the election.
func (v *Election) WonBy(id raftdef.NodeID) func(*trace.Event) bool {
	return func(e *trace.Event) bool { return e.Leads(id) && e.Term == v.Term }
}

const WinnerHasNewerLog = "a new leader appends an entry at once, so it refuses its rivals for their logs"

// BeginsWithEntry reports whether the leader of a term has sent an entry of that term although no client wrote one.
func BeginsWithEntry(d *Tester, from trace.Mark, term int64) bool {
	return d.Trace().First(from, func(e *trace.Event) bool {
		return e.Kind == wire.Append && slices.ContainsFunc(e.Entries, func(x wire.Entry) bool { return x.Term == term })
	}) != nil
}

// UpToDate reports whether a candidate's log is no reason to refuse it. The logs must not have diverged.
func UpToDate(t *trace.Trace, request *trace.Event) bool {
	end := request.Node.End()
	if request.Has.All(wire.HasIndex) {
		return request.Index >= end.Index
	}
	sent := t.First(0, func(e *trace.Event) bool { return e.Message == request.Message })
	return sent.Node.End().Index >= end.Index
}

// LapseTime is the silence after which [trace.Trace.Lapsed] holds.
func LapseTime(d *Tester) time.Duration {
	if d.PreVotes() {
		return d.Timeouts(1)
	}
	return d.Cluster().ElectionTimeout.Min
}

// Adopted reports whether the reply to a vote request shows that its receiver has entered the request's term.
func Adopted(t *trace.Trace, request *trace.Event) bool {
	reply := t.Reply(request)
	return request.Kind == wire.Vote && reply != nil && (reply.OK || reply.Term == request.Term)
}
