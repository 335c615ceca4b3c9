package watch

import (
	"slices"
	"time"

	"raftsim/raft"
)

// support is who told a node, since it last asked, that it could win an election (Raft dissertation §9.6).
type support struct {
	campaign raft.Term
	// asked is when it asked, by its own clock: answers repeat it.
	asked time.Duration
	by    []raft.NodeID
}

// asksFor is told of a node that asks whether it could win an election.
func (s *support) asksFor(m *raft.Message) {
	if q := &m.PreVote; q.Campaign != s.campaign || q.Asked != s.asked {
		*s = support{campaign: q.Campaign, asked: q.Asked, by: s.by[:0]}
	}
}

// hears is told of an answer that reaches the node.
func (s *support) hears(m *raft.Message) {
	if r := &m.PreVoteReply; r.Granted && r.Asked == s.asked && !slices.Contains(s.by, m.From) {
		s.by = append(s.by, m.From)
	}
}

// stands judges a node that asks for votes: it does so when a majority has said that it could win, or when its leader wants it to.
func (p *promises) stands(n *Node, m *raft.Message) {
	g, s := n.Configuration(), &n.support
	if g == nil || m.RequestVote.Transfer || n.Seen.Role != raft.Candidate || n.Seen.Term != m.Term {
		return // the message has waited for the disk, and means nothing any more
	}
	if s.campaign != m.Term || !QuorumOf(g, func(v raft.Member) bool { return v.ID == n.ID || slices.Contains(s.by, v.ID) }) {
		p.broken(n.ID, "%v campaigns in term %d without a majority of pre-votes: only %v", n.ID, m.Term, s.by)
	}
}

// handsOver judges a leader that tells another node to stand for election: that one has all that the leader has (Raft dissertation §3.10). Otherwise the
// others may refuse it, or what was accepted is lost. Of a node that has lost a part of its disk, or of its log to a later leader, the leader may not know yet.
func (p *promises) handsOver(n *Node, to raft.NodeID) {
	if !p.on || int(to) >= len(p.w.nodes) {
		return
	}
	if s := &p.w.nodes[to]; !s.Wiped && !s.PutBack && s.Seen.Term <= n.Seen.Term && s.Seen.LastIndex < n.Seen.LastIndex {
		p.broken(n.ID, "%v transfers leadership to %v, whose log ends at entry %d, and its own at %d", n.ID, to,
			s.Seen.LastIndex, n.Seen.LastIndex)
	}
}
