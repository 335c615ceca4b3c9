package observe

import (
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// state is something a run can come through; see [script.States] for what each means.
type state uint8

const (
	stateLeaderElected state = iota
	stateElectionSingle
	stateElectionDisputed
	stateSplitVote
	stateElectionByPreVote
	statePreVoteInVain
	stateElectionByTransfer
	stateTransferInVain
	stateElectionForced
	stateTermChanges
	stateMinorityLeaderStepsDown
	stateQuorumLost
	stateReplicasInStep
	stateRepairedAtOnce
	stateRepairedInSteps
	stateWindowFull
	stateLogsDiverge
	stateLogsDivergeOverTerms
	stateConflictTruncated
	stateEarlierTermCommitted
	statePartitionWithWrites
	stateSnapshotInstalled
	stateLogCompacted
	stateLearnerAdded
	stateLearnerPromoted
	stateSingleChange
	stateJointConfiguration
	stateJointLeft
	stateMemberRemoved
	stateLeaderRemoved
	stateConfigurationRolledBack
	stateTermChangesDuringJoin
	stateJoinerLeads
	stateWipedNodeReturns
	stateReadThroughLog
	stateReadAtLeader
	stateReadAtFollower
	stateReadByLease
	stateReadRefused
	stateCrashWhenIdle
	stateCrashWithUnsynced
	stateCrashBeforeVoteSynced
	stateCrashAmidSnapshot
	stateLeaderCrashed
	stateLeaderCrashedUncommitted
	stateCandidateCrashed
	stateQuorumDown
	stateAllDown
	stateRestartCatchesUp
	stateRetryDeduplicated
	stateTurnedAway
	stateSessionExpired
	stateHaltedByDisk
	stateDamageRefused
	states_
)

// stateNames are in the order of the constants above.
var stateNames = [states_]string{
	script.StateLeaderElected,
	script.StateElectionSingle,
	script.StateElectionDisputed,
	script.StateSplitVote,
	script.StateElectionByPreVote,
	script.StatePreVoteInVain,
	script.StateElectionByTransfer,
	script.StateTransferInVain,
	script.StateElectionForced,
	script.StateTermChanges,
	script.StateMinorityLeaderStepsDown,
	script.StateQuorumLost,
	script.StateReplicasInStep,
	script.StateRepairedAtOnce,
	script.StateRepairedInSteps,
	script.StateWindowFull,
	script.StateLogsDiverge,
	script.StateLogsDivergeOverTerms,
	script.StateConflictTruncated,
	script.StateEarlierTermCommitted,
	script.StatePartitionWithWrites,
	script.StateSnapshotInstalled,
	script.StateLogCompacted,
	script.StateLearnerAdded,
	script.StateLearnerPromoted,
	script.StateSingleChange,
	script.StateJointConfiguration,
	script.StateJointLeft,
	script.StateMemberRemoved,
	script.StateLeaderRemoved,
	script.StateConfigurationRolledBack,
	script.StateTermChangesDuringJoin,
	script.StateJoinerLeads,
	script.StateWipedNodeReturns,
	script.StateReadThroughLog,
	script.StateReadAtLeader,
	script.StateReadAtFollower,
	script.StateReadByLease,
	script.StateReadRefused,
	script.StateCrashWhenIdle,
	script.StateCrashWithUnsynced,
	script.StateCrashBeforeVoteSynced,
	script.StateCrashAmidSnapshot,
	script.StateLeaderCrashed,
	script.StateLeaderCrashedUncommitted,
	script.StateCandidateCrashed,
	script.StateQuorumDown,
	script.StateAllDown,
	script.StateRestartCatchesUp,
	script.StateRetryDeduplicated,
	script.StateTurnedAway,
	script.StateSessionExpired,
	script.StateHaltedByDisk,
	script.StateDamageRefused,
}

// states notices the states that a run comes through. It is called where something changes, which is seldom,
// so that events that change nothing cost nothing.
type states struct {
	w       *Watch
	reached StateSet
	// listeners are called when a state is first reached.
	listeners []func()
	// candidate and led say whether the highest term has had a candidate and a leader.
	candidate, led bool
	rivals         rivals
	// parted says that some two nodes cannot hear each other.
	parted bool
}

// past is what has to be remembered of a node.
type past struct {
	// minority says that the node leads, and was kept from a majority while it did.
	minority bool
	// inherited is the last entry of earlier terms that the node, which leads, had and that was not known to be
	// committed when it was elected; 0 for none.
	inherited raftdef.Index
	// missed is what was committed when the node went down, known what was when it came back; equal when nothing
	// was committed meanwhile.
	missed, known raftdef.Index
}

func (s *states) reach(st state) {
	if s.has(st) {
		return
	}
	s.reached[st/64] |= 1 << (st % 64)
	for _, notify := range s.listeners {
		notify()
	}
}

// OnState adds a function to call in the event that first reaches each state.
func OnState(w *Watch, notify func()) { w.states.listeners = append(w.states.listeners, notify) }

// has says whether a state was reached already, so that it need not be looked for.
func (s *states) has(st state) bool { return s.reached[st/64]&(1<<(st%64)) != 0 }

// StateSet is a subset of [script.States].
type StateSet [2]uint64

// Names returns the names of the states in the set, in a fixed order.
func (s StateSet) Names() []string {
	var names []string
	for i, name := range stateNames {
		if s[i/64]&(1<<(i%64)) != 0 {
			names = append(names, name)
		}
	}
	return names
}

// Has says whether the state of that name is in the set.
func (s StateSet) Has(name string) bool {
	for i, n := range stateNames {
		if n == name {
			return s[i/64]&(1<<(i%64)) != 0
		}
	}
	return false
}

// termBegins is told before a node is the first to reach a term.
func (s *states) termBegins() {
	if s.candidate && !s.led {
		s.reach(stateSplitVote)
	}
	if s.rivals.raced() && !s.led {
		s.w.splitVotes++
	}
	if s.joining() && s.led {
		s.reach(stateTermChangesDuringJoin)
	}
	s.candidate, s.led, s.rivals = false, false, rivals{}
}

// committed is told before a node is the first to know a commit index.
func (s *states) committed() {
	if s.parted {
		s.reach(statePartitionWithWrites)
	}
}

// roleChanged is told of a node whose role or term is another than it was.
func (s *states) roleChanged(n *Node, was *raftdef.Status) {
	now := &n.Seen
	n.led.take(now.Role == raftdef.Leader, s.w.world.Now())
	if was.Role == raftdef.Leader && now.Term > was.Term {
		s.reach(stateTermChanges)
		if n.past.minority && now.Role == raftdef.Follower {
			s.reach(stateMinorityLeaderStepsDown)
		}
	}
	if was.Role == raftdef.Leader && now.Role == raftdef.Follower && now.Term == was.Term && !votes(n) {
		s.reach(stateLeaderRemoved)
	}
	n.past.minority, n.past.inherited = false, 0
	s.stood(n, was)
	switch now.Role {
	case raftdef.Candidate:
		s.w.begins(script.Candidacies)
		s.candidate = s.candidate || now.Term == s.w.Term
	case raftdef.Leader:
		s.reach(stateLeaderElected)
		if n.Wiped || int(n.ID) > s.w.Scenario.Cluster.Nodes {
			s.reach(stateJoinerLeads)
		}
		s.led = s.led || now.Term == s.w.Term
		s.elected(n)
	}
}

// votes says whether a node is a voter by what it goes by itself; one that does not tell is taken to be.
func votes(n *Node) bool {
	g := n.Configuration()
	return g == nil || g.Voter(n.ID)
}

// joining says whether nodes have been asked to join and have not yet.
func (s *states) joining() bool { return s.w.Joining != nil && s.w.Joining() }

// elected looks at what a new leader finds.
func (s *states) elected(n *Node) {
	n.past.minority = s.parted && s.reachable(n.ID) < s.w.Members.Majority()
	last := n.Seen.LastIndex
	if last > 0 && n.Seen.LastTerm == n.Seen.Term {
		last-- // the entry that starts its own term
	}
	if last > s.w.Commit {
		n.past.inherited = last
	}
	s.compareLogs(n)
}

// compareLogs compares every log with a new leader's, from the end down to where they agree.
func (s *states) compareLogs(leader *Node) {
	if leader.View == nil {
		return
	}
	var first raftdef.Term // of an entry that no leader's log has
	for _, n := range s.w.all {
		if n == leader || n.View == nil {
			continue
		}
		common := min(n.Seen.LastIndex, leader.Seen.LastIndex)
		fork, floor := common, max(n.Seen.Base, leader.Seen.Base)
		for fork > floor && termAt(n.View, fork) != termAt(leader.View, fork) {
			fork--
		}
		if fork == common || fork < floor {
			continue
		}
		s.reach(stateLogsDiverge)
		for k := fork + 1; k <= n.Seen.LastIndex; k++ {
			term := termAt(n.View, k)
			if first == 0 {
				first = term
			}
			if term != first {
				s.reach(stateLogsDivergeOverTerms)
				break
			}
		}
	}
}

// termAt is the term of an entry that the log has.
func termAt(v subject.View, i raftdef.Index) raftdef.Term {
	if e := v.Entries(i, i); len(e) == 1 {
		return e[0].Term
	}
	return 0
}

// advanced is told whenever something of a node has changed.
func (s *states) advanced(n *Node) {
	p := &n.past
	if p.inherited != 0 && n.Seen.Commit >= p.inherited {
		p.inherited = 0
		s.reach(stateEarlierTermCommitted)
	}
	if n.Seen.Commit == s.w.Commit && s.w.Commit > 0 && n.Seen.LastIndex == s.w.Commit && !s.has(stateReplicasInStep) {
		s.inStep()
	}
	if p.known > p.missed && n.Seen.Applied > p.missed {
		p.known = p.missed
		s.reach(stateRestartCatchesUp)
	}
}

func (s *states) booted(n *Node) {
	if n.Boot > 1 {
		s.w.begins(script.Restarts)
		n.past.known = s.w.Commit
	}
}

func (s *states) stopped(n *Node) {
	if n.Seen.Role == raftdef.Leader && n.Seen.Term == s.w.Term {
		s.reach(stateLeaderCrashed)
	}
	s.crashed(n)
	n.led.take(false, s.w.world.Now())
	n.classes = classes{}
	n.past = past{missed: s.w.Commit, known: s.w.Commit}
}

// gaveUp is told of a node whose disk gave it cause to end, while it ran or when it was to boot.
func (s *states) gaveUp(n *Node) {
	if n.Up {
		s.reach(stateHaltedByDisk)
	} else {
		s.reach(stateDamageRefused)
	}
}

// linksChanged is told after cuts and partitions have begun or ended.
func (s *states) linksChanged() {
	w := s.w.world
	s.parted = false
	for a := range s.w.nodes[1:] {
		for b := range a {
			from, to := raftdef.NodeID(a+1), raftdef.NodeID(b+1)
			if !s.w.Members.Voter(from) || !s.w.Members.Voter(to) {
				continue
			}
			s.parted = s.parted || !w.Connected(from, to) && !w.Connected(to, from)
		}
	}
	for i := range s.w.nodes[1:] {
		if n := &s.w.nodes[i+1]; n.Up && n.Seen.Role == raftdef.Leader && s.reachable(n.ID) < s.w.Members.Majority() {
			n.past.minority = true
		}
	}
}

// membersChanged is told after another configuration was committed than was.
func (s *states) membersChanged(was *raftdef.Configuration) {
	s.reconfigured(was)
	for _, v := range s.w.Members.Configuration.Voters {
		if MemberOf(was.Learners, v.ID) != nil {
			s.reach(stateLearnerPromoted)
		}
		if n := &s.w.nodes[v.ID]; n.Wiped && int(v.ID) <= s.w.Scenario.Cluster.Nodes && v.Incarnation != raftdef.FirstIncarnation {
			s.reach(stateWipedNodeReturns)
		}
	}
}

// logMoved is told of a node whose log begins elsewhere than it did, or whose configuration is another.
func (s *states) logMoved(n *Node, was *raftdef.Status) {
	if n.fresh {
		return // as read from disk
	}
	now := &n.Seen
	switch {
	case now.Base > was.LastIndex:
		s.reach(stateSnapshotInstalled)
	case now.Base > was.Base:
		s.reach(stateLogCompacted)
	}
	if now.Role == raftdef.Leader && now.ConfigurationIndex > was.ConfigurationIndex {
		s.w.begins(script.Configurations)
	}
	if now.ConfigurationIndex < was.ConfigurationIndex {
		s.reach(stateConfigurationRolledBack)
	}
	s.memberships(n, was)
}

// reachable counts the voters that a node can talk with, itself included.
func (s *states) reachable(id raftdef.NodeID) int {
	k := 0
	if s.w.Members.Voter(id) {
		k++
	}
	for i := range s.w.nodes[1:] {
		other := raftdef.NodeID(i + 1)
		if other != id && s.w.Members.Voter(other) && s.w.world.Connected(id, other) && s.w.world.Connected(other, id) {
			k++
		}
	}
	return k
}
