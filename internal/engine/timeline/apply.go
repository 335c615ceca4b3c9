package timeline

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft"
	"raftsim/raft/replica"
)

// slowApply returns the latest active `apply` entry for a node, or nil. Slow state machines end with the scenario's
// duration, because the final checks would otherwise have to wait for a backlog of any length.
func (t *timeline) slowApply(id raft.NodeID) *entry {
	if t.closed {
		return nil
	}
	for _, i := range slices.Backward(t.changes) {
		e := &t.entries[i]
		if _, ok := e.Action.(script.SetApply); ok && slices.Contains(e.nodes, id) {
			return e
		}
	}
	return nil
}

// applyTime returns the time that a node currently takes to apply one entry.
func (p *Play) applyTime(id raft.NodeID) script.DurationRange {
	if e := p.timeline.slowApply(id); e != nil {
		return e.Action.(script.SetApply).Time
	}
	return script.DurationRange{}
}

// paceApply passes the current apply time to a process, which may be nil.
func (p *Play) paceApply(id raft.NodeID, process replica.Process) {
	paceable, ok := process.(replica.Paceable)
	if !ok {
		return
	}
	e, cost := p.timeline.slowApply(id), p.applyTime(id)
	if cost.Max == 0 {
		if e != nil {
			e.effects++ // `apply: 0s` restores full speed
		}
		paceable.PaceApply(nil)
		return
	}
	site := "apply time of " + id.String()
	paceable.PaceApply(func() time.Duration {
		e.effects++
		return cost.Min + time.Duration(p.World.Draw(site, uint64(cost.Max-cost.Min)+1))
	})
}

// setApply updates the nodes of an `apply` entry that starts or ends.
func (t *timeline) setApply(e *entry) {
	for _, id := range e.nodes {
		t.p.paceApply(id, t.p.World.Process(id))
	}
}

// endSlowApply restores full speed once the timeline is closed.
func (p *Play) endSlowApply() {
	for _, i := range p.timeline.changes {
		e := &p.timeline.entries[i]
		if _, ok := e.Action.(script.SetApply); ok {
			p.timeline.setApply(e)
		}
	}
}

// cannotPace returns the reason why a process does not support an `apply` action, or "".
func cannotPace(process replica.Process, a script.Action) string {
	_, asked := a.(script.SetApply)
	if _, able := process.(replica.Paceable); asked && !able {
		return "its state machine cannot be slowed down"
	}
	return ""
}
