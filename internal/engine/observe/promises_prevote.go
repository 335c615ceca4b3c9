package observe

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// election records the messages since a node's boot that allow it to campaign or to grant a pre-vote.
type election struct {
	// peers is indexed by node ID.
	peers []peer
	// round is the node's latest PreVote request.
	round raftdef.PreVote
	// configs lists the node's configurations. A RequestVote may leave after the one that it was based on is replaced.
	configs []*raftdef.Configuration
	// transfer is the term for which a leader last told the node to campaign.
	transfer raftdef.Term
	// forced is the highest term for which a forced timeout may have made it campaign.
	forced raftdef.Term
	// term is the highest term received, and leader the last contact with a leader.
	term   raftdef.Term
	leader contact
}

type contact struct {
	from raftdef.NodeID
	term raftdef.Term
	at   time.Duration
}

// peer records a node's exchanges with one other node.
type peer struct {
	// supports is the highest term for which the peer's pre-vote counts.
	supports raftdef.Term
	// grantable is the arrival of the last request while no leader was active.
	grantable time.Duration
	// blockedBy is the active leader at the last request that had to be rejected.
	blockedBy contact
}

func (e *election) noteConfiguration(c *raftdef.Configuration) {
	if c != nil && (len(e.configs) == 0 || e.configs[len(e.configs)-1] != c) {
		e.configs = append(e.configs, c)
	}
}

// notePreVoteRound records a request for pre-votes. The built-in Raft counts a grant only in the round that asked.
func (p *promises) notePreVoteRound(n *Node, request *raftdef.PreVote) {
	p.preVoted = true
	if e := &n.election; p.exact && (request.Campaign != e.round.Campaign || request.Asked != e.round.Asked) {
		e.round = *request
		for i := range e.peers {
			e.peers[i].supports = 0
		}
	}
}

func (p *promises) noteElectionMessage(n *Node, from raftdef.NodeID, m *raftdef.Message) {
	e, s, now := &n.election, &n.Seen, p.w.world.Now()
	peer := &e.peers[from]
	if m.Kind != raftdef.MsgRequestPreVote {
		e.term = max(e.term, m.Term)
	}
	switch m.Kind {
	case raftdef.MsgAppendEntries, raftdef.MsgInstallSnapshot:
		following := m.Kind == raftdef.MsgAppendEntries && m.Term == s.Term && s.Leader == from
		if following || p.exact && m.Term >= s.Term {
			e.leader = contact{from, m.Term, now}
		}
	case raftdef.MsgTimeoutNow:
		e.transfer = max(e.transfer, m.Term+1)
	case raftdef.MsgPreVoteReply:
		switch reply := &m.PreVoteReply; {
		case !reply.Granted:
		case !p.exact:
			// The grant is for term m.Term+1. The dissertation does not forbid counting it in the next attempt too.
			peer.supports = max(peer.supports, max(m.Term, s.Term)+2)
		case reply.Asked == e.round.Asked:
			peer.supports = e.round.Campaign
		}
	case raftdef.MsgRequestPreVote:
		if p.hasActiveLeader(n) && from != e.leader.from {
			peer.blockedBy = e.leader
		} else {
			peer.grantable = now
		}
	}
}

// hasActiveLeader reports whether a follower has heard from its leader within the shortest election timeout. Other
// Rafts get half of that for coarse ticks, and may have discarded messages for a wiped node's previous incarnation.
func (p *promises) hasActiveLeader(n *Node) bool {
	e, s := &n.election, &n.Seen
	if s.Role != raftdef.Follower || s.Leader == raftdef.None || s.Leader != e.leader.from || s.Term != e.leader.term {
		return false
	}
	ago, certain := n.timers.Elapsed(e.leader.at)
	timeout := n.timers.ShortestTimeout(n.timeouts.ElectionMin)
	if p.exact {
		return certain && ago < timeout-time.Microsecond // a drifting clock is rounded
	}
	return certain && ago < timeout/2 && max(e.term, e.transfer, e.forced) <= s.Term && !n.Wiped &&
		p.w.Members.Voter(s.Leader)
}

// checkGrant checks that a node grants no pre-vote while it hears from a leader (Raft dissertation §9.6). Another
// Raft's reply may have waited for a write, so its state when the request arrived counts.
func (p *promises) checkGrant(n *Node, to raftdef.NodeID) {
	peer, now := &n.election.peers[to], p.w.world.Now()
	leader, blocked := peer.blockedBy, peer.blockedBy.from != raftdef.None && n.timers.Exceeds(peer.grantable, writeAllowance)
	if p.exact {
		leader, blocked = n.election.leader, p.hasActiveLeader(n)
	}
	if blocked {
		p.w.Fail(preVoteDespiteLeader, failure.Fields{Node: n.ID, Peer: to, Other: leader.from, Duration: now - leader.at})
	}
}

// checkCampaign checks that a candidate has pre-votes from a majority, unless its leader told it to campaign (Raft
// dissertation §9.6).
func (p *promises) checkCampaign(n *Node, m *raftdef.Message) {
	e := &n.election
	obsolete := p.exact && (n.Seen.Role != raftdef.Candidate || n.Seen.Term != m.Term) // it has waited for the disk
	if m.RequestVote.Transfer || e.transfer >= m.Term || obsolete || !p.exact && e.forced >= m.Term {
		return
	}
	var granted []raftdef.NodeID
	for id, peer := range e.peers {
		if peer.supports >= m.Term {
			granted = append(granted, raftdef.NodeID(id))
		}
	}
	supports := func(v raftdef.Member) bool { return v.ID == n.ID || slices.Contains(granted, v.ID) }
	won := func(c *raftdef.Configuration) bool { return c.Known() && QuorumOf(c, supports) }
	if won(p.configuration(n)) || !p.exact && (won(p.w.Members.Configuration) || slices.ContainsFunc(e.configs, won)) {
		return
	}
	p.w.Fail(campaignWithoutPreVotes, failure.Fields{Node: n.ID, Term: m.Term, Group: granted})
}
