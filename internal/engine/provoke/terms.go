package provoke

import (
	"time"

	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// This file provokes the rules about terms and timers (Raft paper §5.1, §5.2).
//
// No single message proves that a node has ignored a reply or a heartbeat: it may have been built earlier, or its
// caller may have given up. The checks here require repetition, on links that the test knows to be prompt.

var (
	leaderIgnoresTerm = failure.Define(failure.Kind{
		Check: "monotonic", Code: "leads-after-higher-term", Rule: failure.RuleAdoptTerm,
		Detail: "{node} still acts as leader of term {term} after {count} replies from {peer} in term {other_term}",
	})
	candidateIgnoresTerm = failure.Define(failure.Kind{
		Check: "monotonic", Code: "campaigns-below-higher-term", Rule: failure.RuleAdoptTerm,
		Detail: "{node} campaigns in term {term} after {count} replies from {peer} in term {other_term}",
	})
	timerNotReset = failure.Define(failure.Kind{
		Check: script.Progress, Code: "campaigns-despite-heartbeats", Rule: failure.RuleResetTimer,
		Detail: "{node} started an election {text} after it accepted a heartbeat from {peer}, leader of term {term}; " +
			"nodes did so {count} times without missing a heartbeat",
	})
)

// repetitions is how often a node must ignore something before that is reported.
const repetitions = 3

// higherTerms gives a deposed leader and then a candidate nothing but replies from which to learn a higher term.
func (d *driver) higherTerms() {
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
	d.checkAdopts(leaderIgnoresTerm, from, old, func(e *event) bool {
		return e.leads(old) && e.To == peer && e.Term == term
	})
	d.saw("leader(s) told by a reply", min(1, d.trace.count(from, func(e *event) bool {
		return e.delivered && e.To == old && e.Kind.IsReply() && e.Term > term
	})))

	d.deposeByAppend()
	if d.allows(subject.FaultPause) {
		d.deposeWhilePaused()
		for range attempts {
			d.pauseWhileDeposed()
		}
	}
	d.outpaceCandidate()
	d.missed("no higher term reached a leader or a candidate")
}

// deposeByAppend lets a new leader's appends reach the old one, which hears from no other node. A leader that does not
// step down then acts in its successor's term, or answers in its own.
func (d *driver) deposeByAppend() {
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
func (d *driver) deposeWhilePaused() {
	old := d.settle()
	if old == raft.None {
		return
	}
	from, term := d.trace.mark(), d.trace.nodes[old].term
	d.pause(old)
	if d.commit(d.others(old), 1) != raft.None {
		d.resumeDeposed(from, old, term)
	}
}

// pauseWhileDeposed is like deposeWhilePaused, but pauses the leader when its handlers have already begun, and may be
// waiting for a lock or a disk.
func (d *driver) pauseWhileDeposed() {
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
	d.resumeDeposed(from, old, term)
}

// resumeDeposed resumes the paused leader of a term once its heartbeat is due.
func (d *driver) resumeDeposed(from mark, old raft.NodeID, term int64) {
	d.wait(d.heartbeats(1))
	d.resume(old)
	d.wait(d.heartbeats(1))
	d.saw("told with a heartbeat due", min(1, d.trace.count(from, func(e *event) bool {
		return e.deposes(old, term) && d.trace.handled(e)
	})))
}

// outpaceCandidate lets one node campaign alone until it is several terms ahead, and then lets another one ask it.
func (d *driver) outpaceCandidate() {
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
	d.checkAdopts(candidateIgnoresTerm, from, candidate, asks)
	d.saw("candidate(s) told by a reply", min(1, d.trace.count(from, func(e *event) bool {
		return e.deliveredTo(candidate, wire.VoteReply) && e.Term >= high
	})))
}

// checkAdopts reports a node that keeps sending requests in a term below that of the replies. Each request must follow
// a reply that arrived promptly, and that answered a request which was sent after the previous such reply.
func (d *driver) checkAdopts(kind *failure.Kind, from mark, id raft.NodeID, request func(*event) bool) {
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

func (d *driver) fail(kind *failure.Kind, f failure.Fields) {
	if !d.watch.Capabilities().Waives(kind.Check) {
		if d.group != nil {
			f.RaftGroup = d.group.Name
		}
		d.watch.Fail(kind, f, f.Node, f.Peer)
		d.wait(0)
	}
}

// earlierTerms delivers a deposed leader's appends to a node in a later term, and then an outdated vote request to a
// node that has not voted in its own term.
func (d *driver) earlierTerms() {
	v := d.diverge(d.settle(), 1)
	if v == nil {
		return
	}
	from, peer := d.trace.mark(), without(v.rest, v.leader)[0]
	term := d.trace.nodes[peer].term
	d.split(v.rest, []raft.NodeID{v.old, peer})
	d.wait(d.heartbeats(2))
	d.saw("outdated append(s)", d.trace.count(from, func(e *event) bool {
		return e.To == peer && e.Kind.FromLeader() && e.Term < term && d.trace.handled(e)
	}))
	d.outdatedVoteRequest()
	d.missed("no request of an earlier term was answered")
}

func (d *driver) outdatedVoteRequest() {
	voter := d.settle()
	if voter == raft.None || d.clients == nil || d.preVotes() {
		return
	}
	followers := d.others(voter)
	// The voter refuses the node that is ahead for its short log, and so reaches that term without a vote.
	late, ahead := followers[0], followers[1]
	d.split(without(d.voters(), ahead))
	if d.commit(without(d.voters(), ahead), 1) != voter || !d.followed(voter, without(d.voters(), ahead)) {
		return
	}
	from := d.trace.mark()
	d.isolateAll()
	d.favor(late)
	request := d.await(from, d.timeouts(3), func(e *event) bool { return e.sentBy(late, wire.Vote) && e.To == voter })
	if request == nil {
		return
	}
	d.pause(late)
	d.favor(ahead)
	d.until(d.timeouts(patience/2), func() bool { return d.trace.nodes[ahead].term > request.Term })
	d.split([]raft.NodeID{voter, ahead})
	if !d.until(d.timeouts(patience/2), func() bool { return d.trace.nodes[voter].term > request.Term }) {
		return
	}
	from = d.trace.mark()
	d.split([]raft.NodeID{voter, late})
	d.wait(d.moment())
	d.saw("outdated vote request(s)", d.trace.count(from, func(e *event) bool {
		return e.deliveredTo(voter, wire.Vote) && e.Term == request.Term && d.trace.handled(e)
	}))
}

// idleLeader watches a fault-free cluster. A follower that has missed no heartbeat has no reason to campaign.
func (d *driver) idleLeader() {
	const timeouts = 4
	from := d.trace.mark()
	if d.leaderAmong(d.voters(), d.timeouts(patience)) == raft.None {
		d.missed("no leader was elected")
		return
	}
	for range repetitions {
		d.wait(d.timeouts(timeouts))
		if d.needlessCampaigns(from) == 0 {
			break
		}
	}
	for _, id := range d.voters() {
		accepted := d.trace.since(from, func(e *event) bool { return e.follows(id) })
		if len(accepted) > 0 && d.trace.count(from, func(e *event) bool { return e.campaigns(id) }) == 0 {
			d.saw("timeout(s) that passed with heartbeats", int((accepted[len(accepted)-1].at-accepted[0].at)/d.timeouts(1)))
		}
	}
	d.missed("no follower accepted heartbeats for a whole election timeout")
}

// needlessCampaigns counts the elections that began less than a heartbeat after the candidate had accepted one, and
// reports them if they repeat. An election that the leader has asked for is a transfer.
func (d *driver) needlessCampaigns(from mark) (count int) {
	accepted, asked := map[raft.NodeID]*event{}, map[raft.NodeID]bool{}
	for _, e := range d.trace.events[from:] {
		last := accepted[e.From]
		switch {
		case e.follows(e.From):
			accepted[e.From] = e
		case e.deliveredTo(e.To, wire.TimeoutNow):
			asked[e.To] = true
		case e.campaigns(e.From) && asked[e.From]:
			delete(asked, e.From)
			delete(accepted, e.From)
		case e.campaigns(e.From) && last != nil:
			delete(accepted, e.From)
			silence := e.at - last.at
			if silence > d.cluster.Heartbeat || e.Term <= requestTerm(last.Message) {
				continue
			}
			count++
			if count == repetitions && !d.over {
				d.fail(timerNotReset, failure.Fields{
					Node: e.From, Peer: last.To, Term: raft.Term(requestTerm(last.Message)), Count: repetitions,
					Text: silence.Round(time.Millisecond).String(),
				})
			}
		}
	}
	return count
}
