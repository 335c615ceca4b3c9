package timeline

import (
	"time"

	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// slowApply returns the time that a node currently takes to apply one entry, and the faults behind it. The timeline's
// entries end with its duration, because the final checks would otherwise have to wait for a backlog of any length.
func (t *timeline) slowApply(id raftdef.NodeID) (cost sim.Range, faults []*fault.Fault) {
	if odd := &t.p.odd; odd.has(id, shape.AppliesSlowly) {
		cost, faults = sim.Range{Max: odd.Apply}, []*fault.Fault{odd.entry(shape.AppliesSlowly)}
	}
	for e, a := range settingsOf[script.SetApply](t, id) {
		if !t.closed || e.Late {
			stack(e, &cost, &faults, sim.Range(a.Time), sim.Range{}, longer)
		}
	}
	return cost, faults
}

// applyTime returns the time that a node currently takes to apply one entry.
func (p *Play) applyTime(id raftdef.NodeID) sim.Range {
	cost, _ := p.timeline.slowApply(id)
	return cost
}

// paceApply passes the current apply time to a process, which may be nil.
func (p *Play) paceApply(id raftdef.NodeID, process nodeenv.Process) {
	paceable, ok := process.(nodeenv.Paceable)
	if !ok {
		return
	}
	cost, faults := p.timeline.slowApply(id)
	if cost.Max == 0 {
		fault.Credit(faults) // `apply: 0s` restores full speed
		paceable.PaceApply(nil)
		return
	}
	site := "apply time of " + id.String()
	paceable.PaceApply(func() time.Duration {
		fault.Credit(faults)
		delay := cost.Min + time.Duration(p.World.Draw(site, uint64(cost.Max-cost.Min)+1))
		return fault.ReportStall(p.World.Faults(), id, delay)
	})
}

// RestoreApply undoes a test's own change to the speed of a node's state machine.
func (p *Play) RestoreApply(id raftdef.NodeID) { p.paceApply(id, p.World.Process(id)) }

// setApply updates the nodes of an `apply` entry that starts or ends.
func (t *timeline) setApply(e *entry) {
	for _, id := range e.nodes {
		t.p.paceApply(id, t.p.World.Process(id))
	}
}

// endSlowApply restores full speed once the timeline is closed.
func (p *Play) endSlowApply() {
	for e := range entriesOf[script.SetApply](&p.timeline) {
		p.timeline.setApply(e)
	}
}

// cannotPace returns the reason why a process does not support an `apply` action, or "".
func cannotPace(process nodeenv.Process, a script.Action) string {
	_, asked := a.(script.SetApply)
	if _, able := process.(nodeenv.Paceable); asked && !able {
		return "its state machine cannot be slowed down"
	}
	return ""
}
