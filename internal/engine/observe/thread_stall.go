package observe

import (
	"time"

	"raftsim/internal/fault"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// Stall is an injected wait of one thread, during which its node's other threads run.
type Stall struct {
	Node raftdef.NodeID
	// Path is the file that the thread is syncing. If it is "", the thread is about to acquire a mutex in Function,
	// which is "" for a stripped program.
	Path, Function string
	// Window, if set, is another place in Function, such as "after an unlock".
	Window string `json:",omitempty"`
	// Event is the event in which the stall began.
	Event       sim.EventID
	Length, End time.Duration
	// QuietUntil ends the period after the stall in which the run injects no fault and makes no request.
	QuietUntil time.Duration
}

// StallOf converts a stall of the run's record. It returns nil for nil.
func StallOf(f *fault.Fault) *Stall {
	if f == nil {
		return nil
	}
	return &Stall{
		Node: f.Nodes[0], Path: f.Stall.Path, Function: f.Stall.Function, Event: sim.EventID(f.Start.Event),
		Length: f.End.At - f.Start.At, End: f.End.At, QuietUntil: f.Stall.QuietUntil, Window: f.Stall.Window,
	}
}
