package observe

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// standing is how a node came to stand for election.
type standing struct {
	// asked says that it asked first whether it could win, handed that a leader told it to, forced that the scenario fired
	// its timer.
	asked, handed, forced bool
}

// led is when a node came to lead last, and when it ceased to; 0 for never.
type led struct {
	leads        bool
	since, until time.Duration
}

// always says whether the node has led ever since a time, never whether it has not.
func (l *led) always(since time.Duration) bool { return l.leads && l.since <= since }
func (l *led) never(since time.Duration) bool  { return !l.leads && l.until < since }

// take notes whether a node leads now.
func (l *led) take(leads bool, now time.Duration) {
	switch {
	case leads && !l.leads:
		l.since = now
	case l.leads && !leads:
		l.until = now
	}
	l.leads = leads
}

// classes is what has to be remembered of a node to tell how it was elected, repaired and crashed.
type classes struct {
	standing
	// firedAt is when the scenario fired its timer last, toldIn the event in which it was told to stand; 0 for never.
	firedAt time.Duration
	toldIn  uint64
	// askedIn is the term of the latest vote request that found it in an earlier term, and heardAt the time of the
	// latest decoded message from a leader.
	askedIn raftdef.Term
	heardAt time.Duration
	// refusals counts the places, each below the one before, at which it refused entries in term refusedIn since it took
	// any; refusedAt is the last.
	refusals  int
	refusedAt raftdef.Index
	refusedIn raftdef.Term
	// The latest append with entries for this node was sent in term sentIn, and ended at sentTo. pipelined is set if it
	// continued the append before it, so that it was no probe.
	sentIn    raftdef.Term
	sentTo    raftdef.Index
	pipelined bool
	// arriving is the index of the latest snapshot a part of which has come.
	arriving raftdef.Index
	// joint says that its configuration is.
	joint bool
}

// fired is told that the scenario fires a node's election timer.
func (s *states) fired(id raftdef.NodeID) { s.w.nodes[id].classes.firedAt = s.w.world.Now() + 1 }

// told is told of a message that a node is about to handle.
func (s *states) told(to raftdef.NodeID, m *raftdef.Message) {
	switch m.Kind {
	case raftdef.MsgRequestVote:
		s.asked(to, m.Term)
	case raftdef.MsgTimeoutNow:
		s.w.nodes[to].classes.toldIn = uint64(s.w.world.Event())
	case raftdef.MsgInstallSnapshot:
		s.w.nodes[to].classes.arriving = m.Install.Index
		s.w.begins(script.SnapshotParts)
	}
}

// stood is told of a node whose role or term is another than it was.
func (s *states) stood(n *Node, was *raftdef.Status) {
	c, now := &n.classes, &n.Seen
	if was.Role == raftdef.Leader && now.Role == raftdef.Follower && now.Term == was.Term && n.Configuration() != nil && n.Configuration().Voter(n.ID) {
		s.reach(stateQuorumLost)
	}
	if was.Role == raftdef.Candidate && c.handed && now.Role != raftdef.Leader {
		s.reach(stateTransferInVain)
	}
	switch now.Role {
	case raftdef.Follower:
		if was.Role == raftdef.PreCandidate {
			s.reach(statePreVoteInVain)
		}
		c.standing = standing{}
	case raftdef.PreCandidate:
		c.standing = standing{forced: c.firedAt == s.w.world.Now()+1}
	case raftdef.Candidate:
		asked := was.Role == raftdef.PreCandidate
		c.standing = standing{
			asked: asked, handed: c.toldIn == uint64(s.w.world.Event()),
			forced: asked && c.forced || c.firedAt == s.w.world.Now()+1,
		}
		if now.Term == s.w.Term {
			s.rivals.add(c.askedIn == now.Term)
		}
	case raftdef.Leader:
		if now.Term == s.w.Term && s.rivals.several() {
			s.reach(stateElectionDisputed)
		} else if now.Term == s.w.Term {
			s.reach(stateElectionSingle)
		}
		if c.asked {
			s.reach(stateElectionByPreVote)
		}
		if c.handed {
			s.reach(stateElectionByTransfer)
		}
		if c.forced {
			s.reach(stateElectionForced)
		}
		c.standing = standing{}
	}
}

