package timeline

import (
	"fmt"

	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file has the entries that keep nodes down or paused. The record decides when a node returns: after the last of
// them, or at an explicit restart.

func (t *timeline) crash(e *entry) {
	w := t.p.World
	e.fault.Futile = "its nodes were down anyway"
	for _, id := range e.nodes {
		if !w.Crash(id) && int(id) > t.p.Scenario.Cluster.Nodes && w.Boots(id) == 0 {
			e.fault.Futile = fmt.Sprintf(
				"%v had not started; to keep it down, write join: {nodes: %[1]v, start: false}", id)
		}
	}
}

// restartNodes overrides the faults that keep an entry's nodes down.
func (t *timeline) restartNodes(e *entry) {
	for _, id := range e.nodes {
		if t.stopping(id) || !t.p.World.Up(id) {
			t.faults.Restarted(id)
		}
		if t.revive(id) {
			e.fault.Effects++
		} else if t.p.World.Up(id) {
			e.running = append(e.running, id)
		}
	}
	e.fault.Futile = notDown
}

// revive boots a node that is down, or that is shutting down once it has, unless a fault keeps it down. It reports
// whether a boot is to follow.
func (t *timeline) revive(id raftdef.NodeID) bool {
	if t.stopping(id) {
		t.servers[id].restart = true
		return true
	}
	return t.p.World.Revive(id)
}

// endOutage brings back a node that no other fault keeps down.
func (t *timeline) endOutage(e *entry, id raftdef.NodeID) {
	if t.faults.Release(&e.fault, id) {
		t.revive(id)
	} else if t.faults.Keeps(id, fault.Down) {
		e.kept = append(e.kept, id)
	}
}

// endPause resumes a node that no other fault keeps paused.
func (t *timeline) endPause(e *entry, id raftdef.NodeID) {
	if t.faults.Release(&e.fault, id) {
		t.p.World.Resume(id)
	} else if t.faults.Keeps(id, fault.Paused) {
		e.kept = append(e.kept, id)
	}
}

// release ends an entry that keeps its nodes down or paused.
func (t *timeline) release(e *entry) {
	end, returns, state := t.endOutage, "restart", "down"
	if _, pauses := e.Action.(script.Pause); pauses {
		end, returns, state = t.endPause, "resume", "paused"
	}
	for _, id := range e.nodes {
		end(e, id)
	}
	if back := failure.Without(e.nodes, e.kept); len(back) > 0 {
		t.note(e, "%v %s", back, returns)
	}
	if len(e.kept) > 0 {
		t.note(e, "another fault keeps %v %s", e.kept, state)
	}
}
