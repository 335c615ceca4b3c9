package fault

import (
	"time"

	"raftsim/raft/raftdef"
)

// Pace is a change that affects a node's timers. Unlike an entry of the record, it is reported at the moment at which
// it takes effect.
type Pace struct {
	Node   raftdef.NodeID
	Change Change
	// The constants of [Change] say which of these fields they use.
	By       time.Duration
	Drift    int64
	Peer     raftdef.NodeID
	Timeouts raftdef.Timeouts
}

// Change is the kind of a [Pace].
type Change uint8

const (
	// Waits means that the node is paused or blocked, and Runs that it is neither.
	Waits Change = iota
	Runs
	// ClockSet steps the clock of the node's timers By a duration, and sets its Drift.
	ClockSet
	// WallClockStepped steps only the wall clock By a duration of either sign, which moves no correct timer.
	WallClockStepped
	// JitterStarts lets timers fire early, or late By at most a duration, until JitterEnds.
	JitterStarts
	JitterEnds
	// TimerForced precedes a timer that fires regardless of its deadline.
	TimerForced
	// TimeoutsSet follows the delivery of new Timeouts.
	TimeoutsSet
	// Stalls holds a thread or the state machine By a duration, as does a sync that is longer than [SlowSync].
	Stalls
	// Busy means that a program has been working through its syncs for the last By, and Idle that it has caught up.
	Busy
	Idle
	// TransferRequested precedes a request for a leadership transfer. TransferAccepted follows if one to Peer has begun.
	TransferRequested
	TransferAccepted
)

// SlowSync is longer than the syncs of a healthy disk.
const SlowSync = 2 * time.Millisecond

// WatchPace sets the function that receives each [Pace].
func WatchPace(r *Record, watch func(Pace)) { r.onPace = watch }

// ReportStall reports a delay that an injector is about to impose on a node, and returns it.
func ReportStall(r *Record, id raftdef.NodeID, delay time.Duration) time.Duration {
	ReportPace(r, Pace{Node: id, Change: Stalls, By: delay})
	return delay
}

// ReportPace is called by the simulator, and by the hosts of programs.
func ReportPace(r *Record, p Pace) {
	if r.onPace != nil {
		r.onPace(p)
	}
}
