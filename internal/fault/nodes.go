package fault

import (
	"slices"

	"raftsim/raft/raftdef"
)

// Condition is a state in which a fault keeps a node.
type Condition uint8

// A node is kept down by a crash, a stop or a wipe, and paused by a pause.
const (
	Down Condition = iota
	Paused
)

// grip is one fault's claim on one node.
type grip struct {
	fault     *Fault
	node      raftdef.NodeID
	condition Condition
	// due is set if the node would run but for the faults, so that the last of them has to bring it back. A node that
	// has stopped by itself stays down.
	due bool
}

// Keep records that an open fault keeps a node in a condition. caused reports that the fault has brought it about.
func (r *Record) Keep(f *Fault, id raftdef.NodeID, c Condition, caused bool) {
	if caused {
		f.Effects++
	}
	r.grips = append(r.grips, grip{f, id, c, caused})
	r.Attach(f)
}

// Defer reports whether any fault keeps a node in a condition. If so, the node's return has to wait for the end of
// those faults, which counts as their effect.
func (r *Record) Defer(id raftdef.NodeID, c Condition) (kept bool) {
	for i := range r.grips {
		g := &r.grips[i]
		if g.node != id || g.condition != c {
			continue
		}
		if kept = true; !g.due {
			g.due = true
			g.fault.Effects++
		}
	}
	return kept
}

// Keeps reports whether any fault keeps a node in a condition.
func (r *Record) Keeps(id raftdef.NodeID, c Condition) bool {
	return slices.ContainsFunc(r.grips, func(g grip) bool { return g.node == id && g.condition == c })
}

// Release ends one fault's claim on a node, and reports whether the caller has to bring the node back now.
func (r *Record) Release(f *Fault, id raftdef.NodeID) bool {
	i := slices.IndexFunc(r.grips, func(g grip) bool { return g.fault == f && g.node == id })
	if i < 0 {
		return false
	}
	g := r.grips[i]
	r.grips = slices.Delete(r.grips, i, i+1)
	r.Detach(f)
	return g.due && !r.Defer(id, g.condition)
}

// Restarted ends the faults that keep a node down, because an explicit restart overrides them. It is also the only way
// to end a pause without a planned end.
func (r *Record) Restarted(id raftdef.NodeID) {
	r.drop(id, func(g *grip) bool { return g.condition == Down || !g.fault.Bounded })
}

// Resumed ends all pauses of a node.
func (r *Record) Resumed(id raftdef.NodeID) {
	r.drop(id, func(g *grip) bool { return g.condition == Paused })
}

// Wiped ends the faults that would keep a node down or paused for good, because a new machine replaces it.
func (r *Record) Wiped(id raftdef.NodeID) { r.drop(id, func(g *grip) bool { return !g.fault.Bounded }) }

// Stopped records the end of a node's process. A pause also applies to the next one.
func (r *Record) Stopped(id raftdef.NodeID) {
	r.endStalls(id)
	r.Occur(id, Stop)
}

func (r *Record) drop(id raftdef.NodeID, selected func(*grip) bool) {
	r.grips = slices.DeleteFunc(r.grips, func(g grip) bool {
		ends := g.node == id && selected(&g)
		if ends {
			r.Detach(g.fault)
		}
		return ends
	})
}
