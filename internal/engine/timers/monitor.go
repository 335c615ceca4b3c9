// Package timers checks when the timers of a Raft fire, from its messages, roles and terms alone.
//
// For each timer, a [Monitor] keeps the last moment at which it must have restarted, and the last at which it may have.
// The timer's action comes no sooner than its minimum after the first, and no later than its maximum after the second,
// by the node's own clock. A fault suspends these checks only for its node and its duration; see clock.go.
package timers

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Evidence says how a monitor learns what nodes do.
type Evidence uint8

const (
	// Exact is the state and the messages of the built-in Raft, whose policies are known.
	Exact Evidence = iota
	// State is the same for another Raft, which may show a change only after its pending write.
	State
	// Reports are the roles that a program reports at its own pace. They serve only the quorum check.
	Reports
	// Wire is decoded messages alone. A message may wait for a connection, so silence needs a clear path.
	Wire
)

// Cluster answers the questions that arise when a timer appears to be wrong.
type Cluster interface {
	// Members returns the configuration by which a node acts, or nil if that is unknown.
	Members(id raftdef.NodeID) *raftdef.Configuration
	// Quorum reports whether the selected nodes are a quorum of a node's configuration.
	Quorum(id raftdef.NodeID, selected func(raftdef.NodeID) bool) bool
	// Confirms is like Quorum, for the nodes that can keep a leader from stepping down. A variant may need fewer.
	Confirms(id raftdef.NodeID, selected func(raftdef.NodeID) bool) bool
	// Intact reports whether a node has never lost its disk. Otherwise, its peers may take it for another node.
	Intact(id raftdef.NodeID) bool
	// Status returns a node's log, as far as it is known.
	Status(id raftdef.NodeID) raftdef.Status
	// Breach receives a deviation.
	Breach(*failure.Kind, failure.Fields)
}

// Monitor checks the timers of one cluster.
type Monitor struct {
	world    *sim.World
	cluster  Cluster
	evidence Evidence
	// declared is set if the bounds are the subject's real ones.
	declared bool
	// nodes is indexed by ID.
	nodes []Node
	// sweepAt is the time of the next check of all timers.
	sweepAt time.Duration
	// preVotes is set once any node has asked for a pre-vote, and suspended once a fault has suspended a check.
	preVotes, suspended bool
	// votes is set once a node has asked for a vote by itself. Until then, nothing shows whether pre-votes come first.
	votes bool
	// unexplained is set once a leader has received a message whose RPC is unknown, and which may be a reply.
	unexplained bool
	draws       draws
	record      func(Span)
	// counts is set by [Monitor.Count].
	counts  bool
	expired Expiries
}

// Node monitors one node.
type Node struct {
	// due is the earliest time at which [Node.Check] has work.
	due  time.Duration
	term raftdef.Term
	// leads is term while the node is a leader, and otherwise [noTerm].
	leads raftdef.Term
	// peers is indexed by ID.
	peers []peer
	election
	leadership
	advised

	m            *Monitor
	id           raftdef.NodeID
	role         raftdef.Role
	vote, leader raftdef.NodeID
	// up is set from the first sign of life after a boot.
	up, voter bool
	members   *raftdef.Configuration
	base      raftdef.Index
	settings  Settings
	limits    limits
	clock     clock
	lease     lease
	transfer  transfer
	// closedAt is the end of the last recorded span.
	closedAt time.Duration
	// paths is indexed by ID.
	paths []path
	// termAt is the time at which the node has shown its current term.
	termAt time.Duration
	// ranges is nil unless a variant declares the timers.
	ranges *ranges
}

const noTerm = ^raftdef.Term(0)

