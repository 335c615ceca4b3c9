package sim

import (
	"raftsim/internal/linux/drive"
	"raftsim/raft/raftdef"
)

// ShutDown takes a node down whose programs have exited. Unlike [World.Crash], it loses no writes. It returns false if
// the node is not up.
func (w *World) ShutDown(id raftdef.NodeID) bool {
	n := w.node(id)
	if n == nil || !n.up() {
		return false
	}
	w.mark(Event{Kind: EventCrash, Node: id, Orderly: true})
	w.takeDown(n, func(*disk) {})
	return true
}

// RotFile flips a random bit in one of a program's files whose absolute paths match. The program sees it after the
// node's next boot, and may halt from then on. It returns false if no such file has data.
func (w *World) RotFile(id raftdef.NodeID, matches func(path string) bool) (drive.Flip, bool) {
	n := w.node(id)
	if n == nil || n.disk.drive == nil {
		return drive.Flip{}, false
	}
	flip, ok := n.disk.drive.Rot(matches)
	if !ok {
		return flip, false
	}
	w.markRot(id)
	w.Mix(uint64(flip.Offset)<<3 | uint64(flip.Bit))
	w.counters.Rots++
	if n.disk.damagedFrom == 0 {
		n.disk.damagedFrom = n.boots + 1
	}
	return flip, true
}

// Damaged reports whether a node has booted from a disk on which [World.RotFile] has flipped a bit. That lasts until a
// wipe, because the program may have copied the damage.
func (w *World) Damaged(id raftdef.NodeID) bool {
	n := w.node(id)
	return n != nil && n.disk.damagedFrom != 0 && n.boots >= n.disk.damagedFrom
}
