package invariants

import "raftsim/raft/raftdef"

// Many cores store their leader as their vote. That departs from Figure 2, but is safe: the leader has won the term
// without this vote, and the node still refuses every other candidate.

// leaderVote records that a node has stored a term's leader in place of its vote.
type leaderVote struct {
	leader, replaced raftdef.NodeID
	// hidden reports that a batch may have cast the replaced vote, which was then never observed.
	hidden bool
}

// takeLeaderVote recognizes such a step. The evidence is the election that the checker has seen, not the node's belief.
// The answer to a vote request is checked as a vote, even if the leader has sent it.
func (c *Checker) takeLeaderVote(s *step) {
	n, o := s.n, s.o
	batched := len(n.batch) > 0
	asked := !batched && n.heard.in(s.at.Event).kind == raftdef.MsgRequestVote
	if s.boot || asked || !s.votes() || c.leaders[o.Term] != o.Vote {
		return
	}
	v := leaderVote{leader: o.Vote, hidden: batched}
	if o.Term == s.was.term && s.was.vote != raftdef.None {
		v.replaced, v.hidden = s.was.vote, false
	}
	if n.leaderVotes == nil {
		n.leaderVotes = map[raftdef.Term]leaderVote{}
	}
	n.leaderVotes[o.Term], s.storesLeader = v, true
}

// keepsVote reports whether now is the node's earlier vote of a term, or the leader that has replaced that vote.
func (n *node) keepsVote(term raftdef.Term, earlier, now raftdef.NodeID) bool {
	if now == earlier {
		return true
	}
	v, ok := n.leaderVotes[term]
	return ok && now == v.leader && (earlier == v.replaced || v.hidden)
}
