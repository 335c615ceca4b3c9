package timeline

import (
	"iter"
	"slices"
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// The settings of a node or a link follow from the scenario's own and from all open entries, in the order in which they
// started. An entry without an end is a new setting, and so is one that asks for nothing harsher than the scenario's
// own value. Otherwise the harsher value applies, so that one window does not weaken another. Timeouts, clock offsets
// and the fate of unsynced writes have no such order, and the latest entry decides them.
//
// A value from Go code is a setting without an end, except that it does not weaken a window that is already open.

// overlay returns a setting after an entry has asked for the value next, and reports whether that replaces the current
// value. base is the scenario's own.
func overlay[T comparable](e *entry, current, next, base T, harsher func(a, b T) T) (value T, replaces bool) {
	if !e.fault.Bounded || current == base || harsher(base, next) == base {
		return next, true
	}
	return harsher(current, next), false
}

func longer(a, b sim.Range) sim.Range {
	return sim.Range{Min: max(a.Min, b.Min), Max: max(a.Max, b.Max)}
}

// lowerLimit returns the lower of two limits, where 0 is unlimited.
func lowerLimit[T ~uint16 | ~uint32 | ~uint64 | ~int](a, b T) T {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// furtherOff returns the drift that is further from true time, or else the later one.
func furtherOff(a, b int64) int64 {
	if max(a, -a) > max(b, -b) {
		return a
	}
	return b
}

// layers yields the open faults that may change a setting, in the order in which they apply. The entry is nil unless
// the fault is the timeline's. The windows before a value from Go code come again after it.
func (t *timeline) layers(slot fault.Slot) iter.Seq2[*fault.Fault, *entry] {
	return func(yield func(*fault.Fault, *entry) bool) {
		open := t.faults.Settings()
		for i, f := range open {
			if f.Origin == fault.Timeline && !yield(f, &t.entries[f.Entry]) {
				return
			}
			if f.Origin == fault.Timeline || f.Slot != slot || f.Origin.Test() || f.Bounded {
				continue
			}
			if !yield(f, nil) {
				return
			}
			for _, window := range open[:i] {
				again := window.Origin == fault.Timeline && window.Bounded && slot.Kind != fault.Timeouts
				if again && !yield(window, &t.entries[window.Entry]) {
					return
				}
			}
		}
	}
}

func nodeSlot(kind string, id raftdef.NodeID) fault.Slot {
	return fault.Slot{Kind: kind, Link: fault.Link{To: id}}
}

// derive applies the open faults to a node's setting. add applies an entry with an action of type A.
func derive[A script.Action, T comparable](t *timeline, kind string, id raftdef.NodeID, now *T, add func(*entry, A)) {
	for f, e := range t.layers(nodeSlot(kind, id)) {
		if e == nil {
			*now = fault.Overlay(f, *now)
		} else if a, ok := e.Action.(A); ok && !t.healed[id] && slices.Contains(e.nodes, id) {
			add(e, a)
		}
	}
}

// entriesOf yields the open entries with an action of type A.
func entriesOf[A script.Action](t *timeline) iter.Seq2[*entry, A] {
	return func(yield func(*entry, A) bool) {
		for _, f := range t.faults.Settings() {
			if f.Origin != fault.Timeline {
				continue
			}
			e := &t.entries[f.Entry]
			if a, ok := e.Action.(A); ok && !yield(e, a) {
				return
			}
		}
	}
}

// settingsOf yields the open entries with an action of type A for a node.
func settingsOf[A script.Action](t *timeline, id raftdef.NodeID) iter.Seq2[*entry, A] {
	return func(yield func(*entry, A) bool) {
		for e, a := range entriesOf[A](t) {
			if slices.Contains(e.nodes, id) && !yield(e, a) {
				return
			}
		}
	}
}

// beginSetting opens an entry that changes how processes run. It has no effect while all of its nodes are down.
func (t *timeline) beginSetting(e *entry) {
	t.faults.AddSetting(&e.fault)
	if slices.ContainsFunc(e.nodes, t.p.World.Up) {
		e.fault.Effects++
		return
	}
	e.fault.Futile = "its nodes were down for as long as it lasted"
	t.faults.Await(&e.fault, fault.Boot)
}

// beginTimeouts opens a `timeouts` entry. A process that cannot change its timeouts gets them when it boots.
func (t *timeline) beginTimeouts(e *entry) {
	fixed := func(id raftdef.NodeID) bool {
		_, tunable := t.p.World.Process(id).(sim.Tunable)
		return !tunable
	}
	if !slices.ContainsFunc(e.nodes, t.p.World.Up) || len(slices.DeleteFunc(slices.Clone(e.nodes), fixed)) > 0 {
		t.beginSetting(e)
		return
	}
	t.faults.AddSetting(&e.fault)
	e.fault.Futile = "its nodes cannot change their timeouts while they run, and did not restart"
	t.faults.Await(&e.fault, fault.Boot)
}

// Timeouts returns a node's current timeouts, including timeline overrides.
func (p *Play) Timeouts(id raftdef.NodeID) nodeenv.Timeouts {
	c := &p.Scenario.Cluster
	now := nodeenv.Timeouts{
		ElectionMin: c.ElectionTimeout.Min, ElectionMax: c.ElectionTimeout.Max, Heartbeat: c.Heartbeat,
	}
	derive(&p.timeline, fault.Timeouts, id, &now, func(_ *entry, a script.SetTimeouts) {
		if a.Election != nil {
			now.ElectionMin, now.ElectionMax = a.Election.Min, a.Election.Max
		}
		if a.Heartbeat != 0 {
			now.Heartbeat = a.Heartbeat
		}
	})
	return now
}

func (t *timeline) setTimeouts(e *entry) {
	for _, id := range e.nodes {
		t.p.World.SetTimeouts(id, t.p.Timeouts(id))
	}
}

// Timers returns a node's current timer jitter.
func (p *Play) Timers(id raftdef.NodeID) (now sim.Timers) {
	derive(&p.timeline, fault.Timers, id, &now, func(e *entry, a script.SetTimers) {
		if a.Late != nil {
			now.Late, _ = overlay(e, now.Late, sim.Range(*a.Late), sim.Range{}, longer)
		}
		if a.Early != nil {
			now.Early, _ = overlay(e, now.Early, sim.Range(*a.Early), sim.Range{}, longer)
		}
	})
	return now
}

func (t *timeline) setTimers(e *entry) {
	for _, id := range e.nodes {
		t.p.World.SetTimers(id, t.p.Timers(id))
	}
}

// Drift returns a node's current clock drift in parts per million.
func (p *Play) Drift(id raftdef.NodeID) (drift int64) {
	now := sim.Clock{Drift: p.OddDrift(id)}
	derive(&p.timeline, fault.Clock, id, &now, func(e *entry, a script.SetClock) {
		if a.Drift != nil {
			now.Drift, _ = overlay(e, now.Drift, *a.Drift, 0, furtherOff)
		}
	})
	return now.Drift
}

// offset returns how far ahead of true time the open entries set a node's clock.
func (p *Play) offset(id raftdef.NodeID) (offset time.Duration) {
	for _, a := range settingsOf[script.SetClock](&p.timeline, id) {
		if a.Offset != nil {
			offset = *a.Offset
		}
	}
	return offset
}

// setClocks gives the clocks of an entry's nodes their current drift. It also steps them by jump, or steps the wall
// clocks to their current offset if toOffset is set.
func (t *timeline) setClocks(e *entry, jump time.Duration, toOffset bool) {
	for _, id := range e.nodes {
		if toOffset {
			jump = t.p.World.Now() + t.p.offset(id) - t.p.World.Clock(id)
		}
		set := t.p.World.SetClock(id, sim.Clock{Drift: t.p.Drift(id), Jump: jump, Wall: toOffset})
		if set && jump != 0 && e.AltersClocks() {
			t.p.Watch.ClockSet(id)
		}
	}
}

// Disk returns a node's current disk settings, including timeline overrides.
func (p *Play) Disk(id raftdef.NodeID) sim.Disk {
	now := p.odd.disk(id, p.baseDisk())
	derive(&p.timeline, fault.Disk, id, &now, func(e *entry, a script.SetDisk) {
		if a.Sync != nil {
			now.SyncLatency, _ = overlay(e, now.SyncLatency, sim.Range(*a.Sync), p.baseDisk().SyncLatency, longer)
		}
		now.Full = now.Full || a.Full
		now.Lies = now.Lies || a.Lies
		now.AnyOrder = now.AnyOrder || a.AnyOrder
		now.FailSyncs = now.FailSyncs || a.FailSyncs
		now.Errors |= a.Errors
		if a.Crashes > 0 { // a lower bound on the syncs makes crashes more frequent
			now.Crashes, _ = overlay(e, now.Crashes, a.Crashes, 0, lowerLimit)
		}
		now.Copied = now.Copied || a.Copied
		if a.Unsynced != script.FateDrawn {
			now.Unsynced = fates[a.Unsynced]
		}
	})
	return now
}

// Healed cancels all current and future overrides of a node's Timeouts, Timers, Drift and Disk. The caller applies the
// result to the simulation.
func (p *Play) Healed(id raftdef.NodeID) {
	p.timeline.healed[id] = true
	for _, f := range slices.Clone(p.timeline.faults.Settings()) {
		if f.Slot.To == id && f.Slot.Kind != fault.Network && !f.Origin.Test() {
			p.timeline.faults.Close(f)
		}
	}
}
