package observe

import (
	"cmp"
	"slices"

	"raftsim/internal/engine/activity"
	"raftsim/internal/engine/outage"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file provides the facts that predict an election.

// Activities returns the monitor of a run's activities.
func Activities(w *Watch) *activity.Monitor { return w.activities }

// PredictsElections reports whether outages may be compared with the timeouts. Those of a program whose messages are
// not decoded may be mere assumptions.
func PredictsElections(w *Watch) bool {
	caps := w.Subject.Capabilities()
	waived := caps.Waives(script.Progress) || caps.Waives(capability.PromiseTimers)
	return !waived && !w.assumesTimeouts() && !w.Hidden() && (w.wireShows() || w.hidden.shown == subject.ShowsAll)
}

// ElectionTiming returns the timing of some running nodes. Its delay leaves out the sync.
func ElectionTiming(w *Watch, nodes []raftdef.NodeID) outage.Timing {
	t := outage.Timing{Program: w.Subject.Capabilities().HasAny(capability.Sandboxed | capability.Native)}
	for i, id := range nodes {
		s := w.timerSettings(&w.nodes[id])
		spread := min(s.ElectionMax-s.ElectionMin, s.ElectionMin) // the subject may take only the lower end
		if i == 0 {
			t.Timeouts, t.Spread = s.Timeouts, spread
		}
		t.Uneven = t.Uneven || s.Timeouts != t.Timeouts
		t.ElectionMin, t.ElectionMax = min(t.ElectionMin, s.ElectionMin), max(t.ElectionMax, s.ElectionMax)
		t.Heartbeat, t.Spread = max(t.Heartbeat, s.Heartbeat), min(t.Spread, spread)
		t.Tick, t.Lease = max(t.Tick, s.Tick), max(t.Lease, s.Lease)
		for _, peer := range nodes[:i] {
			t.Delay = max(t.Delay, w.world.Link(id, peer).Latency.Max, w.world.Link(peer, id).Latency.Max)
		}
	}
	// A range that was measured may be the bug. 150..200 ms is the narrowest that works well in the paper's Figure 16.
	if w.Subject != nil && w.Subject.Timing.Fixed() {
		t.Spread = max(t.Spread, t.ElectionMin/3)
	}
	return t
}

// Behind returns those of the nodes whose logs are known to be less up to date than another's.
func Behind(w *Watch, nodes []raftdef.NodeID) []raftdef.NodeID {
	return slices.DeleteFunc(slices.Clone(nodes), func(id raftdef.NodeID) bool {
		own := w.Status(&w.nodes[id])
		return !slices.ContainsFunc(nodes, func(peer raftdef.NodeID) bool {
			other := w.Status(&w.nodes[peer])
			if own.LastTerm == 0 || other.LastTerm == 0 { // the wire does not always show the term
				return own.LastIndex < other.LastIndex
			}
			return cmp.Or(cmp.Compare(own.LastTerm, other.LastTerm), cmp.Compare(own.LastIndex, other.LastIndex)) < 0
		})
	})
}

// HostDraws reports whether a running node has taken its election timeout from raftsim, instead of drawing it.
func HostDraws(w *Watch) bool {
	return slices.ContainsFunc(w.all, func(n *Node) bool {
		host, ok := w.world.Process(n.ID).(interface{ DrawsForCore() bool })
		return ok && host.DrawsForCore()
	})
}
