package timeline

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/sim"
)

// The timeline changes links, clocks, timers, timeouts and disks. How each is at a moment follows from the scenario's cluster and all changes in
// force, in the order in which they began.

// Timeouts returns a node's current timeouts, including timeline overrides.
func (p *Play) Timeouts(id raft.NodeID) replica.Timeouts {
	c := &p.Scenario.Cluster
	now := replica.Timeouts{
		ElectionMin: c.ElectionTimeout.Min, ElectionMax: c.ElectionTimeout.Max, Heartbeat: c.Heartbeat,
	}
	for _, i := range p.timeline.changes {
		a, ok := p.timeline.entries[i].Action.(script.SetTimeouts)
		if !ok || p.timeline.healed[id] || !slices.Contains(p.timeline.entries[i].nodes, id) {
			continue
		}
		if a.Election != nil {
			now.ElectionMin, now.ElectionMax = a.Election.Min, a.Election.Max
		}
		if a.Heartbeat != 0 {
			now.Heartbeat = a.Heartbeat
		}
	}
	return now
}

// Timers returns a node's current timer jitter.
func (p *Play) Timers(id raft.NodeID) sim.Timers {
	var now sim.Timers
	for _, i := range p.timeline.changes {
		a, ok := p.timeline.entries[i].Action.(script.SetTimers)
		if !ok || p.timeline.healed[id] || !slices.Contains(p.timeline.entries[i].nodes, id) {
			continue
		}
		if a.Late != nil {
			now.Late = sim.Range{Min: a.Late.Min, Max: a.Late.Max}
		}
		if a.Early != nil {
			now.Early = sim.Range{Min: a.Early.Min, Max: a.Early.Max}
		}
	}
	return now
}

// Drift returns a node's current clock drift in parts per million.
func (p *Play) Drift(id raft.NodeID) int64 {
	drift := int64(0)
	for _, i := range p.timeline.changes {
		if a, ok := p.timeline.entries[i].Action.(script.SetClock); ok && a.Drift != nil && !p.timeline.healed[id] && slices.Contains(p.timeline.entries[i].nodes, id) {
			drift = *a.Drift
		}
	}
	return drift
}

// offset is how far ahead of true time a node's clock is to be set now: by the last change in force.
func (p *Play) offset(id raft.NodeID) time.Duration {
	offset := time.Duration(0)
	for _, i := range p.timeline.changes {
		if a, ok := p.timeline.entries[i].Action.(script.SetClock); ok && a.Offset != nil && slices.Contains(p.timeline.entries[i].nodes, id) {
			offset = *a.Offset
		}
	}
	return offset
}

// Disk returns a node's current disk settings, including timeline overrides.
func (p *Play) Disk(id raft.NodeID) sim.Disk {
	now := BaseDisk()
	for _, i := range p.timeline.changes {
		a, ok := p.timeline.entries[i].Action.(script.SetDisk)
		if !ok || p.timeline.healed[id] || !slices.Contains(p.timeline.entries[i].nodes, id) {
			continue
		}
		if a.Sync != nil {
			now.SyncLatency = sim.Range{Min: a.Sync.Min, Max: a.Sync.Max}
		}
		now.Full = now.Full || a.Full
		now.Lies = now.Lies || a.Lies
		now.AnyOrder = now.AnyOrder || a.AnyOrder
		now.FailSyncs = now.FailSyncs || a.FailSyncs
		now.Errors |= a.Errors
		now.Crashes = max(now.Crashes, a.Crashes)
		now.Copied = now.Copied || a.Copied
		if a.Unsynced != script.FateDrawn {
			now.Unsynced = fates[a.Unsynced]
		}
	}
	return now
}

// Healed cancels all current and future overrides of a node's Timeouts, Timers, Drift and Disk. The caller applies the
// result to the simulation.
func (p *Play) Healed(id raft.NodeID) { p.timeline.healed[id] = true }

// someOf are the messages that a change is for. What it does not say of them is as on the rest of the link.
func someOf(c *script.NetworkChange, l sim.Link) sim.Some {
	of := func(change *script.PPM, now uint32) uint32 {
		if change != nil {
			return uint32(*change)
		}
		return now
	}
	return some(c.Some, of(c.Loss, l.Loss), of(c.Duplicate, l.Duplicate), of(c.Reorder, l.Reorder))
}