// New returns a monitor for the nodes 1 to size.
func New(w *sim.World, c Cluster, size int, e Evidence, declared bool) *Monitor {
	m := &Monitor{world: w, cluster: c, evidence: e, declared: declared, nodes: make([]Node, size+1)}
	peers := make([]peer, len(m.nodes)*len(m.nodes))
	for id := range m.nodes {
		n := &m.nodes[id]
		n.m, n.id, n.leads, n.peers = m, raftdef.NodeID(id), noTerm, peers[id*len(m.nodes):][:len(m.nodes)]
		n.clock.resumes = -1
		if e == Wire {
			n.paths = make([]path, len(m.nodes))
		}
	}
	return m
}

// Node returns the monitor of one node.
func (m *Monitor) Node(id raftdef.NodeID) *Node { return &m.nodes[id] }

// Suspended reports whether a fault has suspended a check.
func (m *Monitor) Suspended() bool { return m.suspended }

// Sweep checks all timers that may be overdue. A timer that never fires causes no event that would show it.
func (m *Monitor) Sweep() {
	var period time.Duration
	for i := range m.nodes {
		n := &m.nodes[i]
		period = max(period, n.sweepPeriod())
		n.noteLongSyncs()
		switch {
		case !n.up || m.evidence == Reports:
		case n.role == raftdef.Leader:
			n.sweepPeers()
		default:
			n.checkOverdue()
			n.checkLeaseOverrun()
		}
	}
	m.sweepAt = m.world.Now() + period
}

// End is like [Monitor.Sweep], but does not wait for a postponed election to show which message has postponed it.
func (m *Monitor) End() {
	m.Sweep()
	for i := range m.nodes {
		if n := &m.nodes[i]; n.up && n.role != raftdef.Leader {
			n.checkPostponed(false)
		}
	}
}

// Boot starts the timers of a new process.
func (n *Node) Boot(s Settings) {
	clear(n.peers)
	*n = Node{m: n.m, id: n.id, peers: n.peers, paths: n.paths, clock: n.clock, leads: noTerm}
	n.Configure(s)
	n.clock.resumes = min(n.clock.resumes, n.clock.read(n.m.world.Now())) // no timer of this process has been delayed
	for id := range n.paths {
		n.paths[id].call = gate{}
	}
	if n.m.world.Boots(n.id) > 1 { // a Raft may shorten its first timeout in order to form a cluster quickly
		n.should = n.stamp(Booted, raftdef.None)
	}
}

// Exit ends the timers of a program whose host may stay up, and start it again.
func (n *Node) Exit() {
	n.Boot(n.settings)
	n.should = Stamp{}
}

// Stop ends the timers of a process that has crashed.
func (n *Node) Stop() {
	if n.up && n.role != raftdef.Leader {
		n.checkOverdue()
		n.checkPostponed(false)
		n.closeElection(Stopped)
	}
	n.up, n.leads, n.following = false, noTerm, raftdef.None
	n.clock.paused, n.clock.busy = false, false
	n.clock.setWaiting(n.m.world.Now())
}

// Due reports whether [Node.Check] must be called after an event on the node.
func (n *Node) Due(now time.Duration) bool { return now >= n.due }

// Check checks the timers that are due.
func (n *Node) Check() {
	n.confirmSuspect()
	if n.ranges != nil && n.up {
		n.followRanges()
	}
	if n.m.world.Now() >= n.m.sweepAt {
		n.m.Sweep()
	}
	n.due = n.m.sweepAt
	if n.ranges != nil { // any event may change them
		n.due = 0
	}
	if n.up && n.role == raftdef.Leader && n.m.evidence != Wire {
		n.checkQuorum()
		n.checkAcceptedWrite()
	}
}

