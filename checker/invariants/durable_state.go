package invariants

import (
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// durableState is: a node's term and vote on its disk never go back, and a vote once cast in a term never
// changes, except to a [leaderVote].
//
// It checks the disk over all restarts, and within one boot the vote in memory as well. The disk is never
// ahead of the node, and where both are in one term they do not hold votes for two.
//
// It does not check that the disk keeps up with the node; that is durable-promises, and needed only when
// something was promised.
//
// Raft paper Figure 2 ("persistent state on all servers"), §5.2. In Ongaro's TLA+ specification votedFor
// changes from Nil only, unless currentTerm grows (HandleRequestVoteRequest, Timeout, UpdateTerm).
func (c *Checker) durableState(s *step) *Violation {
	id, o, was := s.n.id, s.o, s.was
	if o.DurableTerm < was.durableTerm {
		c.record(s.at, violation(failure.DiskTermFell, facts{Node: id, Term: o.DurableTerm, OtherTerm: was.durableTerm}))
	}
	if o.DurableTerm == was.durableTerm && was.durableVote != raftdef.None &&
		!s.n.keepsVote(o.DurableTerm, was.durableVote, o.DurableVote) {
		c.record(s.at, violation(failure.DiskVoteChanged,
			facts{Node: id, Peer: was.durableVote, Term: was.durableTerm, Text: onDisk(o.DurableTerm, o.DurableVote)}))
	}
	if !s.boot && o.Term == was.term && was.vote != raftdef.None && o.Vote != was.vote && !s.storesLeader {
		c.record(s.at, s.violated(failure.VoteChanged, facts{Peer: was.vote, Other: o.Vote}))
	}
	if o.DurableTerm > o.Term {
		c.record(s.at, s.violated(failure.TermBehindDisk, facts{OtherTerm: o.DurableTerm}))
	}
	if o.DurableTerm == o.Term && o.DurableVote != raftdef.None && !s.n.keepsVote(o.Term, o.DurableVote, o.Vote) {
		c.record(s.at, s.violated(failure.VoteDiffersFromDisk, facts{Peer: o.Vote, Other: o.DurableVote}))
	}
	return c.first
}
