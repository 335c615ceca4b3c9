package activity

import (
	"slices"
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// calm describes the latest obstruction among some nodes. Both times may be in the future.
type calm struct {
	// since is its end, and retried the time by which the nodes have tried again.
	since, retried time.Duration
}

// backoffTime is added to the length of an outage, to cover the backoff of TCP, RPCs and disk writes.
const backoffTime = 2 * time.Second

// maxDrift is the drift of a healthy clock, in parts per million.
const maxDrift = 50_000

// clock describes the faults of a node's clock.
type clock struct {
	drifts bool
	// disturbed is the end of its latest step or excessive drift. A step back delays timers by its length.
	disturbed time.Duration
}

// ClockSet is called when a clock is stepped, or gets another drift.
func (m *Monitor) ClockSet(id raftdef.NodeID, step time.Duration, drift int64) {
	c := &m.clocks[id]
	if step != 0 || c.drifts {
		c.disturbed = max(c.disturbed, m.world.Now()) + max(-step, 0)
	}
	c.drifts = max(drift, -drift) > maxDrift
}

// calmAmong considers the nodes themselves and the links between them. Faults elsewhere obstruct nothing.
func (m *Monitor) calmAmong(nodes []raftdef.NodeID) calm { return m.calmApartFrom(nodes, nil) }

// calmApartFrom leaves out the harmless faults, unless that function is nil.
func (m *Monitor) calmApartFrom(nodes []raftdef.NodeID, harmless func(*fault.Fault) bool) (c calm) {
	now := m.world.Now()
	if !m.healthy(nodes) {
		return calm{since: now}
	}
	if until := m.world.HeldUp(nodes); until > now+m.timing.ElectionMin/4 {
		return calm{since: until}
	}
	for _, id := range nodes {
		c.since = max(c.since, m.cluster.BootedAt(id)+m.timing.Startup, m.clocks[id].disturbed)
	}
	for _, f := range m.world.Faults().All() {
		backsOff := m.timing.Connects || script.PropertiesOf(f.Kind).BacksOff
		switch {
		case !f.Open() && f.End.At <= c.since && !backsOff, !obstructs(f, nodes), harmless != nil && harmless(f):
			continue
		case f.Open():
			return calm{since: now}
		case backsOff && f.Lasts():
			c.retried = max(c.retried, f.End.At+(f.End.At-f.Start.At)+backoffTime)
		}
		c.since = max(c.since, f.End.At)
	}
	return c
}

// healthy covers the state that the record of faults lacks, such as the scenario's own network.
func (m *Monitor) healthy(nodes []raftdef.NodeID) bool {
	w := m.world
	for _, from := range nodes {
		if !w.Up(from) || w.Paused(from) || w.Damaged(from) || !m.cluster.Intact(from) || m.clocks[from].drifts {
			return false
		}
		for _, to := range nodes {
			if from != to && (w.Impeded(from, to) || !m.reliable(from, to)) {
				return false
			}
		}
	}
	return true
}

// reliable reports whether a link delivers every message well within an election timeout, even if both ends sync.
func (m *Monitor) reliable(from, to raftdef.NodeID) bool {
	l := m.world.Link(from, to)
	return max(l.Loss, l.Some.Loss, l.Tail.Chance) == 0 && l.Bandwidth == 0 &&
		8*(l.Latency.Max+2*m.timing.SlowDisks) <= m.timing.ElectionMin
}

func obstructs(f *fault.Fault, nodes []raftdef.NodeID) bool {
	if slices.ContainsFunc(nodes, func(id raftdef.NodeID) bool { return fault.Separates(f, nodes[0], id) }) {
		return true
	}
	scope := script.PropertiesOf(f.Kind).Obstruction
	if scope == fault.ObstructsNothing || scope == fault.ObstructsLinks && len(f.Links) == 0 {
		return false
	}
	among := func(id raftdef.NodeID) bool { return slices.Contains(nodes, id) }
	if len(f.Links) > 0 {
		return slices.ContainsFunc(f.Links, func(l fault.Link) bool { return among(l.From) && among(l.To) })
	}
	return len(f.Nodes) == 0 || slices.ContainsFunc(f.Nodes, among)
}