// Shows passes on the state of a node after a change. voter reports whether it may campaign.
func (n *Node) Shows(s *raftdef.Status, voter bool) {
	members := n.m.cluster.Members(n.id)
	reconfigured := members != n.members && (n.m.evidence != Reports || s.ConfigurationIndex != n.configured)
	if !n.up {
		n.term, n.vote, n.voter, n.base, reconfigured = s.Term, s.Vote, voter, s.Base, false
		n.start()
	}
	// Another Raft may put an election off until it has applied a configuration or a snapshot.
	if voter != n.voter || !n.exact() && (reconfigured || s.Base != n.base) {
		n.mayRestart(n.stamp(Reconfigured, raftdef.None))
		if !n.exact() { // its lease may share the counter of that timer
			n.lease.renewed = n.may
		}
	}
	voted := s.Vote != raftdef.None && s.Vote != n.id && (s.Vote != n.vote || s.Term != n.term)
	n.voter, n.members, n.base, n.configured = voter, members, s.Base, s.ConfigurationIndex
	n.vote, n.leader = s.Vote, s.Leader
	if reconfigured && n.role == raftdef.Leader {
		n.beginTenure(n.stamp(Reconfigured, raftdef.None))
		n.endTransfer()
	}
	n.enter(s.Role, s.Term)
	if voted && s.Role == raftdef.Follower {
		n.mustRestart(n.stamp(GrantedVote, s.Vote))
	}
}

// start handles the first sign of life.
func (n *Node) start() {
	n.up = true
	n.may = n.stamp(Booted, raftdef.None)
	n.lease.renewed, n.led = n.may, n.may.At
	if n.exact() {
		n.must = n.may
	}
}

// enter handles a change of the role or the term.
func (n *Node) enter(role raftdef.Role, term raftdef.Term) {
	was, newTerm := n.role, term != n.term
	if role == was && !newTerm {
		return
	}
	n.following, n.polled, n.pollAnswered = raftdef.None, Stamp{}, false
	n.leaseEnds(role, term)
	if was == raftdef.Leader {
		n.stepDown(role == raftdef.Candidate || !newTerm && n.m.evidence != Wire)
	}
	switch {
	case role == raftdef.Leader:
		n.closeElection(Stopped)
	case role == raftdef.PreCandidate:
		n.campaign(was != raftdef.PreCandidate)
	case role == raftdef.Candidate && n.usesPreVote(was):
		n.wonPreVotes()
	case role == raftdef.Candidate:
		n.campaign(true)
	case was != raftdef.Follower && was != raftdef.Leader:
		n.mayRestart(n.stamp(BecameFollower, raftdef.None))
	}
	if newTerm {
		n.termAt = n.m.world.Now()
	}
	n.role, n.term = role, term
	if role == raftdef.Leader {
		n.lead()
	}
}

func (n *Node) exact() bool { return n.m.evidence == Exact }

func (n *Node) stamp(why Cause, peer raftdef.NodeID) Stamp {
	return Stamp{At: n.m.world.Now(), Event: uint64(n.m.world.Event()), Cause: why, Peer: peer}
}

// facts describes a timer that has run for a time since a restart.
func (n *Node) facts(since Stamp, ran, bound time.Duration) failure.Fields {
	f := failure.Fields{
		Node: n.id, Peer: since.Peer, Term: n.term, Text: since.String(), Duration: Rounded(ran), Bound: Rounded(bound),
		From: since.At, To: n.m.world.Now(),
	}
	if since.Event != 0 {
		f.Events = []uint64{since.Event}
	}
	return f
}

// breach reports a deviation, unless a fault since f.From may explain it.
func (n *Node) breach(k *failure.Kind, f failure.Fields) {
	if n.calmSince(true) > f.From {
		n.m.suspended = true
		return
	}
	n.report(k, f)
}

// breachLimit reports a timer that has run for longer than a limit since both f.From and the last fault. It returns
// false if the timer has yet to do so.
func (n *Node) breachLimit(k *failure.Kind, f failure.Fields, limit time.Duration) bool {
	exceeds := n.Exceeds(f.From, limit)
	if exceeds {
		if k == ElectionLate || k == HeartbeatLate {
			f.OtherText += n.circumstances(f.From)
		}
		n.report(k, f)
	}
	return exceeds
}

func (n *Node) report(k *failure.Kind, f failure.Fields) {
	if n.m.evidence != Reports || k == LeaderWithoutQuorum {
		n.m.cluster.Breach(k, f)
	}
}
