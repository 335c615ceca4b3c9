package timeline

import (
	"slices"

	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file combines the timeline with the other injectors of faults: a Go script, and the tests that follow.

// Step runs a step of a Go script. The checks and the measurements learn of its faults as of those of an entry.
func Step(p *Play, step func()) {
	fingerprint, known := p.World.Fingerprint(), len(p.timeline.faults.All())
	step()
	for _, f := range p.timeline.faults.All()[known:] {
		if f.Kind == (script.Wipe{}).Verb() && len(f.Nodes) > 0 { // a rejected one has no node
			p.timeline.wiped(f.Nodes[0])
		}
	}
	if p.World.Fingerprint() == fingerprint {
		return
	}
	p.Watch.LinksChanged()
	p.Watch.UpdateRoles()
	p.acted()
}

// combine applies the open windows again to a setting that Go code has just overwritten.
func (t *timeline) combine(slot fault.Slot) {
	p, id := t.p, slot.To
	open := func(f *fault.Fault) bool { return f.Origin == fault.Timeline && f.Kind == slot.Kind }
	if t.closed || !slices.ContainsFunc(t.faults.Settings(), open) {
		return
	}
	t.faults.Apply(&fault.Fault{Origin: fault.Baseline}, func() {
		switch {
		case slot.Kind == fault.Disk:
			p.World.SetDisk(id, p.Disk(id))
		case slot.Kind == fault.Clock:
			p.World.SetClock(id, sim.Clock{Drift: p.Drift(id)})
		case slot.Kind == fault.Timers:
			p.World.SetTimers(id, p.Timers(id))
		case id == raftdef.None:
			p.setClientLink(p.layeredLink(raftdef.None, raftdef.None))
		default:
			link, layers := p.layeredLink(slot.From, id)
			p.World.SetLink(slot.From, id, link)
			p.World.LayerLink(slot.From, id, layers)
		}
	})
}

// ChangeDisk makes a test's open fault change the settings of a disk, and returns the function that ends the fault.
func ChangeDisk(p *Play, f *fault.Fault, id raftdef.NodeID, change func(*sim.Disk)) (end func()) {
	return changeSetting(p, f, nodeSlot(fault.Disk, id), change,
		func() sim.Disk { return p.Disk(id) }, func(d sim.Disk) { p.World.SetDisk(id, d) })
}

// ChangeLink is [ChangeDisk] for a link between nodes.
func ChangeLink(p *Play, f *fault.Fault, from, to raftdef.NodeID, change func(*sim.Link)) (end func()) {
	base := func() sim.Link {
		if !p.timeline.healed[from] || !p.timeline.healed[to] {
			return p.Link(from, to)
		}
		return HealedLink(p, from, to)
	}
	return changeSetting(p, f, linkSlot(from, to), change, base, func(l sim.Link) { p.World.SetLink(from, to, l) })
}

// changeSetting derives a setting from the open faults of tests, now and when one of them ends. base returns the
// setting without them, from which the progress check takes its premise and its bound.
func changeSetting[T comparable](
	p *Play, f *fault.Fault, slot fault.Slot, change func(*T), base func() T, apply func(T),
) (end func()) {
	record := p.timeline.faults
	update := func() {
		setting := base()
		for _, open := range record.Settings() {
			if open.Slot == slot && open.Bounded {
				setting = fault.Overlay(open, setting)
			}
		}
		record.Apply(f, func() { apply(setting) })
	}
	next := base()
	change(&next)
	f.Bounded = true
	fault.Set(record, slot, f, base(), next)
	update()
	return func() {
		record.Close(f)
		update()
	}
}

// CrashWith crashes a node, and decides the fate of its unsynced writes for this crash alone.
func CrashWith(p *Play, id raftdef.NodeID, fate sim.Fate) {
	record := p.timeline.faults
	// The setting is part of the caller's crash, so it gets no entry of its own.
	end := ChangeDisk(p, record.Open(&fault.Fault{Origin: fault.Baseline}), id, func(d *sim.Disk) { d.Unsynced = fate })
	p.World.Crash(id)
	end()
}
