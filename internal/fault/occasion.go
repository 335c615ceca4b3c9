package fault

import (
	"slices"

	"raftsim/internal/linux/fileop"
	"raftsim/raft/raftdef"
)

// Occasion is a set of events at a node. A setting has no effect until one of the events that it governs occurs: a slow
// disk needs a sync, and a flipped bit a boot.
type Occasion uint32

const (
	// Boot is an attempt to start the node's process, and Stop the end of that process.
	Boot Occasion = 1 << iota
	Stop
	// CorruptBoot is a boot from a disk with a flipped bit.
	CorruptBoot
	// Sync is the start or the end of a sync. SyncOvertakes is one that ends before an earlier one, SyncCrash a crash
	// that a disk aims at one, and SyncWaits one that is stalled.
	Sync
	SyncOvertakes
	SyncCrash
	SyncWaits
	// DiskFull is an operation that fails for lack of space.
	DiskFull

	firstFileError
)

// FileError returns the occasion on which an operation of a kind is made to fail.
func FileError(k fileop.Kind) Occasion { return firstFileError << k }

// Act counts an effect that a fault has had on an occasion.
func (f *Fault) Act(o Occasion) {
	f.Met |= o
	f.Effects++
}

// Await counts the first occurrence of each occasion at one of an open fault's nodes as its effect.
func (r *Record) Await(f *Fault, o Occasion) {
	if f.awaits == 0 && o != 0 {
		r.awaiting = append(r.awaiting, f)
	}
	f.awaits |= o
}

// Occur reports an occasion at a node.
func (r *Record) Occur(id raftdef.NodeID, o Occasion) {
	if len(r.awaiting) > 0 {
		r.occur(id, o)
	}
}

func (r *Record) occur(id raftdef.NodeID, o Occasion) {
	r.awaiting = slices.DeleteFunc(r.awaiting, func(f *Fault) bool {
		if f.awaits&o != 0 && slices.Contains(f.Nodes, id) {
			f.awaits &^= o
			f.Act(o)
		}
		return f.awaits == 0
	})
}
