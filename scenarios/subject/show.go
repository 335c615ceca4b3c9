package subject

import (
	"raftsim/checker"
	"raftsim/raft/raftdef"
)

// looking is what a node shows while it writes a leader's snapshot: its log and what has come of it are as they were until the snapshot is
// durable.
type looking struct {
	// installing is how many snapshots are on their way to the disk.
	installing int
	log        log
	config     *raftdef.Configuration
	now        raftdef.Status
	// synced is up to where that log is on the disk, and installs tells it from those after it.
	synced   raftdef.Index
	installs int
}

// hide has the node show its log as it is now, until a snapshot that takes its place is durable.
func (n *node) hide() {
	if n.look.installing == 0 {
		n.look = looking{log: n.log, config: n.config, now: n.now, synced: n.synced, installs: n.installs}
	}
	n.look.installing++
}

// PendingLog returns the last entry of the core's log, and reports whether the node still shows an earlier log.
func (n *node) PendingLog() (last raftdef.Index, term raftdef.Term, pending bool) {
	return n.log.last(), n.log.lastTerm(), n.look.installing > 0
}

// LogBase returns the index that precedes the core's log.
func (n *node) LogBase() raftdef.Index { return n.log.base }

// show takes in what the core says of itself.
func (n *node) show(o *Output) {
	s := &n.now
	if s.Role != o.Role || s.Term != o.Term || uint64(s.Vote) != o.Vote {
		was := s.Role
		s.Role, s.Term, s.Vote = o.Role, o.Term, raftdef.NodeID(o.Vote)
		n.fresh(Anything)
		n.drawTimeout()
		n.roleChanged(was)
	}
	n.namesLeader = n.namesLeader || o.Leader != 0
	leader := nameOf(o.Leader)
	if !n.namesLeader { // otherwise 0 may mean that the core has rightly forgotten its leader
		leader = n.leaderOf(o)
	}
	if s.Leader != leader {
		s.Leader = leader
		n.fresh(Anything)
	}
	if s.Commit != o.Commit {
		s.Commit = o.Commit
		n.fresh(Progress)
	}
}

// leaderOf returns the leader that a Ready names, or else the one that its role and the node's messages imply.
func (n *node) leaderOf(o *Output) raftdef.NodeID {
	switch {
	case o.Leader == 0 && o.Role == raftdef.Leader:
		return n.id
	case o.Leader == 0 && o.Role == raftdef.Follower && o.Term == n.heardTerm:
		return n.heardLeader
	}
	return nameOf(o.Leader)
}

// followsVote reports whether a Ready is that of a follower whose vote is its leader.
func (n *node) followsVote(o *Output) bool {
	return o.Role == raftdef.Follower && o.Vote != 0 && nameOf(o.Vote) == n.leaderOf(o)
}

func (n *node) drawTimeout() {
	n.timeout = n.host.ElectionTicks + int(n.env.Draw("election-timeout", uint64(n.host.ElectionTicks)))
}

func (n *node) fresh(news News) { n.news = max(n.news, news) }

// News implements [View].
func (n *node) News(*raftdef.Status, *checker.Observation) News {
	news := n.news
	n.news = Nothing
	return news
}

// Show implements [View].
func (n *node) Show(news News, s *raftdef.Status, o *checker.Observation) {
	if news == Anything {
		s.ID, s.Role, s.Term, s.Vote, s.Leader = n.id, n.now.Role, n.now.Term, nameOf(uint64(n.now.Vote)), n.now.Leader
		if n.electedEarly() {
			s.Role, s.Leader = raftdef.Candidate, raftdef.None
		}
		s.DurableHard = raftdef.HardState{Term: n.durable.Term, Vote: nameOf(n.durable.Vote)}
		o.Incarnation, o.Role, o.Term, o.Vote = n.Incarnation(), s.Role, s.Term, s.Vote
		o.DurableTerm, o.DurableVote = s.DurableHard.Term, s.DurableHard.Vote
		o.ReadsUntold, o.InForceWhenApplied = true, n.style.membersOnAppend == nil
		o.FollowsVote = n.followsVote(n.core.output())
	}
	l, now, config, synced := &n.log, &n.now, n.config, n.synced
	if n.look.installing > 0 {
		l, now, config, synced = &n.look.log, &n.look.now, n.look.config, n.look.synced
	}
	if news == Anything {
		s.Base, s.BaseTerm, s.ConfigurationIndex = l.base, l.baseTerm, now.ConfigurationIndex
		o.Base, o.BaseTerm, o.ConfigurationIndex, o.Configuration = s.Base, s.BaseTerm, s.ConfigurationIndex, config
		if !o.InForceWhenApplied {
			o.ConfigurationOf = l.configurationOf
		}
	}
	s.LastIndex, s.LastTerm, s.Commit, s.Applied, s.DurableIndex = l.last(), l.lastTerm(), now.Commit, now.Applied, synced
	o.LastIndex, o.Commit, o.Applied, o.DurableIndex = s.LastIndex, s.Commit, s.Applied, s.DurableIndex
	o.Changed, o.Suffix = 0, nil
	if n.electedEarly() { // the new leader's first entry appears together with its role
		s.LastIndex, s.LastTerm = synced, l.term(synced)
		o.LastIndex = synced
	} else if l.changed != 0 {
		o.Changed = max(l.changed, l.base+1)
		o.Suffix = l.entries(o.Changed, s.LastIndex)
		l.changed = 0
	}
}

// Leader implements [View]. A core need not name its leader, but one that campaigns is known to follow none.
func (n *node) Leader() (raftdef.NodeID, bool) {
	campaigns := n.now.Role == raftdef.Candidate || n.now.Role == raftdef.PreCandidate
	return n.now.Leader, campaigns || n.core.output().Leader != 0
}

// Shows implements [View].
func (n *node) Shows() Shown { return ShowsAll }

// Configuration implements [View].
func (n *node) Configuration() *raftdef.Configuration {
	if n.look.installing > 0 {
		return n.look.config
	}
	return n.config
}

// Incarnation implements [View].
func (n *node) Incarnation() raftdef.Incarnation { return incarnationOf(n.host.ID) }

// Entries implements [View].
func (n *node) Entries(lo, hi raftdef.Index) []raftdef.Entry {
	if n.look.installing > 0 {
		return n.look.log.entries(lo, hi)
	}
	return n.log.entries(lo, hi)
}

// Store implements [View].
func (n *node) Store() (digest uint64, bytes func() []byte) {
	if s, ok := n.machine.(interface{ Bytes() []byte }); ok {
		bytes = s.Bytes
	}
	return n.machine.Digest(), bytes
}
