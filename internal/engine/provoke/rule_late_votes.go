package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(30, lateVotes, rule.Rule{
	Name: rule.LateVotes, Title: "late votes are not counted", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "A candidate's votes arrive in its next election, and after another node's higher term.",
	Check: "election-safety", Code: "minority-leader", Statements: []string{failure.RuleMajorityVotes},
}, requires(unelectedLeader, voteInNextElection, voteAfterHigherTerm))

const (
	voteInNextElection  = "vote(s) that arrived in the next election"
	voteAfterHigherTerm = "vote(s) that arrived after a higher term"
	// lateVoteRounds is the number of elections in which a call must outlast the timeout that the candidate draws.
	lateVoteRounds = 12
)

func lateVotes(d *tester) {
	const noVote = "no vote was granted and then delivered"
	d.try(votesAfterHigherTerm, noVote, voteAfterHigherTerm)
	d.try(votesInNextElection, noVote, voteInNextElection)
}

// collectVotes has just enough nodes grant a candidate's request of a term, and holds the votes. It returns those
// nodes, or nil.
func collectVotes(d *tester, v *election, term int64, old raft.NodeID) []raft.NodeID {
	from, candidate := d.Trace().mark(), v.candidates[0]
	voters := with(without(d.voters(), with(v.candidates, old)...), old)[:d.majority()-1]
	v.deliver(d, func(m *wire.Message) bool { return requestsOf(candidate, voters...)(m) && m.Term <= term }, voters...)
	if d.Trace().count(from, func(e *event) bool { return e.grants() && requestTerm(e.Message) == term }) < len(voters) {
		return nil
	}
	return voters
}

// votesUpTo selects the votes for a candidate up to a term.
func votesUpTo(candidate raft.NodeID, term int64) selector {
	return func(m *wire.Message) bool {
		return m.Kind == wire.VoteReply && m.To == candidate && requestTerm(m) <= term
	}
}

// votesInNextElection holds a candidate's votes until its next election, whose requests reach no node.
func votesInNextElection(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	v := openElection(d, old, d.others(old), 1)
	if v == nil {
		return
	}
	v.depose(d, old)
	candidate, blocks := v.candidates[0], false
	for range lateVoteRounds {
		from, term := d.Trace().mark(), d.Trace().Node(candidate).term
		d.wait(d.moment())
		if collectVotes(d, v, term, old) == nil {
			return
		}
		d.only(v.background, preVotesOf(candidate))
		d.pace(evenClock, candidate)
		began, limit := d.World().Now(), d.timeouts(4)
		if blocks && !d.preVotes() {
			limit = d.timeouts(1)
		}
		if !d.until(limit, func() bool { return d.Trace().Node(candidate).term > term }) {
			releaseIntoHiddenElection(d, v, term)
			return
		}
		// A sender that waits for each reply hides the elections that begin meanwhile.
		blocks = blocks || d.Trace().Node(candidate).term > term+1 || d.World().Now()-began > d.timeouts(1)+d.moment()
		d.only(v.background, votesUpTo(candidate, term))
		if d.await(from, d.moment(), func(e *event) bool { return e.delivered && e.grants() }) != nil {
			d.wait(d.heartbeats(1))
			if lostElection(d, candidate) {
				d.tally(from, lateVote)
			}
			return
		}
	}
	d.cannot("the candidate's calls time out before its next election", voteInNextElection)
}

// releaseIntoHiddenElection delivers the votes of a term to a candidate that has been silent for a timeout. If it then
// asks in a later term instead of leading, its next election had begun.
func releaseIntoHiddenElection(d *tester, v *election, term int64) {
	const silent = "the candidate starts no other election while its votes are held"
	if d.preVotes() { // it needs replies for that, which arrive after the votes
		d.cannot(silent, voteInNextElection)
		return
	}
	from, candidate := d.Trace().mark(), v.candidates[0]
	d.only(v.background, votesUpTo(candidate, term))
	next := d.await(from, d.moment(), func(e *event) bool {
		return e.leads(candidate) || e.sentBy(candidate, wire.Vote) && e.Term > term
	})
	d.wait(d.heartbeats(1))
	votes := d.Trace().since(from, func(e *event) bool { return e.delivered && e.grants() })
	if next == nil || next.Kind != wire.Vote || len(votes)+1 < d.majority() {
		d.cannot(silent, voteInNextElection)
		return
	}
	last := *votes[len(votes)-1]
	last.node.term = next.Term
	if lostElection(d, candidate) {
		d.sawAt(&last, voteInNextElection, 1)
	}
}

// lostElection reports whether a candidate is known not to lead. Its silence does not show that if it makes calls,
// because its heartbeats may wait for an unanswered one. It must then campaign again.
func lostElection(d *tester, id raft.NodeID) bool {
	term := d.Trace().Node(id).term
	return !d.Trace().paired || d.await(d.Trace().mark(), d.timeouts(patience), func(e *event) bool {
		return e.sentBy(id, wire.PreVote) || e.sentBy(id, wire.Vote) && e.Term > term
	}) != nil
}

// votesAfterHigherTerm holds a candidate's votes until it has answered its rival in the next term.
func votesAfterHigherTerm(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	from, v := d.Trace().mark(), openElection(d, old, d.others(old), 2)
	if v == nil {
		return
	}
	v.depose(d, old)
	candidate, rival := v.candidates[0], v.candidates[1]
	if collectVotes(d, v, v.term, old) == nil {
		return
	}
	d.only(v.background, preVotesOf(rival), func(m *wire.Message) bool {
		return within(candidate, rival)(m) && (m.Kind == wire.Vote || m.Kind == wire.VoteReply && m.Term <= v.term)
	})
	d.pace(evenClock, rival)
	d.until(d.timeouts(4), func() bool { return d.Trace().Node(candidate).term > v.term })
	d.crawl(rival)
	d.only(v.background, votesUpTo(candidate, v.term))
	d.runFor(d.heartbeats(1), candidate)
	d.tally(from, lateVote)
}

// lateVote classifies the vote of an earlier term that would complete a majority.
func lateVote(t *trace, e *event) string {
	late := func(r *event) bool { return r.grants() && requestTerm(r.Message) < r.node.term }
	switch n := &e.node; {
	case n.won || !t.completesMajority(e, late):
		return ""
	case n.vote == e.To && !n.heard:
		return voteInNextElection
	}
	return voteAfterHigherTerm
}
