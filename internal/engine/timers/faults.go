package timers

import (
	"slices"
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// This file consults the record of faults, which is too slow for every event, once a timer appears to be wrong.

// reconnectTime is added to twice the length of an outage, to cover the backoff of TCP and of RPC libraries.
const reconnectTime = 2 * time.Second

// calmSince returns the time since which no fault has slowed the node's disk, threads or state machine, which another
// Raft's timers may wait for. The time may be in the future. With stops, another node's shutdown counts too.
func (n *Node) calmSince(stops bool) (since time.Duration) {
	if n.exact() {
		return 0
	}
	if end := n.clock.slowSync; end > 0 {
		since = n.clock.awake(end) + n.limits.lag
	}
	for _, f := range n.m.world.Faults().All() {
		disturbs := slices.Contains(f.Nodes, n.id)
		switch fault.PropertiesOf(f.Kind).Timers {
		case fault.DelaysTimers:
		case fault.KeepsTimers:
			disturbs = false
		case fault.ForcesTimer:
			disturbs = disturbs && n.m.evidence == Wire
		case fault.ShutsDown:
			disturbs = (disturbs || stops) && n.m.evidence == Wire
		case fault.MayCauseElection:
			disturbs = n.m.evidence == Wire
		}
		if disturbs && f.Open() {
			return n.m.world.Now() + 1
		} else if disturbs {
			since = max(since, f.End.At+n.limits.longest)
		}
	}
	return since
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

// obstructed reports whether messages between the node and a peer may have been lost or delayed in a period.
func (n *Node) obstructed(peer raftdef.NodeID, from, to time.Duration) bool {
	return n.faultBetween(peer, from, to, true)
}

// faultBetween is [Node.obstructed], which allows for the recovery from an earlier fault only if asked to.
func (n *Node) faultBetween(peer raftdef.NodeID, from, to time.Duration, recovery bool) bool {
	w := n.m.world
	for _, l := range [...]fault.Link{{From: n.id, To: peer}, {From: peer, To: n.id}} {
		link := w.Link(l.From, l.To)
		if link.Loss > 0 || link.Bandwidth > 0 || link.Tail.Chance > 0 || link.Some.Loss > 0 ||
			4*link.Latency.Max > n.settings.ElectionMin {
			return true
		}
	}
	isEnd := func(id raftdef.NodeID) bool { return id == n.id || id == peer }
	return slices.ContainsFunc(w.Faults().All(), func(f *fault.Fault) bool {
		end := f.End.At
		if recovery {
			end += n.settings.ElectionMax
		}
		if recovery && n.m.evidence == Wire {
			end += 2*(f.End.At-f.Start.At) + reconnectTime
		}
		switch {
		case f.Start.At > to, !f.Open() && end < from, f.Kind == fault.Activity:
			return false
		case len(f.Links) > 0:
			return slices.ContainsFunc(f.Links, func(l fault.Link) bool { return isEnd(l.From) && isEnd(l.To) })
		}
		return len(f.Nodes) == 0 || slices.ContainsFunc(f.Nodes, isEnd)
	})
}
