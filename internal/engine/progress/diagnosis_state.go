package progress

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// possibleLeaders returns the nodes, and the damaged nodes that still run among them. Nothing is required of a damaged
// node, but while it leads, the others have no reason to elect another.
func (q *Quorum) possibleLeaders() []raftdef.NodeID {
	ids, w := slices.Clip(q.Nodes), q.Play.World
	for _, n := range q.Watch.Running() {
		reaches := func(id raftdef.NodeID) bool { return !w.Impeded(n.ID, id) && !w.Impeded(id, n.ID) }
		if !q.healed && w.Damaged(n.ID) && slices.ContainsFunc(q.Nodes, reaches) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// leader returns the node that leads the highest term among the possible leaders, or nil.
func (q *Quorum) leader() *observe.Node {
	var best *observe.Node
	for _, id := range q.possibleLeaders() {
		n := q.Watch.Node(id)
		if n.Up && n.Seen.Role == raftdef.Leader && (best == nil || n.Seen.Term > best.Seen.Term) {
			best = n
		}
	}
	return best
}

// left reports whether a node is no member for its leader, which then sends it nothing.
func left(id raftdef.NodeID, leader *observe.Node) bool {
	c := leader.Configuration()
	return c != nil && !c.Member(id)
}

// followers returns the nodes that have to catch up with a leader. A leader no longer counts a node whose disk was
// rolled back.
func (q *Quorum) followers(leader *observe.Node) []*observe.Node {
	var list []*observe.Node
	for _, id := range q.Nodes {
		if n := q.Watch.Node(id); !left(id, leader) && !n.PutBack && !q.Play.InDoubt(id) {
			list = append(list, n)
		}
	}
	return list
}

// stateStall checks the state that the nodes report.
func (p *Check) stateStall() stall {
	leader := p.leader()
	if leader == nil {
		s := p.whyNoLeader()
		s.symptom = noLeader
		return s
	}
	s := p.stallUnder(leader)
	if s.kind == nil || !p.lacksOwnEntry(leader) {
		return s
	}
	if idle := p.laggard(leader, idleLag); idle.kind != nil {
		return idle.under(leader).formerly(s.kind)
	}
	if p.write.impossible {
		return stall{}
	}
	return s
}

// stallUnder checks that a leader has committed its log, and that its followers have applied exactly that log.
func (q *Quorum) stallUnder(leader *observe.Node) stall {
	led := &leader.Seen
	s := q.laggard(leader, fullLag)
	switch c := leader.Configuration(); {
	case led.Commit < led.LastIndex:
		if s.kind == nil || s.kind == stuckNotApplied {
			s = stall{kind: stuckUncommitted}
		}
		s.symptom = uncommitted
	case c != nil && c.Joint() && leader.Shows() == subject.ShowsAll:
		s = stall{kind: stuckJoint, symptom: "{peer} leads term {term} and its configuration is still joint"}
	}
	return s.under(leader)
}

// under returns the stall with the fields that describe the leader.
func (s stall) under(leader *observe.Node) stall {
	f, led := &s.fields, &leader.Seen
	f.Peer, f.Term, f.OtherIndex, f.OtherLast = leader.ID, led.Term, led.Commit, led.LastIndex
	return s
}

// laggard returns the stall of a follower that lacks something that its leader has. One that lacks entries comes
// first, because it may keep the others from committing.
func (q *Quorum) laggard(leader *observe.Node, lag func(n, leader *observe.Node) *failure.Kind) (first stall) {
	to := &leader.Seen
	for _, n := range q.followers(leader) {
		if n.Shows() == subject.ShowsNothing {
			continue
		}
		s := &n.Seen
		found := stall{fields: failure.Fields{Node: n.ID, Last: s.LastIndex, Commit: s.Commit, Applied: s.Applied}}
		switch _, named := n.View.Leader(); {
		case q.whyLockedOut(n, leader) == replicaMixed:
			found.kind, found.symptom, found.fields.OtherTerm = stuckMixed, notFollowing, s.Term
			found = found.formerly(stuckNotFollowing)
		case s.Term != to.Term || named && s.Leader != leader.ID:
			found.kind, found.symptom = stuckNotFollowing, notFollowing
		default:
			found.kind, found.symptom = lag(n, leader), lacksEntries
		}
		if first.kind == nil || first.kind == stuckNotApplied && found.kind != nil && found.kind != stuckNotApplied {
			first = found
		}
	}
	return first
}

// fullLag returns the reason why a node has not applied exactly the leader's log, or nil if it has.
func fullLag(n, leader *observe.Node) *failure.Kind {
	if s, last := &n.Seen, leader.Seen.LastIndex; s.LastIndex == last && s.Commit == last && s.Applied == last {
		return nil
	}
	return whyBehind(n, leader)
}

// whyBehind compares the log of a node that does not catch up with that of a node ahead of it.
func whyBehind(n, ahead *observe.Node) *failure.Kind {
	s, to := &n.Seen, &ahead.Seen
	if compareLogs(n, ahead) == 0 || ahead.View == nil {
		return stuckNotApplied
	}
	switch same := ahead.View.Entries(s.LastIndex, s.LastIndex); {
	case s.LastIndex < to.Base:
		return stuckNoSnapshot
	case s.Base > 0 && s.LastIndex == s.Base:
		return stuckAtSnapshot
	case s.Base > 0:
		return stuckPastSnapshot
	case s.LastIndex > to.LastIndex || len(same) == 1 && same[0].Term != s.LastTerm:
		return stuckConflict
	}
	return stuckBehind
}

// whyNoLeader finds the reason why the nodes have no leader.
func (p *Check) whyNoLeader() stall {
	w, ids := p.Watch, p.healthy()
	best := p.mostUpToDate(ids)
	var s stall
	if w.Elections > p.elections {
		// CheckQuorum deposes a leader whose follower takes no entries.
		for _, n := range p.followers(best) {
			if compareLogs(n, best) < 0 {
				return stall{kind: whyBehind(n, best), fields: failure.Fields{Node: n.ID, Peer: best.ID, Last: n.Seen.LastIndex}}
			}
		}
		return stall{kind: stuckUnstable}
	}
	// The configurations are to blame if they keep every node with the most recent log from winning.
	for _, id := range ids {
		if n := w.Node(id); compareLogs(n, best) == 0 {
			if s = p.whyUnelectable(n); s.kind == nil {
				break
			}
		}
	}
	campaigns := p.highestTerm() > p.term
	for _, id := range ids {
		seen := &w.Node(id).Seen
		campaigns = campaigns || seen.Role != raftdef.Follower
		if s.kind == nil && seen.Role != raftdef.Follower && seen.Leader != raftdef.None && seen.Leader != id {
			s = stall{kind: stuckStaleLeader, fields: failure.Fields{Node: id, Peer: seen.Leader}}
		}
	}
	if s.kind == nil && campaigns {
		s.kind = stuckNoWinner
	}
	s.kind = cmp.Or(s.kind, stuckNoCampaign)
	return s
}

// whyUnelectable returns the configuration that stands in the way of a node's election, if any.
func (q *Quorum) whyUnelectable(n *observe.Node) stall {
	excludes := func(id raftdef.NodeID) bool {
		c := q.Watch.Node(id).Configuration()
		return c != nil && !c.Voter(n.ID)
	}
	switch k := slices.IndexFunc(q.Nodes, excludes); {
	case excludes(n.ID) && n.Configuration().Member(n.ID):
		return stall{kind: stuckLearner, fields: failure.Fields{Node: n.ID}}
	case excludes(n.ID):
		return stall{kind: stuckRemoved, fields: failure.Fields{Node: n.ID}}
	case k >= 0:
		return stall{kind: stuckUnknown, fields: failure.Fields{Node: q.Nodes[k], Peer: n.ID}}
	}
	return stall{}
}
