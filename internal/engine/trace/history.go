package trace

import (
	"time"

	"raftsim/internal/model/script"
	"raftsim/internal/util/quorums"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file derives each node's history from the trace. Situations are conditions on these histories.

// Habits holds the facts about a cluster on which situations depend.
type Habits struct {
	Voters    int
	Timeout   script.DurationRange
	Heartbeat time.Duration
	// With either of these, a node may ignore candidates while it hears from a leader.
	PreVotes, CheckQuorum bool
	// ReportsCommit is set if nodes report their commit index.
	ReportsCommit bool
	Quorums       *quorums.Table
}

// Votes returns the size of an election quorum.
func (h Habits) Votes() int { return h.Quorums.Elect(h.Voters) }

// Copies returns the size of a commit quorum.
func (h Habits) Copies() int { return h.Quorums.Commit(h.Voters) }

// Node is a node's history as its messages show it.
type Node struct {
	// Term is the highest term that the node has shown, acked its latest acknowledgement, and led the highest index that
	// it has sent in its latest term as a leader.
	Term       int64
	Acked, Led Position
	// Told is the highest commit index that it has received.
	Told int64

	// In term, the node has voted for vote, has led (won), has answered another leader (heard), and has restarted.
	Vote                  raftdef.NodeID
	Won, Heard, Restarted bool
	// Ran is set once it has campaigned or led in any term of the trace.
	Ran bool

	boot uint32
	// Clock is the node's own time, and Contact its time at its boot or its latest message from or as a leader.
	// timedOut is set if it has campaigned since.
	Clock, Contact time.Duration
	TimedOut       bool
	// Contacted is set once a leader's message has reached it in this boot.
	Contacted bool
}

// End returns the end of the node's log, unless it has entries that no message shows.
func (n Node) End() Position { return Later(n.Acked, n.Led) }

// Leading reports whether the node has not shown that its leadership has ended.
func (n Node) Leading() bool { return n.Won && !n.Restarted && !n.TimedOut }

// Refresh brings a node's clock and boot up to date.
func (t *Trace) Refresh(id raftdef.NodeID) *Node {
	n := &t.nodes[id]
	n.Clock = t.clocks[id].read(t.world.Now())
	if boot := t.world.Boots(id); boot != n.boot {
		n.Restarted, n.boot = n.boot != 0, boot
		n.Contact, n.TimedOut, n.Contacted = n.Clock, false, false
	}
	return n
}

func (n *Node) receive(m *wire.Message) {
	if m.Kind.FromLeader() && m.Term >= n.Term {
		n.Contact, n.TimedOut, n.Contacted, n.Told = n.Clock, false, true, max(n.Told, m.Commit)
	}
}

func (n *Node) send(m *wire.Message) {
	if term, ok := check.SenderTerm(m); ok && term > n.Term {
		n.Term, n.Vote, n.Won, n.Heard, n.Restarted = term, raftdef.None, false, false, false
	}
	if index := check.Acknowledged(m); index > 0 {
		n.Acked = Later(n.Acked, Position{RequestTerm(m), index})
	}
	if m.Kind == wire.Append && m.Has.All(wire.HasIndex) {
		n.Led = Later(n.Led, Position{m.Term, m.End()})
	}
	switch {
	case m.Kind == wire.PreVote:
		n.TimedOut, n.Ran = true, true
	case RequestTerm(m) != n.Term:
	case m.Kind == wire.Vote && !n.Won && !n.Heard:
		n.Vote, n.TimedOut, n.Ran = m.From, true, true
	case m.Kind == wire.VoteReply && m.OK:
		n.Vote = m.To
	case m.Kind.FromLeader():
		n.Vote, n.Won, n.Ran, n.Contact, n.TimedOut = m.From, true, true, n.Clock, false
	case m.Request != nil && m.Request.Kind.FromLeader(),
		m.Request == nil && (m.Kind == wire.AppendReply || m.Kind == wire.HeartbeatReply) && n.Contacted && !n.TimedOut:
		n.Heard = true
	}
}

// Lapsed reports whether the receiver has been without a leader for so long that it must consider a candidate. The
// shortest timeout may be an underestimate, so it suffices only without PreVote, where a longer wait ends the term.
func (t *Trace) Lapsed(request *Event) bool {
	limit := t.Habits.Timeout.Min
	if t.Habits.PreVotes {
		limit = t.Habits.Timeout.Max
	}
	if t.Habits.PreVotes && !t.Paired && t.Reply(request) != nil { // on a shared connection, it would win before that
		limit = (t.Habits.Timeout.Min + limit) / 2
	}
	return request.Node.TimedOut || request.Node.Clock-request.Node.Contact >= limit
}

// LogShown returns a node's first request since a mark that shows the present end of its log, or nil. A pre-vote must
// follow a silence, because it may have been built before the node's latest acknowledgement.
func (t *Trace) LogShown(from Mark, id raftdef.NodeID) *Event {
	return t.First(from, func(e *Event) bool {
		quiet := !e.Node.Contacted || e.Node.Clock-e.Node.Contact >= t.Habits.Timeout.Min/2
		return e.SentBy(id, wire.Vote) || e.SentBy(id, wire.PreVote) && quiet
	})
}

// SettlesLog selects the events that end the doubt about a pre-vote: one of the same node that fits its log, and an
// append that may change that log.
func SettlesLog(request *Event, fits func(*wire.Message) bool) func(*Event) bool {
	return func(e *Event) bool {
		return e.SentBy(request.From, wire.PreVote) && fits(e.Message) ||
			e.DeliveredTo(request.From, wire.Append) || e.DeliveredTo(request.From, wire.Snapshot)
	}
}

// CompletesMajority reports whether a delivered reply is the one with which matching replies from distinct nodes, and
// the receiver itself, first make a quorum in the receiver's term.
func (t *Trace) CompletesMajority(reply *Event, match func(*Event) bool) bool {
	if !reply.Delivered || !match(reply) {
		return false
	}
	senders := map[raftdef.NodeID]bool{}
	for _, e := range t.events[:reply.Place] {
		if e.Delivered && e.To == reply.To && e.Node.Term == reply.Node.Term && match(e) {
			senders[e.From] = true
		}
	}
	needed := t.Habits.Copies()
	if reply.Kind == wire.VoteReply {
		needed = t.Habits.Votes()
	}
	return !senders[reply.From] && len(senders)+2 == needed
}

// localClock follows a node's clock, which read base at the virtual time since.
type localClock struct {
	base, since time.Duration
	drift       int64
}

func (c localClock) read(now time.Duration) time.Duration {
	return c.base + (now-c.since)/1000*time.Duration(1_000_000+c.drift)/1000
}

// IgnoredCandidate reports whether a node has gone on leading for longer than grace after it had handled a vote request
// of a later term.
func (t *Trace) IgnoredCandidate(grace time.Duration) bool {
	var asked [sim.MaxNodes + 1]*Event
	for _, e := range t.events {
		request := asked[e.Actor()]
		open := request != nil && request.Node.Term == e.Node.Term
		switch {
		case !open && e.Kind == wire.Vote && e.Term > e.Node.Term && e.Node.Leading() && t.Handled(e):
			asked[e.To] = e
		case open && e.Leads(e.From) && e.Term == e.Node.Term && e.At-request.At > grace:
			return true
		}
	}
	return false
}

// ShowsCommit reports whether a wrong commit at a leader would have shown since an event: in its state, or in a later
// message with a commit index.
func (t *Trace) ShowsCommit(leader raftdef.NodeID, after *Event) bool {
	return t.Habits.ReportsCommit || t.First(after.Place+1, func(e *Event) bool {
		return e.Leads(leader) && e.Term == after.Node.Term && e.Has.All(wire.HasCommit)
	}) != nil
}

// Node returns a node's history as of its latest message or [Trace.Refresh].
func (t *Trace) Node(id raftdef.NodeID) Node { return t.nodes[id] }

// Silence returns the time on a node's own clock since its boot, or its latest message from or as a leader.
func (t *Trace) Silence(id raftdef.NodeID) time.Duration {
	n := t.Refresh(id)
	return n.Clock - n.Contact
}

// Forget erases the history of a node whose disk has been wiped.
func (t *Trace) Forget(id raftdef.NodeID) { t.nodes[id] = Node{} }

// SetClock records a change of a node's clock.
func (t *Trace) SetClock(id raftdef.NodeID, to sim.Clock) {
	c, now := &t.clocks[id], t.world.Now()
	*c = localClock{c.read(now) + to.Jump, now, to.Drift}
}

// Drift returns the drift of a node's clock, in parts per million.
func (t *Trace) Drift(id raftdef.NodeID) int64 { return t.clocks[id].drift }

// Acknowledged reports whether a node has acknowledged a leader's log up to a position.
func (t *Trace) Acknowledged(id raftdef.NodeID, end Position) bool {
	return Later(t.nodes[id].Acked, end) == t.nodes[id].Acked
}
