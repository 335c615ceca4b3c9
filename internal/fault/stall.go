package fault

import (
	"slices"
	"time"

	"raftsim/internal/util/printable"
	"raftsim/raft/raftdef"
)

// Stall is the place at which one thread waits while its node's other threads run.
type Stall struct {
	// Path is the file that the thread is syncing. If it is "", the thread is about to acquire a mutex in Function,
	// which is "" for a stripped program.
	Path, Function string
	// Window, if set, replaces "before a lock" as the place in Function.
	Window string
	// QuietUntil ends the period after the stall in which the run injects no fault and makes no request.
	QuietUntil time.Duration
}

// String says where the thread waits.
func (s Stall) String() string {
	switch {
	case s.Path != "":
		return "in a sync of " + printable.Text(s.Path)
	case s.Window != "":
		return s.Window + " in " + printable.Text(s.Function)
	case s.Function != "":
		return "before a lock in " + printable.Text(s.Function)
	}
	return "before a lock"
}

// AddStall records a fault that has a Stall and one node, and that lasts for a known time from now.
func (r *Record) AddStall(f *Fault, length time.Duration) {
	r.Add(f)
	f.End, f.Effects = Moment{At: f.Start.At + length}, 1
	r.stalls = append(r.stalls, f)
}

// LastStall returns the latest stall, or nil.
func (r *Record) LastStall() *Fault {
	if len(r.stalls) == 0 {
		return nil
	}
	return r.stalls[len(r.stalls)-1]
}

// Stalled returns for how long, from a time until now, a thread of a node has been stalled. The thread may hold a lock
// that the whole node needs, so no deadline of the node may count that time.
func (r *Record) Stalled(id raftdef.NodeID, since time.Duration) (total time.Duration) {
	now := r.Now().At
	for _, f := range r.stalls { // in the order of their starts, so advancing since merges the overlaps
		if from, to := max(since, f.Start.At), min(now, f.End.At); f.Nodes[0] == id && from < to {
			total, since = total+to-from, to
		}
	}
	return total
}

// StalledUntil returns the end of the last stall of some nodes, or 0.
func (r *Record) StalledUntil(ids []raftdef.NodeID) (until time.Duration) {
	for _, f := range r.stalls {
		if slices.Contains(ids, f.Nodes[0]) {
			until = max(until, f.End.At)
		}
	}
	return until
}

// endStalls cuts short the stalls of a node whose process has ended.
func (r *Record) endStalls(id raftdef.NodeID) {
	for _, f := range r.stalls {
		if now := r.Now(); f.Nodes[0] == id && now.At < f.End.At {
			f.End = now
		}
	}
}
