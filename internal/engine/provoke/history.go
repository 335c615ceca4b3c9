package provoke

import (
	"time"

	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft"
	"raftsim/sim"
)

// This file derives each node's history from the trace. Situations are conditions on these histories.

// habits holds the facts about a cluster on which situations depend.
type habits struct {
	voters    int
	timeout   script.DurationRange
	heartbeat time.Duration
	// With either of these, a node may ignore candidates while it hears from a leader.
	preVotes, checkQuorum bool
	// reportsCommit is set if nodes report their commit index.
	reportsCommit bool
}

func (h habits) majority() int { return h.voters/2 + 1 }

// tracedNode is a node's history as its messages show it.
type tracedNode struct {
	// term is the highest term that the node has shown, acked its latest acknowledgement, and led the highest index that
	// it has sent in its latest term as a leader.
	term       int64
	acked, led position
	// told is the highest commit index that it has received.
	told int64

	// In term, the node has voted for vote, has led (won), has answered another leader (heard), and has restarted.
	vote                  raft.NodeID
	won, heard, restarted bool
	// ran is set once it has campaigned or led in any term of the trace.
	ran bool

	boot uint32
	// clock is the node's own time, and contact its time at its boot or its latest message from or as a leader.
	// timedOut is set if it has campaigned since.
	clock, contact time.Duration
	timedOut       bool
	// contacted is set once a leader's message has reached it in this boot.
	contacted bool
}

// end returns the end of the node's log, unless it has entries that no message shows.
func (n tracedNode) end() position { return later(n.acked, n.led) }

// leading reports whether the node has not shown that its leadership has ended.
func (n tracedNode) leading() bool { return n.won && !n.restarted && !n.timedOut }

// refresh brings a node's clock and boot up to date.
func (t *trace) refresh(id raft.NodeID) *tracedNode {
	n := &t.nodes[id]
	n.clock = t.clocks[id].read(t.world.Now())
	if boot := t.world.Boots(id); boot != n.boot {
		n.restarted, n.boot = n.boot != 0, boot
		n.contact, n.timedOut, n.contacted = n.clock, false, false
	}
	return n
}

func (n *tracedNode) receive(m *wire.Message) {
	if m.Kind.FromLeader() && m.Term >= n.term {
		n.contact, n.timedOut, n.contacted, n.told = n.clock, false, true, max(n.told, m.Commit)
	}
}

func (n *tracedNode) send(m *wire.Message) {
	if term, ok := check.SenderTerm(m); ok && term > n.term {
		n.term, n.vote, n.won, n.heard, n.restarted = term, raft.None, false, false, false
	}
	if index := check.Acknowledged(m); index > 0 {
		n.acked = later(n.acked, position{requestTerm(m), index})
	}
	if m.Kind == wire.Append && m.Has.All(wire.HasIndex) {
		n.led = later(n.led, position{m.Term, m.End()})
	}
	switch {
	case m.Kind == wire.PreVote:
		n.timedOut, n.ran = true, true
	case requestTerm(m) != n.term:
	case m.Kind == wire.Vote && !n.won && !n.heard:
		n.vote, n.timedOut, n.ran = m.From, true, true
	case m.Kind == wire.VoteReply && m.OK:
		n.vote = m.To
	case m.Kind.FromLeader():
		n.vote, n.won, n.ran, n.contact, n.timedOut = m.From, true, true, n.clock, false
	case m.Request != nil && m.Request.Kind.FromLeader(),
		m.Request == nil && (m.Kind == wire.AppendReply || m.Kind == wire.HeartbeatReply) && n.contacted && !n.timedOut:
		n.heard = true
	}
}

// lapsed reports whether the receiver has been without a leader for so long that it must consider a candidate. The
// shortest timeout may be an underestimate, so it suffices only without PreVote, where a longer wait ends the term.
func (t *trace) lapsed(request *event) bool {
	limit := t.habits.timeout.Min
	if t.habits.preVotes {
		limit = t.habits.timeout.Max
	}
	if t.habits.preVotes && !t.paired && t.reply(request) != nil { // on a shared connection, it would win before that
		limit = (t.habits.timeout.Min + limit) / 2
	}
	return request.node.timedOut || request.node.clock-request.node.contact >= limit
}

