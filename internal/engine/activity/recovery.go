package activity

import (
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// Recovered reports whether some nodes can elect a leader, and whether their timers and connections have had the time
// to recover from every fault. Timeouts that they have had from the start are no fault.
func (m *Monitor) Recovered(nodes []raftdef.NodeID, timeouts raftdef.Timeouts) bool {
	c := m.calmApartFrom(nodes, func(f *fault.Fault) bool { return f.Open() && InitialTimeouts(f) })
	if m.timing.Connects { // a peer that has started later was unreachable too
		c.retried = max(c.retried, c.since+backoffTime)
	}
	// A leader checks its quorum up to two timeouts after the replies were missing.
	recovered := max(c.since+2*timeouts.ElectionMax, c.retried+timeouts.ElectionMax)
	return recovered <= m.world.Now() && m.cluster.Electable(nodes)
}

// InitialTimeouts reports whether a fault gives nodes their own timeouts for the whole run.
func InitialTimeouts(f *fault.Fault) bool {
	return f.Kind == fault.Timeouts && f.Start.At == 0 && !f.Bounded
}

// HandedOverSince reports whether a leader has sent TimeoutNow since an event.
func (m *Monitor) HandedOverSince(event uint64) bool { return m.transfers.invitedIn >= event }
