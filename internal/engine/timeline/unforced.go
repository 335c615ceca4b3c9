package timeline

import (
	"slices"
	"time"

	"raftsim/internal/engine/activity"
	"raftsim/internal/engine/observe"
	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// unforcedOutages finds the longest period without a leader in which no fault hindered an election. Its length depends
// on the cluster's timeouts and network, whereas that of other outages depends on how long a fault lasts.
type unforcedOutages struct {
	open  bool
	since time.Duration
	// start and length describe the longest period that has ended.
	start, length time.Duration
	// faults holds those of the first seen faults that were open when last checked.
	faults []*fault.Fault
	seen   int
	// present backs the result of [Play.freeToElect].
	present [8]raftdef.NodeID
}

// openFaults returns the open faults. It visits an ended one only once, because a long run has hundreds.
func (u *unforcedOutages) openFaults(all []*fault.Fault) []*fault.Fault {
	u.faults = slices.DeleteFunc(append(u.faults, all[u.seen:]...), func(f *fault.Fault) bool { return !f.Open() })
	u.seen = len(all)
	return u.faults
}

func (u *unforcedOutages) set(now time.Duration, open bool) {
	switch {
	case open && !u.open:
		u.since = now
	case !open && u.open && now-u.since > u.length:
		u.start, u.length = u.since, now-u.since
	}
	u.open = open
}

// UnforcedOutage returns the longest period so far in which the cluster had no leader, and a quorum was free of
// faults. Each other node was free of faults too, or else down, paused or cut off in both directions.
func (p *Play) UnforcedOutage() (start, length time.Duration) {
	u := p.unforced
	u.set(p.World.Now(), false)
	return u.start, u.length
}

func (p *Play) measureUnforced() {
	led, ever := p.meter.Led()
	started := ever || p.Watch.Term > 1 // a cluster that never elects a leader counts from its second attempt
	var electors []raftdef.NodeID
	if started && !led {
		electors = p.freeToElect()
	}
	p.setUnforced(electors)
}

// setUnforced records the nodes that are free to elect a missing leader, or nil.
func (p *Play) setUnforced(electors []raftdef.NodeID) {
	p.unforced.set(p.World.Now(), electors != nil)
	if p.outageLog != nil {
		p.outageLog.update(electors)
	}
}

// describesCluster reports whether a fault is part of the cluster whose outages are measured. A timeout schedule takes
// the lasting settings of the user's file.
func (p *Play) describesCluster(f *fault.Fault) bool {
	return activity.InitialTimeouts(f) ||
		p.outageLog != nil && f.Origin == fault.Timeline && script.IsLastingSetting(p.Scenario.Timeline[f.Entry])
}

// freeToElect returns the nodes that can reach any other node, if they form a quorum and are free of faults. The
// result is valid until the next call.
func (p *Play) freeToElect() []raftdef.NodeID {
	faults := p.World.Faults()
	global := func(f *fault.Fault) bool { return len(f.Nodes) == 0 && !p.describesCluster(f) }
	if slices.ContainsFunc(faults.Settings(), global) {
		return nil // the fault applies to every node
	}
	running := p.Watch.Running()
	present := p.unforced.present[:0]
	for _, n := range running {
		linked := func(o *observe.Node) bool {
			return o != n && (p.World.Delivers(n.ID, o.ID) || p.World.Delivers(o.ID, n.ID))
		}
		if len(running) == 1 || slices.ContainsFunc(running, linked) {
			present = append(present, n.ID)
		}
	}
	isPresent := func(id raftdef.NodeID) bool { return slices.Contains(present, id) }
	inside := func(l fault.Link) bool { return isPresent(l.From) && isPresent(l.To) }
	blocks := func(f *fault.Fault) bool { return slices.ContainsFunc(f.Links, inside) }
	slows := func(f *fault.Fault) bool {
		return slices.ContainsFunc(f.Nodes, isPresent) && !p.describesCluster(f)
	}
	if slices.ContainsFunc(faults.Settings(), slows) ||
		!p.Watch.Members.Quorum(func(v raftdef.Member) bool { return isPresent(v.ID) && p.Watch.Runs(v) }) ||
		slices.ContainsFunc(p.unforced.openFaults(faults.All()), blocks) {
		return nil
	}
	for i, a := range present {
		if slices.ContainsFunc(present[:i], func(b raftdef.NodeID) bool { return !p.talk(a, b) }) {
			return nil
		}
	}
	return present
}
