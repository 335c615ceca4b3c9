package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(30, lateVotes, rule.Rule{
	Name: rule.LateVotes, Title: "late votes are not counted", Area: rule.Elections, Section: "§5.2", Nodes: 3,
	Needs: rule.Messages,
	About: "A candidate's votes arrive in its next election, and after another node's higher term.",
	Check: "election-safety", Code: "minority-leader", Statements: []string{failure.RuleMajorityVotes},
}, situation.Requires(situation.UnelectedLeader, voteInNextElection, voteAfterHigherTerm),
	situation.RequiresOfDesign(situation.UnelectedLeader, voteDuringTimeout))

const (
	voteInNextElection  = "vote(s) that arrived in the next election"
	voteAfterHigherTerm = "vote(s) that arrived after a higher term"
	// lateVoteRounds is the number of elections in which a call must outlast the timeout that the candidate draws.
	lateVoteRounds = 12
)

func lateVotes(d *situation.Tester) {
	const noVote = "no vote was granted and then delivered"
	d.Try(votesAfterHigherTerm, noVote, voteAfterHigherTerm)
	d.Try(votesInNextElection, noVote, voteInNextElection)
	votesDuringTimeout(d)
}

// collectVotes has just enough nodes grant a candidate's request of a term, and holds the votes. It returns those
// nodes, or nil.
func collectVotes(d *situation.Tester, v *situation.Election, term int64, old raftdef.NodeID) []raftdef.NodeID {
	from, candidate := d.Trace().Mark(), v.Candidates[0]
	voters := nodeset.With(nodeset.Without(d.Voters(), nodeset.With(v.Candidates, old)...), old)[:d.Votes()-1]
	v.Deliver(d, func(m *wire.Message) bool { return situation.RequestsOf(candidate, voters...)(m) && m.Term <= term },
		voters...)
	if d.Trace().Count(from, func(e *trace.Event) bool {
		return e.Grants() &&
			trace.RequestTerm(e.Message) == term
	}) < len(voters) {
		return nil
	}
	return voters
}

// votesUpTo selects the votes for a candidate up to a term.
func votesUpTo(candidate raftdef.NodeID, term int64) trace.Selector {
	return func(m *wire.Message) bool {
		return m.Kind == wire.VoteReply && m.To == candidate && trace.RequestTerm(m) <= term
	}
}

// votesInNextElection holds a candidate's votes until its next election, whose requests reach no node.
func votesInNextElection(d *situation.Tester) {
	v, old := loneCandidate(d)
	if v == nil {
		return
	}
	candidate, blocks := v.Candidates[0], false
	for range lateVoteRounds {
		from, term := d.Trace().Mark(), d.Trace().Node(candidate).Term
		d.Wait(d.Moment())
		if collectVotes(d, v, term, old) == nil {
			return
		}
		d.Only(v.Background, situation.PreVotesOf(candidate))
		d.Pace(driver.EvenClock, candidate)
		began, limit := d.World().Now(), d.Timeouts(4)
		if blocks && !d.PreVotes() {
			limit = d.Timeouts(1)
		}
		if !d.Until(limit, func() bool { return d.Trace().Node(candidate).Term > term }) {
			releaseIntoHiddenElection(d, v, term)
			return
		}
		// A sender that waits for each reply hides the elections that begin meanwhile.
		blocks = blocks || d.Trace().Node(candidate).Term > term+1 || d.World().Now()-began > d.Timeouts(1)+d.Moment()
		d.Only(v.Background, votesUpTo(candidate, term))
		if d.Await(from, d.Moment(), func(e *trace.Event) bool { return e.Delivered && e.Grants() }) != nil {
			d.Wait(d.Heartbeats(1))
			if lostElection(d, candidate) {
				d.Tally(from, lateVote)
			}
			return
		}
	}
	d.Cannot("the candidate's calls time out before its next election", voteInNextElection)
}

// releaseIntoHiddenElection delivers the votes of a term to a candidate that has been silent for a timeout. If it then
// asks in a later term instead of leading, its next election had begun.
func releaseIntoHiddenElection(d *situation.Tester, v *situation.Election, term int64) {
	const silent = "the candidate starts no other election while its votes are held"
	if d.PreVotes() { // it needs replies for that, which arrive after the votes
		d.Cannot(silent, voteInNextElection)
		return
	}
	from, candidate := d.Trace().Mark(), v.Candidates[0]
	d.Only(v.Background, votesUpTo(candidate, term))
	next := d.Await(from, d.Moment(), func(e *trace.Event) bool {
		return e.Leads(candidate) || e.SentBy(candidate, wire.Vote) && e.Term > term
	})
	d.Wait(d.Heartbeats(1))
	votes := d.Trace().Since(from, func(e *trace.Event) bool { return e.Delivered && e.Grants() })
	if next == nil || next.Kind != wire.Vote || len(votes)+1 < d.Votes() {
		d.Cannot(silent, voteInNextElection)
		return
	}
	last := *votes[len(votes)-1]
	last.Node.Term = next.Term
	if lostElection(d, candidate) {
		d.SawAt(&last, voteInNextElection, 1)
	}
}

// lostElection reports whether a candidate is known not to lead. Its silence does not show that if it makes calls,
// because its heartbeats may wait for an unanswered one. It must then campaign again.
func lostElection(d *situation.Tester, id raftdef.NodeID) bool {
	term := d.Trace().Node(id).Term
	return !d.Trace().Paired || d.Await(d.Trace().Mark(), d.Timeouts(driver.Patience), func(e *trace.Event) bool {
		return e.SentBy(id, wire.PreVote) || e.SentBy(id, wire.Vote) && e.Term > term
	}) != nil
}

// votesAfterHigherTerm holds a candidate's votes until it has answered its rival in the next term.
func votesAfterHigherTerm(d *situation.Tester) {
	old := d.Settle()
	from, v := d.Trace().Mark(), situation.OpenSuccession(d, old, 2)
	if v == nil {
		return
	}
	v.Depose(d, old)
	candidate, rival := v.Candidates[0], v.Candidates[1]
	if collectVotes(d, v, v.Term, old) == nil {
		return
	}
	d.Only(v.Background, situation.PreVotesOf(rival), func(m *wire.Message) bool {
		return trace.Within(candidate, rival)(m) && (m.Kind == wire.Vote || m.Kind == wire.VoteReply && m.Term <= v.Term)
	})
	d.Pace(driver.EvenClock, rival)
	d.Until(d.Timeouts(4), func() bool { return d.Trace().Node(candidate).Term > v.Term })
	d.Crawl(rival)
	d.Only(v.Background, votesUpTo(candidate, v.Term))
	d.RunFor(d.Heartbeats(1), candidate)
	d.Tally(from, lateVote)
}

// lateVote classifies the vote of an earlier term that would complete a majority.
func lateVote(t *trace.Trace, e *trace.Event) string {
	late := func(r *trace.Event) bool { return r.Grants() && trace.RequestTerm(r.Message) < r.Node.Term }
	switch n := &e.Node; {
	case n.Won || !t.CompletesMajority(e, late):
		return ""
	case n.Vote == e.To && !n.Heard:
		return voteInNextElection
	}
	return voteAfterHigherTerm
}
