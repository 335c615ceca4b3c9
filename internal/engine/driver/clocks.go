package driver

import (
	"cmp"
	"fmt"
	"time"

	"raftsim/internal/engine/nodeset"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// This file controls the nodes' timers through their clocks. Raft's safety does not depend on clocks, but a lease does,
// so they must be even whenever clients read.

// The drifts of clocks, in parts per million.
const (
	EvenClock = 0
	// A fast clock runs five times as fast as a slow one, so that its timer fires first even after the longest timeout.
	FastClock, SlowClock = 500_000, -700_000
	// A node with a crawling clock answers requests, but for many timeouts it neither campaigns nor gives up a call.
	CrawlingClock = -980_000
)

// Paces reports whether the test may change clocks.
func (d *Driver) Paces() bool { return d.Allows(subject.FaultClock) && d.cluster.Lease == 0 }

func (d *Driver) SetClock(id raftdef.NodeID, to sim.Clock) {
	d.trace.SetClock(id, to)
	d.world.SetClock(id, to)
}

// Pace sets the drift of some clocks, if that is allowed, and returns the nodes whose drift has changed.
// [EvenClock] is a node's usual pace, which its shape may change.
func (d *Driver) Pace(drift int64, ids ...raftdef.NodeID) (changed []raftdef.NodeID) {
	for _, id := range ids {
		drift := cmp.Or(drift, d.Play.OddDrift(id))
		if !d.over && d.Paces() && d.trace.Drift(id) != drift {
			d.SetClock(id, sim.Clock{Drift: drift})
			changed = append(changed, id)
		}
	}
	return changed
}

// Crawl all but stops some clocks.
func (d *Driver) Crawl(ids ...raftdef.NodeID) {
	if changed := d.Pace(CrawlingClock, ids...); len(changed) == 1 {
		d.Note("the clock of %v almost stops", changed[0])
	} else if len(changed) > 1 {
		d.Note("the clocks of %s almost stop", failure.List(changed))
	}
}

// RunFor lets some clocks run at their normal pace for a time, and then crawl.
func (d *Driver) RunFor(limit time.Duration, ids ...raftdef.NodeID) {
	d.Pace(EvenClock, ids...)
	d.Wait(limit)
	d.Crawl(ids...)
}

// Expire steps a node's clock forward, beyond any usual deadline of its requests and clients.
func (d *Driver) Expire(id raftdef.NodeID) {
	d.JumpClock(id, max(30*time.Second, d.Timeouts(Patience)))
}

func (d *Driver) JumpClock(id raftdef.NodeID, jump time.Duration) {
	if d.over || !d.Paces() {
		return
	}
	f := d.Open("clock", fmt.Sprintf("the clock of %v jumps by %v, so that its deadlines expire", id, jump), id)
	f.Effects++
	d.Inject(f, func() { d.SetClock(id, sim.Clock{Drift: d.trace.Drift(id), Jump: jump}) })
}

// Favor makes a node's election timer fire first. raftdef.None returns all clocks to their pace.
func (d *Driver) Favor(id raftdef.NodeID) {
	if id == raftdef.None {
		if len(d.Pace(EvenClock, d.Voters()...)) > 0 {
			d.Note("all clocks run at their normal pace")
		}
		return
	}
	if len(d.Pace(FastClock, id))+len(d.Pace(SlowClock, nodeset.Without(d.Voters(), id)...)) > 0 {
		d.Note("the clock of %v runs fast and the others slowly, so that it campaigns first", id)
	}
}