// logShown returns a node's first request since a mark that shows the present end of its log, or nil. A pre-vote must
// follow a silence, because it may have been built before the node's latest acknowledgement.
func (t *trace) logShown(from mark, id raft.NodeID) *event {
	return t.first(from, func(e *event) bool {
		quiet := !e.node.contacted || e.node.clock-e.node.contact >= t.habits.timeout.Min/2
		return e.sentBy(id, wire.Vote) || e.sentBy(id, wire.PreVote) && quiet
	})
}

// settlesLog selects the events that end the doubt about a pre-vote: one of the same node that fits its log, and an
// append that may change that log.
func settlesLog(request *event, fits func(*wire.Message) bool) func(*event) bool {
	return func(e *event) bool {
		return e.sentBy(request.From, wire.PreVote) && fits(e.Message) ||
			e.deliveredTo(request.From, wire.Append) || e.deliveredTo(request.From, wire.Snapshot)
	}
}

// completesMajority reports whether a delivered reply is the one with which matching replies from distinct nodes, and
// the receiver itself, first make a majority in the receiver's term.
func (t *trace) completesMajority(reply *event, match func(*event) bool) bool {
	if !reply.delivered || !match(reply) {
		return false
	}
	senders := map[raft.NodeID]bool{}
	for _, e := range t.events[:reply.place] {
		if e.delivered && e.To == reply.To && e.node.term == reply.node.term && match(e) {
			senders[e.From] = true
		}
	}
	return !senders[reply.From] && len(senders)+2 == t.habits.majority()
}

// localClock follows a node's clock, which read base at the virtual time since.
type localClock struct {
	base, since time.Duration
	drift       int64
}

func (c localClock) read(now time.Duration) time.Duration {
	return c.base + (now-c.since)/1000*time.Duration(1_000_000+c.drift)/1000
}

// ignoredCandidate reports whether a node has gone on leading for longer than grace after it had handled a vote request
// of a later term.
func (t *trace) ignoredCandidate(grace time.Duration) bool {
	var asked [sim.MaxNodes + 1]*event
	for _, e := range t.events {
		request := asked[e.actor()]
		open := request != nil && request.node.term == e.node.term
		switch {
		case !open && e.Kind == wire.Vote && e.Term > e.node.term && e.node.leading() && t.handled(e):
			asked[e.To] = e
		case open && e.leads(e.From) && e.Term == e.node.term && e.at-request.at > grace:
			return true
		}
	}
	return false
}

// showsCommit reports whether a wrong commit at a leader would have shown since an event: in its state, or in a later
// message with a commit index.
func (t *trace) showsCommit(leader raft.NodeID, after *event) bool {
	return t.habits.reportsCommit || t.first(after.place+1, func(e *event) bool {
		return e.leads(leader) && e.Term == after.node.term && e.Has.All(wire.HasCommit)
	}) != nil
}

// Node returns a node's history as of its latest message or [trace.refresh].
func (t *trace) Node(id raft.NodeID) tracedNode { return t.nodes[id] }

// Forget erases the history of a node whose disk has been wiped.
func (t *trace) Forget(id raft.NodeID) { t.nodes[id] = tracedNode{} }

// SetClock records a change of a node's clock.
func (t *trace) SetClock(id raft.NodeID, to sim.Clock) {
	c, now := &t.clocks[id], t.world.Now()
	*c = localClock{c.read(now) + to.Jump, now, to.Drift}
}

// Drift returns the drift of a node's clock, in parts per million.
func (t *trace) Drift(id raft.NodeID) int64 { return t.clocks[id].drift }

// Acknowledged reports whether a node has acknowledged a leader's log up to a position.
func (t *trace) Acknowledged(id raft.NodeID, end position) bool {
	return later(t.nodes[id].acked, end) == t.nodes[id].acked
}
