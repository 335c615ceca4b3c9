package operator

import (
	"time"

	"raftsim/internal/util/exception"
	"raftsim/raft/raftdef"
)

// ReadInspector is a node whose responses to reads may hold more than the value.
type ReadInspector interface {
	// ReadMetadata returns the headers and fields of the response to the node's latest successful read of a key.
	ReadMetadata(key string) []Attribute
}

// Attribute is a header of a response, or a scalar in its body with its path as the name.
type Attribute struct{ Name, Value string }

// Metered is a node that is costly to simulate.
type Metered interface {
	// Work returns the cost of all nodes since the start of the run, in system calls or their equivalent. It is the same
	// in every repetition.
	Work() int64
}

// Monitored is a node whose host has checks of its own, which apply only to some programs or at some times.
type Monitored interface {
	// Checked returns how often the check for a failure code has been applied in this run, at any node.
	Checked(code string) int
}

// Applier is a node whose host may see it apply entries.
type Applier interface {
	// LastApply returns the time of its latest entry or snapshot in any boot, or 0. known is false until the host has
	// seen any node apply one.
	LastApply() (at time.Duration, known bool)
	// AppliedIndex returns the index of its latest entry or snapshot in this boot, or 0.
	AppliedIndex() raftdef.Index
}

// Aborter is a node whose runtime may keep the process alive after a panic or an uncaught exception.
type Aborter interface {
	// AbortedAfterDiskError reports whether that has happened since a disk error of this boot, and not by accident.
	AbortedAfterDiskError() bool
}

// Thrower is a node whose threads may end with an exception while its process lives on.
type Thrower interface {
	// Uncaught returns the first and the latest exceptions of the running processes, in order.
	Uncaught() []Uncaught
}

// Uncaught is an exception that no code of a program has handled.
type Uncaught struct {
	*exception.Exception
	Traceback string
	Event     uint64
	At        time.Duration
}
