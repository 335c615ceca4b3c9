package timers

import (
	"time"

	"raftsim/raft/raftdef"
)

// This file checks the restarts of the election timer that Figure 2 of the Raft paper only implies: at a boot, a
// snapshot, the end of a leadership, and each round of an election with pre-votes. The built-in Raft guarantees them,
// and any other gets a warning.

// advised holds those restarts.
type advised struct {
	// should is the latest one, or zero.
	should Stamp
	// polled is the first request of the latest round of pre-votes, and pollAnswered is set once its peer has replied.
	polled       Stamp
	pollAnswered bool
}

func (n *Node) shouldRestart(s Stamp) {
	if n.exact() {
		n.require(s)
	} else {
		n.should = s
	}
}

// checkAdvised is called when the timer fires.
func (n *Node) checkAdvised() {
	s, shortest := n.should, n.limits.shortest
	if s.Cause == 0 || s.At <= n.must.At {
		return
	}
	if s.Cause == Booted && n.m.evidence == Wire { // a server may shorten this timeout on purpose, as etcd does
		shortest = n.settings.ElectionMin / 3
	}
	switch leader := n.rightfulLeader(); {
	case s.Cause == Snapshot && n.ran(s.At) <= n.limits.queueing: // the timer may have fired first
	case s.Cause == Snapshot || s.Cause == Campaigned:
		n.checkHaste(s, shortest, "")
	case leader != raftdef.None: // without a leader to depose, an early campaign does no harm
		n.checkHaste(s, shortest, ", while "+leader.String()+" leads")
	}
}

// rightfulLeader returns another node that leads the node's term or a later one, or None.
func (n *Node) rightfulLeader() raftdef.NodeID {
	for i := range n.m.nodes {
		other := &n.m.nodes[i]
		active := n.m.evidence != Wire || !other.deposed && n.m.world.Now()-other.ledAt < other.limits.silence
		if other != n && other.leads != noTerm && other.leads >= n.term && active {
			return other.id
		}
	}
	return raftdef.None
}

// checkPoll handles a request for a pre-vote. It is a new round, and no retry, if its peer has answered the last one.
func (n *Node) checkPoll(to raftdef.NodeID) {
	if n.polled.Cause != 0 && n.polled.Peer != to {
		return
	}
	if n.pollAnswered {
		n.checkHaste(n.polled, n.limits.shortest, "")
	}
	n.polled, n.pollAnswered = n.stamp(AskedPreVote, to), false
}

func (n *Node) checkHaste(since Stamp, shortest time.Duration, clause string) {
	elapsed, certain := n.Elapsed(since.At)
	if certain && elapsed < shortest && !n.mayHaveFired(since) {
		f := n.facts(since, elapsed, n.settings.ElectionMin)
		f.OtherText = clause
		n.breach(NotRestarted, f)
	}
}

// mayHaveFired reports whether a forced timeout or a message since about a restart can explain a campaign.
func (n *Node) mayHaveFired(since Stamp) bool {
	return n.ripe > 0 && (n.ripe >= since.At || n.ran(n.ripe)-n.ran(since.At) <= n.limits.queueing) ||
		n.m.cluster.Quorum(n.id, func(id raftdef.NodeID) bool { return id == n.id })
}
