package watch

import (
	"slices"
	"time"

	"raftsim/raft"
)

// election records the messages since a node's boot that allow it to campaign or to grant a pre-vote.
type election struct {
	peers []preVotes
	// configs lists the node's configurations. A RequestVote may leave after the one that it was based on is replaced.
	configs []*raft.Configuration
	// transfer is the term for which a leader last told the node to campaign.
	transfer raft.Term
	// term is the highest term received, and leader the last contact with that term's leader.
	term   raft.Term
	leader hears
}

// preVotes records the PreVote exchanges with one peer.
type preVotes struct {
	// supports is the highest term for which the peer's pre-vote counts.
	supports raft.Term
	// grantableUntil is the deadline for granting the last request that arrived while no leader was active.
	grantableUntil time.Duration
	// blockedBy is the active leader at the last request that had to be rejected.
	blockedBy hears
}

func (e *election) noteConfiguration(c *raft.Configuration) {
	if c != nil && (len(e.configs) == 0 || e.configs[len(e.configs)-1] != c) {
		e.configs = append(e.configs, c)
	}
}

func (g *guarantees) noteElectionMessage(n *Node, from raft.NodeID, m *raft.Message) {
	e, now := &g.elections[n.ID], g.w.world.Now()
	peer := &e.peers[from]
	if m.Kind != raft.MsgRequestPreVote && m.Term > e.term {
		e.term, e.leader = m.Term, hears{}
	}
	switch m.Kind {
	case raft.MsgAppendEntries:
		if m.Term == e.term && m.Term == n.Seen.Term && n.Seen.Leader == from {
			e.leader = hears{from, now}
		}
	case raft.MsgTimeoutNow:
		e.transfer = max(e.transfer, m.Term+1)
	case raft.MsgPreVoteReply:
		// The grant is for term m.Term+1. The dissertation does not forbid counting a late grant in the next attempt.
		if m.PreVoteReply.Granted {
			peer.supports = max(peer.supports, max(m.Term, n.Seen.Term)+2)
		}
	case raft.MsgRequestPreVote:
		if g.hasActiveLeader(n) && from != e.leader.from {
			peer.blockedBy = e.leader
		} else {
			peer.grantableUntil = now + writeAllowance
		}
	}
}

// hasActiveLeader reports whether a follower has heard from its leader within half the shortest election timeout. The
// other half allows for coarse ticks. A wiped node may have discarded messages for its previous incarnation.
func (g *guarantees) hasActiveLeader(n *Node) bool {
	e, s := &g.elections[n.ID], &n.Seen
	if s.Role != raft.Follower || s.Leader != e.leader.from || s.Term != e.term || e.transfer > s.Term || n.Wiped {
		return false
	}
	return g.w.Members.Voter(s.Leader) && g.w.world.Now()-e.leader.at < g.w.Scenario.Cluster.ElectionTimeout.Min/2
}

// checkGrant checks that a node grants no pre-vote while it hears from a leader (Raft dissertation §9.6).
func (g *guarantees) checkGrant(n *Node, to raft.NodeID) {
	peer, now := &g.elections[n.ID].peers[to], g.w.world.Now()
	if leader := peer.blockedBy; leader.from != raft.None && now > peer.grantableUntil {
		g.broken(n.ID, "%v grants %v a pre-vote, but heard from leader %v %v ago", n.ID, to, leader.from, now-leader.at)
	}
}

// checkCampaign checks that a candidate has pre-votes from a majority, unless its leader told it to campaign (Raft
// dissertation §9.6).
func (g *guarantees) checkCampaign(n *Node, m *raft.Message) {
	e := &g.elections[n.ID]
	if m.RequestVote.Transfer || e.transfer >= m.Term {
		return
	}
	e.noteConfiguration(n.Configuration())
	var granted []raft.NodeID
	for id, peer := range e.peers {
		if peer.supports >= m.Term {
			granted = append(granted, raft.NodeID(id))
		}
	}
	supports := func(v raft.Member) bool { return v.ID == n.ID || slices.Contains(granted, v.ID) }
	won := func(c *raft.Configuration) bool { return c.Known() && QuorumOf(c, supports) }
	if !won(g.w.Members.Configuration) && !slices.ContainsFunc(e.configs, won) {
		g.broken(n.ID, "%v campaigns in term %d without a majority of pre-votes: only %v", n.ID, m.Term, granted)
	}
}
