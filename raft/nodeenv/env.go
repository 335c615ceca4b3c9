package nodeenv

import (
	"time"

	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/raft/wal"
)

// Env is a node's interface to its clock, network and disk. The simulator and the real server implement it. No method
// blocks. All calls between a Process and its Env happen on one goroutine.
type Env interface {
	// Now is the node's own clock, which may drift or jump but is read once per event.
	Now() time.Duration
	// Send sends a message, which may be lost, delayed, duplicated or reordered. The Env takes ownership, and calls
	// Release once when no copy remains. The simulator drops a message to the sender itself or to an unknown node.
	Send(to raftdef.NodeID, m Message)
	// SetTimer sets or resets a timer to a deadline on the node's clock. A deadline in the past fires immediately, as a
	// separate event.
	SetTimer(t TimerID, at time.Duration)
	// StopTimer disarms a timer.
	StopTimer(t TimerID)
	// FS returns the node's disk. Syncs started before a crash still occupy the disk afterwards, but their completion
	// is not reported.
	FS() wal.FS
	// Draw returns a random number in [0,n) from the named stream. n must be at least 1. A result of 0 should select
	// the fault-free choice.
	Draw(purpose string, n uint64) uint64
	// Answer sends a response to a client. The response may be lost. It does not retain r.
	Answer(client ClientID, r *Response)
	// Logging reports whether logging is enabled, so callers can skip formatting.
	Logging() bool
	// Log writes one line of the node's log.
	Log(line string)
	// Halt stops the process at the end of this event after a fatal error, such as a failed log write. The process
	// receives no further calls.
	Halt(err error)
}

// Process is a node driven by an [Env]. Implement it to test another Raft. Methods must not block.
type Process interface {
	// Receive handles a message. The message is shared: do not modify it or retain it after the call. Data that it
	// points to may be retained but not modified.
	Receive(from raftdef.NodeID, m Message)
	// Timer handles a timer. The process must act on it even if it fires early, late or by force.
	Timer(t TimerID)
	// Synced handles the completion of a sync, which failed if err is not nil.
	Synced(t wal.SyncTicket, err error)
	// Request handles a client request. The process may call Env.Answer now, later or never. It must not retain r.
	Request(client ClientID, r *kv.Request)
}

// Boot starts a process from its disk. A process may read the disk only while booting.
type Boot func(id raftdef.NodeID, env Env) (Process, error)

// Tunable is a Process whose timeouts can be changed while it runs.
type Tunable interface {
	// SetTimeouts takes effect at once; see [Timeouts] for what zero means.
	SetTimeouts(t Timeouts)
}

// Transferable is a Process that supports leadership transfer.
type Transferable interface {
	// TransferLeadership starts a transfer to another node. A nil error does not guarantee that the transfer succeeds.
	TransferLeadership(to raftdef.NodeID) error
}

// Reconfigurable is a Process that supports membership changes.
type Reconfigurable interface {
	// Reconfigure proposes a membership change at the leader. It is idempotent. A nil error does not guarantee success,
	// so the caller retries until the change commits. It must not retain change.
	Reconfigure(change *Change) error
}

// Change is a set of membership changes requested together.
type Change = raftdef.Change

// Compactable is a Process that can be asked for a snapshot.
type Compactable interface {
	// Compact takes a snapshot at the applied index and compacts the log once the snapshot is durable.
	Compact() error
}

// Paceable is a Process whose state machine a simulation can slow down.
type Paceable interface {
	// PaceApply makes the state machine apply one entry at a time, each after the time that cost returns, while
	// consensus continues. A nil cost restores full speed. PaceApply only arms a timer, so it may be called between
	// events.
	PaceApply(cost func() time.Duration)
}

// Timeouts holds a node's timer settings. A zero field leaves that setting unchanged.
type Timeouts = raftdef.Timeouts

// Message is a message between processes.
type Message interface {
	// Name is the RPC's name, for logs and traces.
	Name() string
	// Size returns the approximate wire size in bytes, for statistics and bandwidth limits.
	Size() int
	// Release is called once for each Send, when no copy from that call is left. It may do nothing.
	Release()
}

// TimerID names a timer of a process. A process may use the values from 0 to 3.
type TimerID uint8

// Timers of a replica. A scenario's `timeout` action fires TimerElection.
const (
	TimerElection TimerID = iota
	TimerHeartbeat
	// TimerApply continues applying committed entries that did not fit in one event.
	TimerApply
	// Timers is the maximum number of timers per process.
	Timers = 4
)

// ClientID identifies a client host. Clients are numbered from 1, independently of nodes.
type ClientID uint64

// Response answers a request.
type Response struct {
	// Session and Seq echo the request.
	Session kv.SessionID
	Seq     uint64
	Status  kv.Status
	// Result is valid if Status is kv.OK or kv.Refused.
	Result kv.Result
	// Opened is the session that a [kv.Open] opened, when Status is kv.OK.
	Opened kv.SessionID
	// Leader is the leader known to the node, or raftdef.None.
	Leader raftdef.NodeID
}
