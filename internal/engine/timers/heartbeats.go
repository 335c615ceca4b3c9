package timers

import (
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// leadership is the state of a leader's timers.
type leadership struct {
	// promptBeat is the time within which the next append to a peer needs no check.
	promptBeat time.Duration
	// busy is set if the leader has had a reason other than its timer to send appends in the current window.
	busy bool
	// deposed is set once a message of a later term has reached it on the wire, or it has sent TimeoutNow.
	deposed bool
	// elected is the start of the leadership, and tenure the latest event after which all peers get a full timeout.
	elected, tenure Stamp
	configured      raftdef.Index
	// window is the start of the period over which appends are counted, and log the leader's state then.
	window Stamp
	log    raftdef.Status
	// steps counts the steps forward of its clock in that period.
	steps int
	// ledAt is its latest message on the wire, and steadySince the first after which they have had no long gap.
	ledAt, steadySince time.Duration
	// ledIn is the term of that message.
	ledIn raftdef.Term
	// challenge is the latest request of a candidate that it had to refuse if it heard from a quorum.
	challenge Stamp
}

// peer records a node's exchanges with another node.
type peer struct {
	// sent is the node's last message as a leader, and heard the peer's last reply. contact is its last message of
	// another kind that may count for a quorum check.
	sent, heard, contact time.Duration
	// appends and entries count what was sent in the window. A snapshot counts as an entry.
	appends, entries int
	// neglected is the start of the windows in which the peer's log has ended at last, and it was sent no entry.
	neglected Stamp
	last      raftdef.Index
	// append and vote are the peer's requests that await their replies.
	append, vote request
	// votedIn is the last term in which a program has read the peer's vote.
	votedIn raftdef.Term
	// preVoted is the time of the last request for the peer's pre-vote.
	preVoted time.Duration
}

func (n *Node) lead() {
	n.leads, n.must, n.streak = n.term, Stamp{}, streak{}
	n.elected = n.stamp(Elected, raftdef.None)
	n.beginTenure(n.elected)
	n.window, n.busy, n.deposed = n.elected, true, false
	for id := range n.peers {
		p := &n.peers[id]
		p.neglected = Stamp{}
		if p.sent < n.elected.At {
			p.sent = -raftdef.Never / 2
		}
	}
}

func (n *Node) leaderReceived(from raftdef.NodeID, m *message) {
	p, reply := &n.peers[from], answersLeader(m.kind) && m.term == n.term
	if reply {
		p.heard = n.m.world.Now()
	} else if m.kind == 0 || !n.exact() {
		p.contact, n.m.unexplained = n.m.world.Now(), n.m.unexplained || m.kind == 0
	}
	if n.mustRefuse(m) {
		n.challenge = n.stamp(OtherMessage, from)
	}
	n.busy = n.busy || !reply || !m.ok || m.kind == wire.SnapshotReply
}

func (n *Node) leaderSent(to raftdef.NodeID, m *message) {
	p := &n.peers[to]
	if m.kind != 0 && m.term < n.term {
		return
	}
	if n.role == raftdef.Leader {
		if n.m.evidence == Wire {
			n.showsLeadership(to)
		} else {
			n.checkSilence(to)
		}
		n.recordHeartbeat(to)
	}
	p.sent = n.m.world.Now()
	p.appends++
	if m.payload || m.kind == 0 {
		p.entries++
	}
}

// owesHeartbeats reports whether a leader must keep a peer from timing out.
func (n *Node) owesHeartbeats(to raftdef.NodeID) bool {
	return to != n.id && n.members != nil && (n.members.Voter(to) || n.m.evidence != Wire && n.members.Member(to))
}

// checkSilence checks that a leader contacts a peer at once, and then in every heartbeat interval (Figure 2).
func (n *Node) checkSilence(to raftdef.NodeID) {
	p := &n.peers[to]
	since, kind, limit := Stamp{At: p.sent, Cause: SentAppend, Peer: to}, HeartbeatLate, n.limits.silence
	if p.sent < n.tenure.At {
		since = n.tenure
	}
	ran := n.ran(since.At)
	if since.Cause == Elected && ran <= limit {
		kind, limit = FirstHeartbeatLate, n.settings.Heartbeat/2+n.limits.lag
	}
	if ran <= limit || !n.owesHeartbeats(to) {
		return
	}
	if kind == HeartbeatLate && !n.exact() && !n.members.Voter(to) {
		kind = LearnerHeartbeatLate
	}
	n.reportSilence(kind, to, since, limit, "")
}

func (n *Node) reportSilence(k *failure.Kind, to raftdef.NodeID, since Stamp, limit time.Duration, clause string) {
	f := n.facts(since, n.ran(since.At), n.settings.Heartbeat)
	f.Peer, f.OtherText = to, clause
	n.breachLimit(k, f, limit)
}

// checkAllSilences checks a leader at a moment when it sends nothing.
func (n *Node) checkAllSilences() {
	for id := range n.peers {
		if n.m.evidence == Wire {
			n.checkWireSilence(raftdef.NodeID(id), raftdef.None)
		} else {
			n.checkSilence(raftdef.NodeID(id))
		}
	}
}

// sweepPeers checks what a leader has sent since the last sweep, and starts the next window.
func (n *Node) sweepPeers() {
	n.checkAllSilences()
	log := n.m.cluster.Status(n.id)
	// The wire does not show every client that makes a leader send.
	idle := n.m.evidence != Wire && !n.busy && log.LastIndex == n.log.LastIndex && n.log.Commit == log.LastIndex
	for id := range n.peers {
		to, p := raftdef.NodeID(id), &n.peers[id]
		if n.owesHeartbeats(to) {
			if idle && p.entries == 0 && p.last == log.LastIndex {
				n.checkRate(to)
			}
			n.checkRetry(to)
		}
		p.appends, p.entries = 0, 0
	}
	n.window, n.log, n.busy = Stamp{At: n.m.world.Now()}, log, false
	n.steps = 0
}

// checkRate checks that an idle leader waits for its heartbeat timer.
func (n *Node) checkRate(to raftdef.NodeID) {
	elapsed, certain := n.Elapsed(n.window.At)
	most := int(elapsed/max(n.limits.fastestBeat, 1)) + 3
	if c := &n.clock; n.exact() { // a step forward fires the timer once, however many intervals it skips
		certain = !c.jitter && c.read(n.window.At) > c.retimed
		most += n.steps
	} else { // a separate heartbeat may be followed by an empty append
		most *= 2
	}
	// A read that waits for a quorum may be retried, and replies that were held may each cause an append.
	reachable := func(id raftdef.NodeID) bool { return id == n.id || n.reachableSince(id) < n.window.At }
	sent := n.peers[to].appends
	if certain && sent > most && (n.exact() || reachable(to) && n.m.cluster.Quorum(n.id, reachable)) {
		f := n.facts(n.window, elapsed, n.limits.fastestBeat)
		f.Peer, f.Count = to, uint64(sent)
		n.breach(HeartbeatsTooFrequent, f)
	}
}

// retryTimeouts is the number of longest election timeouts within which a leader sends lost entries again.
const retryTimeouts = 3

// checkRetry checks that a leader sends entries to a peer that answers and lacks committed ones (Raft paper §5.5).
func (n *Node) checkRetry(to raftdef.NodeID) {
	p, last, now := &n.peers[to], n.m.cluster.Status(to).LastIndex, n.m.world.Now()
	stuck := p.entries == 0 && last == p.last && last < n.log.Commit && p.heard > n.window.At && n.window.Cause == 0 &&
		n.m.cluster.Intact(to) && n.reachableSince(to) < n.window.At && !n.mayBackOff(to) &&
		n.m.world.HeldUp([]raftdef.NodeID{n.id, to}) < now+n.settings.ElectionMin
	p.last = last
	switch {
	case !stuck:
		p.neglected = Stamp{}
	case p.neglected.At == 0:
		p.neglected = n.window
	case n.ran(p.neglected.At) > retryTimeouts*n.limits.longest && n.m.nodes[to].calmSince(true) <= p.neglected.At:
		f := n.facts(p.neglected, n.ran(p.neglected.At), retryTimeouts*n.settings.ElectionMax)
		f.Peer, f.Last, f.Commit = to, last, n.log.Commit
		n.breach(RetryLate, f)
	}
}
