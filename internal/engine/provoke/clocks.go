package provoke

import (
	"fmt"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/raft"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// This file controls the nodes' timers through their clocks. Raft's safety does not depend on clocks, but a lease does,
// so they must be even whenever clients read.

// The drifts of clocks, in parts per million.
const (
	evenClock = 0
	// A fast clock runs five times as fast as a slow one, so that its timer fires first even after the longest timeout.
	fastClock, slowClock = 500_000, -700_000
	// A node with a crawling clock answers requests, but for many timeouts it neither campaigns nor gives up a call.
	crawlingClock = -980_000
)

// paces reports whether the test may change clocks.
func (d *driver) paces() bool { return d.allows(subject.FaultClock) && d.cluster.Lease == 0 }

// clockRemedy returns the advice for a server whose timers no test may steer, or "".
func (d *driver) clockRemedy() string {
	if d.Subject.Survives(subject.FaultClock) || !d.Subject.Capabilities().Has(capability.ServerFile) {
		return ""
	}
	return "take clock out of skip_faults, because rules steer elections with it; for leases, set clock_drift"
}

func (d *driver) setClock(id raft.NodeID, to sim.Clock) {
	d.trace.SetClock(id, to)
	d.world.SetClock(id, to)
}

// pace sets the drift of some clocks, if that is allowed, and returns the nodes whose drift has changed.
func (d *driver) pace(drift int64, ids ...raft.NodeID) (changed []raft.NodeID) {
	for _, id := range ids {
		if !d.over && d.paces() && d.trace.Drift(id) != drift {
			d.setClock(id, sim.Clock{Drift: drift})
			changed = append(changed, id)
		}
	}
	return changed
}

// crawl all but stops some clocks.
func (d *driver) crawl(ids ...raft.NodeID) {
	if changed := d.pace(crawlingClock, ids...); len(changed) > 0 {
		d.note("the clock of %s almost stops", failure.List(changed))
	}
}

// runFor lets some clocks run at their normal pace for a time, and then crawl.
func (d *driver) runFor(limit time.Duration, ids ...raft.NodeID) {
	d.pace(evenClock, ids...)
	d.wait(limit)
	d.crawl(ids...)
}

// expire steps a node's clock forward, beyond any usual deadline of its requests and clients.
func (d *driver) expire(id raft.NodeID) { d.jumpClock(id, max(30*time.Second, d.timeouts(patience))) }

func (d *driver) jumpClock(id raft.NodeID, jump time.Duration) {
	if d.over || !d.paces() {
		return
	}
	f := d.open("clock", fmt.Sprintf("the clock of %v jumps by %v, so that its deadlines expire", id, jump), id)
	f.Effects++
	d.inject(f, func() { d.setClock(id, sim.Clock{Drift: d.trace.Drift(id), Jump: jump}) })
}

// favor makes a node's election timer fire first. raft.None returns all clocks to their pace.
func (d *driver) favor(id raft.NodeID) {
	if id == raft.None {
		if len(d.pace(evenClock, d.voters()...)) > 0 {
			d.note("all clocks run at their normal pace")
		}
		return
	}
	if len(d.pace(fastClock, id))+len(d.pace(slowClock, without(d.voters(), id)...)) > 0 {
		d.note("the clock of %v runs fast and the others slowly, so that it campaigns first", id)
	}
}
