package timers

import (
	"slices"
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file consults the record of faults, which is too slow for every event, once a timer appears to be wrong.

// calmSince returns the time since which no fault has slowed the node's disk, threads or state machine, which another
// Raft's timers may wait for. The time may be in the future. With stops, another node's shutdown counts too.
func (n *Node) calmSince(stops bool) time.Duration {
	if n.exact() { // it never waits for them
		return 0
	}
	end := n.clock.stalledUntil
	for _, f := range n.m.world.Faults().All() {
		switch disturbs, lasting := n.disturbedBy(f, stops); {
		case disturbs && f.Open():
			return n.m.world.Now() + 1
		case disturbs:
			end = max(end, f.End.At+lasting)
		}
	}
	if end == 0 {
		return 0
	}
	return n.clock.awake(end) + n.limits.lag
}

// disturbedBy reports whether a fault affects the node's timers beyond its [fault.Pace]. An operator's request may also
// start a transfer, which lasts for up to one timeout (dissertation §3.10).
func (n *Node) disturbedBy(f *fault.Fault, stops bool) (disturbs bool, lasting time.Duration) {
	targeted := slices.Contains(f.Nodes, n.id)
	switch script.PropertiesOf(f.Kind).Timers {
	case fault.DelaysTimers:
		return targeted && (f.Kind != fault.Disk || n.m.world.DiskFaults(n.id) > 0), 0
	case fault.ShutsDown:
		return (targeted || stops) && n.m.evidence == Wire, n.limits.longest
	case fault.MayCauseElection:
		return n.m.evidence == Wire, n.limits.longest
	default:
		return false, 0
	}
}

// Exceeds reports whether the node has run undisturbed for longer than a limit since a virtual time.
func (n *Node) Exceeds(since, limit time.Duration) bool {
	if n.ran(since) <= limit {
		return false
	}
	exceeds := n.ran(max(since, n.calmSince(false))) > limit
	n.m.suspended = n.m.suspended || !exceeds
	return exceeds
}

// reachableSince returns the time since which no message between the node and a peer can have been lost or delayed.
func (n *Node) reachableSince(peer raftdef.NodeID) (since time.Duration) {
	w := n.m.world
	for _, l := range [...]fault.Link{{From: n.id, To: peer}, {From: peer, To: n.id}} {
		link := w.Link(l.From, l.To)
		if link.Loss > 0 || link.Bandwidth > 0 || link.Tail.Chance > 0 || link.Some.Loss > 0 ||
			4*link.Latency.Max > n.settings.ElectionMin {
			return w.Now()
		}
	}
	for _, f := range w.Faults().All() {
		switch {
		case !comesBetween(f, n.id, peer):
		case f.Open():
			return w.Now()
		default:
			since = max(since, f.End.At)
		}
	}
	return since
}

func comesBetween(f *fault.Fault, a, b raftdef.NodeID) bool {
	isEnd := func(id raftdef.NodeID) bool { return id == a || id == b }
	switch kind := script.PropertiesOf(f.Kind); {
	case kind.Passive, f.Kind == fault.Timeouts && f.Start.At == 0: // a node's first timeouts are its configuration
		return false
	case len(f.Links) > 0 || kind.Obstruction == fault.ObstructsLinks:
		return fault.Separates(f, a, b) ||
			slices.ContainsFunc(f.Links, func(l fault.Link) bool { return isEnd(l.From) && isEnd(l.To) })
	}
	return len(f.Nodes) == 0 || slices.ContainsFunc(f.Nodes, isEnd)
}
