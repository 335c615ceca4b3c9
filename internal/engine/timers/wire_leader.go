package timers

import (
	"time"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file checks a leader's heartbeats from messages alone. A leader may step down without a message, so its silence
// counts only if it sends again in the same term, or if it had no reason to step down.

// showsLeadership is called before a leader's message to a peer is recorded.
func (n *Node) showsLeadership(to raftdef.NodeID) {
	now := n.m.world.Now()
	if n.ledIn != n.term { // not by n.elected: a delayed pre-vote makes the same leadership appear to begin again
		n.ledIn = n.term
		n.checkFirstHeartbeat()
	}
	for id := range n.peers {
		n.checkWireSilence(raftdef.NodeID(id), to)
	}
	if now-n.ledAt > n.limits.silence {
		n.steadySince = now
	}
	n.ledAt = now
	n.checkQuorum()
}

// meetsLaterTerm handles the message that may end a leadership, which is often the result of the leader's silence.
func (n *Node) meetsLaterTerm(m *message) {
	n.checkAllSilences()
	n.deposed = true
	// Without a quorum, it may have stepped down at any time since its last message.
	if m.kind != wire.Vote && m.kind != wire.PreVoteReply && n.ran(n.steadySince) > n.limits.silence {
		n.shouldRestart(Stamp{At: n.ledAt, Cause: LastLed})
	}
}

// checkFirstHeartbeat measures from the last vote that the leader has read, by which it must have won.
func (n *Node) checkFirstHeartbeat() {
	won := n.granted
	if won.Cause != 0 && won.term == n.term && n.owesHeartbeats(won.Peer) && n.clearSince(won.Peer) < won.At {
		limit := n.settings.Heartbeat/2 + n.limits.lag + n.dialTime(won.Peer, won.At)
		n.reportSilence(FirstHeartbeatLate, won.Peer, won.Stamp, limit, "")
	}
}

// checkWireSilence checks the silence toward a peer. witness is the receiver of the leader's current message, or None.
func (n *Node) checkWireSilence(to, witness raftdef.NodeID) {
	p, path := &n.peers[to], &n.paths[to]
	if n.m.world.Now()-p.sent <= n.promptBeat || p.sent < n.elected.At || n.deposed || !n.owesHeartbeats(to) {
		return
	}
	free := max(p.sent, p.heard, path.failed, n.openSince(&path.socket), n.openSince(&path.call))
	since, kind, limit := Stamp{At: p.sent, Cause: SentAppend, Peer: to}, HeartbeatLate, n.limits.silence
	if n.clearSince(to) > p.sent { // its last call may have failed, and a short backoff does no harm
		since.At, kind, limit = free, ReconnectLate, max(limit, n.settings.ElectionMax+n.limits.lag)
	}
	limit += n.dialTime(to, free)
	switch {
	case n.ran(free) <= limit, kind == ReconnectLate && n.reachableSince(to) >= n.m.world.Now():
	case witness != raftdef.None && n.clearSince(witness) <= free: // a message that has waited may be an old one
		n.reportSilence(kind, to, since, limit, "")
	case n.secure(n.ledAt):
		n.reportSilence(kind, to, since, limit, "; a majority was answering, so it had no reason to step down")
	}
}

// secure reports whether a leader had no reason to step down at a time: it was running freely, and a quorum was
// answering promptly, both before and since.
func (n *Node) secure(at time.Duration) bool {
	before := max(at-n.settings.ElectionMin, n.elected.At)
	elapsed, certain := n.Elapsed(before)
	if n.deposed || !certain || elapsed-n.ran(before) > n.settings.ElectionMin/4 || n.calmSince(true) > before {
		return false
	}
	return n.m.cluster.Quorum(n.id, func(id raftdef.NodeID) bool {
		p := &n.peers[id]
		return id == n.id || p.sent >= n.elected.At && p.heard >= p.sent && n.clearSince(id) <= before
	})
}

// mayBackOff reports whether a program's last entries for a peer may have failed, or may still be in flight. It then
// retries in its own time, while separate heartbeats keep the peer from campaigning.
func (n *Node) mayBackOff(to raftdef.NodeID) bool {
	return n.m.evidence == Wire && n.clearSince(to) > n.paths[to].fed
}