// sent is told of a message that leaves a node. To may be nobody's name.
func (s *states) sent(from, to raftdef.NodeID, m *raftdef.Message) {
	switch m.Kind {
	case raftdef.MsgTimeoutNow:
		s.w.begins(script.Transfers)
	case raftdef.MsgAppendEntries:
		if int(to) >= len(s.w.nodes) {
			return
		}
		c, last := &s.w.nodes[to].classes, len(m.Append.Entries)
		switch {
		case last > 0:
			c.pipelined = c.sentIn == m.Term && c.sentTo == m.Append.PrevIndex
			c.sentIn, c.sentTo = m.Term, m.Append.Entries[last-1].Index
			if s.w.promises.on {
				s.w.promises.sends(&s.w.nodes[from], to, m)
			}
		case c.pipelined && c.sentTo == m.Append.PrevIndex && c.sentIn == m.Term &&
			c.sentTo < s.w.nodes[from].Seen.LastIndex:
			// The heartbeat follows the entries in flight, although the leader has more to send.
			s.reach(stateWindowFull)
		}
	case raftdef.MsgAppendReply:
		c := &s.w.nodes[from].classes
		if !m.AppendReply.Success {
			s.refused(&s.w.nodes[from], to, m)
		} else if c.refusals > 0 {
			if c.refusedIn == m.Term && c.refusals == 1 {
				s.reach(stateRepairedAtOnce)
			} else if c.refusedIn == m.Term {
				s.reach(stateRepairedInSteps)
			}
			c.refusals = 0
		}
	}
}

// refused counts a refusal, unless it is of what an old leader sent or of what was refused before.
func (s *states) refused(n *Node, to raftdef.NodeID, m *raftdef.Message) {
	if n.View == nil {
		return
	}
	if leader, _ := n.View.Leader(); leader != to {
		return
	}
	c := &n.classes
	if c.refusedIn != m.Term {
		c.refusals, c.refusedIn = 0, m.Term
	}
	if at := m.AppendReply.PrevIndex; c.refusals == 0 || at < c.refusedAt {
		c.refusals++
		c.refusedAt = at
	}
}

// inStep looks whether all voters know the same last entry to be committed, as one of them now does; no entry is none.
func (s *states) inStep() {
	for _, v := range s.w.Members.Configuration.Voters {
		if n := &s.w.nodes[v.ID]; !n.Up || n.Seen.LastIndex != s.w.Commit || n.Seen.Commit != s.w.Commit {
			return
		}
	}
	s.reach(stateReplicasInStep)
}

// crashed tells the moments of a crash apart.
func (s *states) crashed(n *Node) {
	if n.fresh {
		return // nobody has seen what it was
	}
	now, leads := &n.Seen, n.Seen.Role == raftdef.Leader && n.Seen.Term == s.w.Term
	hard := raftdef.HardState{Term: now.Term, Vote: now.Vote}
	switch {
	case now.LastIndex > now.DurableIndex:
		s.reach(stateCrashWithUnsynced)
	case now.DurableHard == hard && now.Commit == now.LastIndex && now.Applied == now.LastIndex:
		s.reach(stateCrashWhenIdle)
	}
	if now.Vote != raftdef.None && now.DurableHard != hard {
		s.reach(stateCrashBeforeVoteSynced)
	}
	if n.classes.arriving > now.Commit {
		s.reach(stateCrashAmidSnapshot)
	}
	if leads && now.LastIndex > now.Commit {
		s.reach(stateLeaderCrashedUncommitted)
	}
	if now.Role == raftdef.Candidate {
		s.reach(stateCandidateCrashed)
	}
	if !s.w.Members.Quorum(func(v raftdef.Member) bool { return v.ID != n.ID && s.w.nodes[v.ID].Up }) {
		s.reach(stateQuorumDown)
	}
	if !slices.ContainsFunc(s.w.nodes, func(o Node) bool { return o.Up && o.ID != n.ID }) {
		s.reach(stateAllDown)
	}
}

