// Package check verifies Raft's safety properties from messages alone.
//
// An observer knows less than a node does, and concludes only what the messages prove:
//
//   - A message may be built long before it is sent, so the order of two sends proves nothing. A node's states are
//     ordered only by their terms, by a restart, and by a reply to a request that arrived after an earlier send.
//   - A sent message proves what its sender held. A reply counts for its receiver only once it has been delivered.
//   - A delivered request may have been accepted, whether or not a reply was seen.
//
// Every doubt favors the node. A reply that might be a success counts toward a quorum, but only a certain success
// binds its sender. `raftsim docs CODE` states each rule, and docs/reference/wire.md the limits.
package check

import (
	"cmp"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// Config describes the cluster under observation.
type Config struct {
	// Voters is the size of the initial configuration, n1 to n<Voters>.
	Voters  int
	Dialect *wire.Dialect
	// FaultyDisks means that writes may fail, which is a reason to reject entries.
	FaultyDisks bool
	// Now, if set, returns the virtual time. It only dates the evidence.
	Now func() time.Duration
	// Report receives each violation and the nodes involved. Checking continues afterwards.
	Report func(k *failure.Kind, f failure.Fields, nodes ...raftdef.NodeID)
	// Warn, if set, receives the warnings. Without it, a [VoteForLeader] is a violation like any second vote.
	Warn func(k *failure.Kind, f failure.Fields)
}

// Checker checks the normalized messages of one run. Its memory is bounded: it forgets the oldest facts, which can
// hide a violation but cannot cause one. It is not safe for concurrent use.
type Checker struct {
	Config
	// event is the simulation's current event. clock numbers the observations, several of which may share an event.
	event, clock uint64

	nodes   map[raftdef.NodeID]*node
	terms   terms
	entries entries
	// committed is the known part of the log that leaders have announced as committed.
	committed log
	members   members
	requests  requests
	writes    writes
	fieldUse  fieldUse
	// preVotesShowLogs is set once a request for a pre-vote has named the end of a log.
	preVotesShowLogs bool
	// untested holds the habits that only this run has shown.
	untested wire.Habits
	// recording is nil unless the inputs are being recorded.
	recording *Recording
}

// New returns a Checker for a cluster that has sent no messages yet.
func New(c Config) *Checker {
	return &Checker{Config: c, nodes: map[raftdef.NodeID]*node{}, members: newMembers(c.Voters)}
}

// Sent checks a message that a node has written during the given event.
func (c *Checker) Sent(event uint64, m *wire.Message) {
	if c.recording != nil { // saves an allocation
		c.recording.add(func(c *Checker) { c.Sent(event, m) })
	}
	c.event, c.clock = event, c.clock+1
	n := c.node(m.From)
	if m.SideFed {
		n.inbox.floor = unbounded
	}
	if !m.Has.All(wire.HasOK) {
		c.noteUnknownOutcome(m)
	}
	c.checkTerm(n, m)
	switch {
	case m.Kind == wire.Vote && m.Has.All(wire.HasTerm):
		c.campaigns(n, m)
	case m.Kind == wire.PreVote:
		c.checkPreVote(n, m)
	case m.Kind == wire.VoteReply && succeeded(m):
		c.grants(n, m)
	case m.Kind.FromLeader() && m.Has.All(wire.HasTerm):
		c.leads(n, m)
	case m.Kind == wire.AppendReply || m.Kind == wire.SnapshotReply:
		c.checkReplyKeepsLog(n, m)
		if succeeded(m) {
			c.accepts(n, m)
			c.noteAccepted(n, m)
		}
	}
}

// Delivered records that a message has reached its receiver during the given event.
func (c *Checker) Delivered(event uint64, m *wire.Message) {
	if c.recording != nil { // saves an allocation
		c.recording.add(func(c *Checker) { c.Delivered(event, m) })
	}
	c.event, c.clock = event, c.clock+1
	if m.Arrival == 0 {
		m.Arrival = c.clock
	}
	switch {
	case m.Kind.FromLeader():
		c.noteOffer(c.node(m.To), m)
		c.receives(c.node(m.To), m)
	case m.Kind == wire.VoteReply && !failed(m):
		c.countVote(m)
	case (m.Kind == wire.AppendReply || m.Kind == wire.SnapshotReply) && !failed(m):
		c.countAck(m)
	}
}

// Restarted records that a node's program has ended. Its later messages come from a new process.
func (c *Checker) Restarted(event uint64, id raftdef.NodeID) {
	c.recording.add(func(c *Checker) { c.Restarted(event, id) })
	c.node(id).restart(event)
	if c.Dialect.Volatile {
		c.node(id).erase()
	}
}

// Erased records that a node's disk was wiped or rolled back, which releases the node from its earlier votes and
// acknowledgements. The rules about the cluster as a whole still apply.
func (c *Checker) Erased(id raftdef.NodeID) {
	c.recording.add(func(c *Checker) { c.Erased(id) })
	c.node(id).erase()
}

// EntryTerm returns the term of an entry in the log of a term's leader, or 0 if the messages do not show it.
func (c *Checker) EntryTerm(leaderTerm, index int64) int64 {
	if t := c.terms.find(leaderTerm); t != nil {
		return t.log.termAt(index)
	}
	return 0
}

func (c *Checker) node(id raftdef.NodeID) *node {
	n := c.nodes[id]
	if n == nil {
		n = &node{id: id}
		c.nodes[id] = n
	}
	return n
}

// leads checks a message that only the leader of its term may send.
func (c *Checker) leads(n *node, m *wire.Message) {
	n.led = max(n.led, m.Term)
	n.firstLed = cmp.Or(n.firstLed, m.Term)
	c.noteMembers(m)
	c.noteLeading(n, m)
	c.findWrites(m)
	t := c.terms.get(m.Term)
	if t == nil || !c.checkLeader(n, t) {
		return
	}
	if !c.checkEntryTerms(m) {
		t.peer(m.To).misled = true
		return
	}
	c.checkPosition(m)
	c.learnLog(t, m)
	if len(m.Entries) > 0 && m.Has.All(wire.HasIndex) {
		n.hold(holding{mark: c.mark(n, t.number), index: m.End(), volatile: true})
	}
	switch {
	case m.Kind == wire.Snapshot && m.Has.All(wire.HasIndex):
		c.announces(t, m.Index)
	case m.Has.All(wire.HasCommit):
		c.announces(t, m.Commit)
	}
}

func (c *Checker) mark(n *node, term int64) mark {
	m := mark{term: term, boot: n.boot, clock: c.clock, event: c.event, restarted: n.restarted}
	if c.Now != nil {
		m.at = c.Now()
	}
	return m
}

// report adds the current event to the evidence.
func (c *Checker) report(k *failure.Kind, f failure.Fields, nodes ...raftdef.NodeID) {
	f.Events = evidence(append(f.Events, c.event))
	c.Report(k, f, nodes...)
}
