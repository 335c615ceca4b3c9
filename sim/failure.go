package sim

import (
	"fmt"
	"time"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// FailureKind classifies a [Failure].
type FailureKind uint8

// Kinds of failure.
const (
	// FailurePanic: a process panicked.
	FailurePanic FailureKind = iota + 1
	// FailureHalt: a process called [Env].Halt.
	FailureHalt
	// FailureBoot: a Boot returned an error.
	FailureBoot
	// FailureTestbed: a hook, a script's callback, a client or the simulator itself panicked or reached a limit;
	// this says nothing about the process under test.
	FailureTestbed
	// FailureEndless: the processes generated events without bound, as in a message storm.
	FailureEndless
)

// String returns the kind in lower case.
func (k FailureKind) String() string {
	switch k {
	case FailurePanic:
		return "panic"
	case FailureHalt:
		return "halt"
	case FailureBoot:
		return "boot"
	case FailureTestbed:
		return "testbed"
	case FailureEndless:
		return "endless"
	}
	return "failure?"
}

// Failure describes why a simulation ended early.
type Failure struct {
	Kind FailureKind
	// Node is the node whose code failed, raftdef.None for FailureTestbed and FailureEndless.
	Node raftdef.NodeID
	// Event is the event being handled, 0 when there was none, and At its time.
	Event EventID
	At    time.Duration
	// Value is the panic value, or a description of the unbounded activity.
	Value any
	// Code and Fields describe unbounded activity as a violation of the property progress. Fields is a pointer,
	// so that Failure stays comparable.
	Code   string
	Fields *failure.Fields
	// Err is the error of a halt or a boot.
	Err error
	// Stack is the panic's stack trace. It varies between machines.
	Stack string
}

// Error describes the failure in one line.
func (f *Failure) Error() string {
	who := f.Node.String()
	var what string
	switch f.Kind {
	case FailurePanic:
		what = fmt.Sprintf("%s panicked: %v", who, f.Value)
	case FailureHalt:
		what = fmt.Sprintf("%s halted: %v", who, f.Err)
	case FailureBoot:
		what = fmt.Sprintf("%s cannot boot: %v", who, f.Err)
	case FailureEndless:
		what = fmt.Sprint(f.Value)
	default:
		what = fmt.Sprintf("the testbed panicked: %v", f.Value)
		if f.Err != nil {
			what = f.Err.Error()
		}
	}
	return fmt.Sprintf("%s (t=%v, event %d)", what, f.At, f.Event)
}

// Unwrap returns Err.
func (f *Failure) Unwrap() error { return f.Err }