// reconfigured compares a configuration that was committed with the one before.
func (s *states) reconfigured(was *raftdef.Configuration) {
	now := s.w.Members.Configuration
	changed := 0
	for _, v := range now.Voters {
		if !was.Voter(v.ID) {
			changed++
		}
	}
	for _, v := range was.Voters {
		if !now.Voter(v.ID) {
			changed++
		}
		if !now.Member(v.ID) {
			s.reach(stateMemberRemoved)
		}
	}
	for _, l := range now.Learners {
		if MemberOf(was.Learners, l.ID) == nil {
			s.reach(stateLearnerAdded)
		}
	}
	for _, l := range was.Learners {
		if !now.Member(l.ID) {
			s.reach(stateMemberRemoved)
		}
	}
	if !was.Joint() && !now.Joint() && changed == 1 {
		s.reach(stateSingleChange)
	}
}

// memberships follows the configuration in force at a node, committed or not.
func (s *states) memberships(n *Node, was *raftdef.Status) {
	g := n.Configuration()
	if g == nil {
		return
	}
	joint := g.Joint()
	if joint {
		s.reach(stateJointConfiguration)
	} else if n.classes.joint && n.Seen.ConfigurationIndex > was.ConfigurationIndex {
		s.reach(stateJointLeft)
	}
	n.classes.joint = joint
}

// read is told that a node has answered a get that was asked for the first time at a time.
func (s *states) read(from raftdef.NodeID, asked time.Duration) {
	c := s.w.nodes[from].Options
	switch {
	case c.Reads == script.ReadsLog:
		s.reach(stateReadThroughLog)
	case s.w.nodes[from].led.never(asked):
		s.reach(stateReadAtFollower)
	case !s.w.nodes[from].led.always(asked): // what it was when it answered is not known
	case c.Reads == script.ReadsIndex:
		s.reach(stateReadAtLeader)
	case len(s.w.Members.Configuration.Voters) > 1 && (s.w.Calm == nil || s.w.Calm()) &&
		s.w.world.Now()-asked < 4*s.w.Scenario.Network.Latency.Min: // there, to another, back, and back
		s.reach(stateReadByLease)
	}
}

// turnedAway is told that a node did not do what a client asked for.
func (s *states) turnedAway(op kv.Op) {
	if op == kv.Get && s.w.Scenario.Cluster.Reads != script.ReadsLog {
		s.reach(stateReadRefused)
	}
}

// What follows is for the others who know what a run does beside the nodes: its timeline and its clients.

// States returns the coverage states reached so far.
func (w *Watch) States() StateSet { return w.states.reached }

// LinksChanged records that a cut or partition started or ended.
func (w *Watch) LinksChanged() { w.states.linksChanged() }

// TimerFired records a forced election timeout.
func (w *Watch) TimerFired(id raftdef.NodeID) { w.states.fired(id) }

// ReadServed records that a node served a get first requested at the given time.
func (w *Watch) ReadServed(from raftdef.NodeID, asked time.Duration) { w.states.read(from, asked) }

// ReadRefused records that a non-leader rejected a request.
func (w *Watch) ReadRefused(op kv.Op) { w.states.turnedAway(op) }

// TurnedAway records that a busy leader rejected a request.
func (w *Watch) TurnedAway() { w.states.reach(stateTurnedAway) }

// SessionExpired records that a client was told its session had expired.
func (w *Watch) SessionExpired() { w.states.reach(stateSessionExpired) }
