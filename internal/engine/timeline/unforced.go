package timeline

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
)

// unforcedOutages finds the longest period without a leader in which no fault hindered an election. Its length depends
// on the cluster's timeouts and network, whereas that of other outages depends on how long a fault lasts.
type unforcedOutages struct {
	open  bool
	since time.Duration
	// start and length describe the longest period that has ended.
	start, length time.Duration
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
	p.unforced.set(p.World.Now(), started && !led && p.freeToElect())
}

// freeToElect reports whether the nodes that can reach any other node form a quorum, and are free of faults.
func (p *Play) freeToElect() bool {
	running := p.Watch.Running()
	present := make([]raftdef.NodeID, 0, len(running))
	for _, n := range running {
		linked := func(o *observe.Node) bool { return o != n && (p.delivers(n.ID, o.ID) || p.delivers(o.ID, n.ID)) }
		if len(running) == 1 || slices.ContainsFunc(running, linked) {
			present = append(present, n.ID)
		}
	}
	for i, a := range present {
		if slices.ContainsFunc(present[:i], func(b raftdef.NodeID) bool { return !p.talk(a, b) }) {
			return false
		}
	}
	isPresent := func(id raftdef.NodeID) bool { return slices.Contains(present, id) }
	inside := func(l fault.Link) bool { return isPresent(l.From) && isPresent(l.To) }
	blocks := func(f *fault.Fault) bool { return f.Open() && slices.ContainsFunc(f.Links, inside) }
	slows := func(f *fault.Fault) bool { return len(f.Nodes) == 0 || slices.ContainsFunc(f.Nodes, isPresent) }
	faults := p.World.Faults()
	return p.Watch.Members.Quorum(func(v raftdef.Member) bool { return p.Watch.Runs(v) && isPresent(v.ID) }) &&
		!slices.ContainsFunc(faults.All(), blocks) && !slices.ContainsFunc(faults.Settings(), slows)
}
