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

// localClock follows a node's clock, which read base at the virtual time since.
type localClock struct {
	base, since time.Duration
	drift       int64
}

func (c localClock) read(now time.Duration) time.Duration {
	return c.base + (now-c.since)/1000*time.Duration(1_000_000+c.drift)/1000
}

// paces reports whether the test may change clocks.
func paces(d *driver) bool { return d.allows(subject.FaultClock) && d.cluster.Lease == 0 }

// clockRemedy returns the advice for a server whose timers no test may steer, or "".
func clockRemedy(d *driver) string {
	if d.Subject.Survives(subject.FaultClock) || !d.Subject.Capabilities().Has(capability.ServerFile) {
		return ""
	}
	return "take clock out of skip_faults, because rules steer elections with it; for leases, set clock_drift"
}

func setClock(d *driver, id raft.NodeID, to sim.Clock) {
	c, now := &d.trace.clocks[id], d.world.Now()
	*c = localClock{c.read(now) + to.Jump, now, to.Drift}
	d.world.SetClock(id, to)
}

// pace sets the drift of some clocks, if that is allowed, and returns the nodes whose drift has changed.
func pace(d *driver, drift int64, ids ...raft.NodeID) (changed []raft.NodeID) {
	for _, id := range ids {
		if !d.over && paces(d) && d.trace.clocks[id].drift != drift {
			setClock(d, id, sim.Clock{Drift: drift})
			changed = append(changed, id)
		}
	}
	return changed
}

// crawl all but stops some clocks.
func crawl(d *driver, ids ...raft.NodeID) {
	if changed := pace(d, crawlingClock, ids...); len(changed) > 0 {
		d.note("the clock of %s almost stops", failure.List(changed))
	}
}

// runFor lets some clocks run at their normal pace for a time, and then crawl.
func runFor(d *driver, limit time.Duration, ids ...raft.NodeID) {
	pace(d, evenClock, ids...)
	d.wait(limit)
	crawl(d, ids...)
}

// expire steps a node's clock forward, beyond any usual deadline of its requests and clients.
func expire(d *driver, id raft.NodeID) { jumpClock(d, id, max(30*time.Second, d.timeouts(patience))) }

func jumpClock(d *driver, id raft.NodeID, jump time.Duration) {
	if d.over || !paces(d) {
		return
	}
	f := d.open("clock", fmt.Sprintf("the clock of %v jumps by %v, so that its deadlines expire", id, jump), id)
	f.Effects++
	d.inject(f, func() { setClock(d, id, sim.Clock{Drift: d.trace.clocks[id].drift, Jump: jump}) })
}

// favor makes a node's election timer fire first. raft.None returns all clocks to their pace.
func (d *driver) favor(id raft.NodeID) {
	if id == raft.None {
		if len(pace(d, evenClock, d.voters()...)) > 0 {
			d.note("all clocks run at their normal pace")
		}
		return
	}
	if len(pace(d, fastClock, id))+len(pace(d, slowClock, without(d.voters(), id)...)) > 0 {
		d.note("the clock of %v runs fast and the others slowly, so that it campaigns first", id)
	}
}
