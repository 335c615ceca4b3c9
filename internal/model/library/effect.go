package library

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// Effect is the period in which a library's bug can keep a cluster from making progress.
type Effect struct {
	w *Witness
	// Node must replicate an entry after the message since. If it is [raftdef.None], any node may.
	Node  raftdef.NodeID
	since uint64
	// harmless is set if the bug cannot stall a cluster at all.
	harmless bool
}

// EffectOf returns the effect of a failure that has just occurred. ok is false unless it is or resembles a known bug.
func EffectOf(w *Witness, check, code string, f *failure.Fields) (e Effect, ok bool) {
	b, _, _ := w.match(check, code, f)
	if b == nil {
		return Effect{}, false
	}
	return Effect{w: w, Node: f.Node, since: w.now, harmless: b.harmless}, true
}

// Over reports whether the cluster has recovered from the bug, so that a stall from now on has another cause.
func (e Effect) Over() bool {
	recovered := func(id raftdef.NodeID) bool { return e.w.node(id).replicated > e.since }
	return e.harmless || recovered(e.Node) || e.Node == raftdef.None && slices.ContainsFunc(e.w.ids(), recovered)
}
