package timers

import (
	"time"

	"raftsim/internal/wire/transport"
	"raftsim/raft/raftdef"
)

// This file decides when a program's silence is its own. A request to a peer may wait for a connection to that peer, or
// for that peer's reply to an earlier one. Waiting for one peer explains no silence toward the others.

// path describes what a node's requests to a peer may wait for. Only a monitor of the [Wire] has paths.
type path struct {
	socket, call gate
	// disconnected is set while the program has yet to replace a connection, and failed is the time of the last failure.
	disconnected bool
	failed       time.Duration
	// fed is the time of the last entries or snapshot for the peer.
	fed time.Duration
}

// gate records the waits of one kind. A brief one, such as a round trip, only delays a request, which then appears. A
// request that has to wait longer may be dropped unseen.
type gate struct {
	closed bool
	// closedAt and openedAt delimit the latest wait, and longUntil is the end of the latest long one.
	closedAt, openedAt, longUntil time.Duration
}

func (n *Node) setGate(g *gate, closed bool) {
	switch now := n.m.world.Now(); {
	case closed && !g.closed:
		g.closedAt = now
	case g.closed && !closed:
		g.openedAt, g.longUntil = now, n.openSince(g)
	}
	g.closed = closed
}

// openSince returns the time since which a gate has had only brief waits.
func (n *Node) openSince(g *gate) time.Duration {
	now := n.m.world.Now()
	if g.closed && max(now-g.closedAt, n.clock.read(now)-n.clock.read(g.closedAt)) > n.settings.ElectionMin/4 {
		return now
	}
	return g.longUntil
}

// PathChanged is called when the node's sockets to a peer change; see [transport.Observer].
func (n *Node) PathChanged(to raftdef.NodeID, s transport.State, failed bool) {
	p := &n.paths[to]
	if failed {
		n.setGate(&p.call, false)
	}
	if failed || p.disconnected {
		p.failed = n.m.world.Now()
	}
	p.disconnected = s == transport.Disconnected
	n.setGate(&p.socket, s == transport.Waiting)
}

// connectedSince returns the time since which no message to a peer can have waited long for a connection.
func (n *Node) connectedSince(to raftdef.NodeID) time.Duration {
	p := &n.paths[to]
	if p.disconnected {
		return n.m.world.Now()
	}
	return max(n.openSince(&p.socket), p.failed)
}

// clearSince returns the time since which every request to a peer would have appeared on the wire.
func (n *Node) clearSince(to raftdef.NodeID) time.Duration {
	return max(n.connectedSince(to), n.openSince(&n.paths[to].call))
}

// mayHoldPreVote reports whether a request of an earlier round of pre-votes may still be queued for a peer. After a
// failure, a program resumes sending in its own time, even if its RPC library has already reconnected.
func (n *Node) mayHoldPreVote(to raftdef.NodeID) bool {
	return n.peers[to].preVoted < min(n.paths[to].failed, n.ripe)
}

// dialTime bounds the brief waits of a request to a peer since a time: none, or those of a new connection.
func (n *Node) dialTime(to raftdef.NodeID, since time.Duration) time.Duration {
	g, now := &n.paths[to].socket, n.m.world.Now()
	switch {
	case g.closed:
		return max(now-g.closedAt, n.handshakeTime(to))
	case g.openedAt > since && now-g.openedAt < n.limits.lag:
		return max(g.openedAt-g.closedAt, n.handshakeTime(to))
	}
	return 0
}

func (n *Node) handshakeTime(to raftdef.NodeID) time.Duration {
	return handshakeTrips * (n.m.world.Link(n.id, to).Latency.Max + n.m.world.Link(to, n.id).Latency.Max)
}

// clearestPeer returns the running voter to which requests would have appeared for the longest, and since when.
func (n *Node) clearestPeer() (peer raftdef.NodeID, since time.Duration) {
	since = n.m.world.Now()
	for i := range n.paths {
		id := raftdef.NodeID(i)
		if id != n.id && n.members != nil && n.members.Voter(id) && n.m.nodes[id].up && n.clearSince(id) < since {
			peer, since = id, n.clearSince(id)
		}
	}
	return peer, since
}

// circumstances returns a clause with a fact that may help to explain a late timer, or "".
func (n *Node) circumstances(since time.Duration) string {
	if back, at := -n.clock.wallStep, n.clock.wallSetAt; back > 0 && at+back >= since {
		return "; its wall clock was set back by " + Rounded(back).String() + " at " + Rounded(at).String()
	}
	for id := range n.paths {
		for _, g := range []*gate{&n.paths[id].call, &n.paths[id].socket} {
			if g.closedAt+n.settings.Heartbeat >= since && n.m.world.Now()-n.openSince(g) < n.limits.silence/2 {
				return "; meanwhile, its request or connection to " + raftdef.NodeID(id).String() + " was pending"
			}
		}
	}
	return ""
}
