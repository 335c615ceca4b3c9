package workload

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"raftsim/internal/model/capability"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

const (
	// trialPause separates requests, so that even a server with stale reads passes and is left to the real checks.
	trialPause   = 200 * time.Millisecond
	trialTimeout = 3 * time.Second
)

// ReadOfMissingKey names the step of a [Trial] that reads a key that was never written.
const ReadOfMissingKey = "read of a missing key"

// ReadOfWrittenKey names the step that reads a key at the node that has just acknowledged its write.
const ReadOfWrittenKey = "read"

// TrialValue is the value that this step must return.
const TrialValue = "c1-1"

// ErrUnanswered is the problem of a step that has timed out.
var ErrUnanswered = fmt.Errorf("no response within %v", trialTimeout)

// trialStep is a request and its correct result.
type trialStep struct {
	name    string
	needs   capability.Capability
	request kv.Request
	want    kv.Result
}

var trialSteps = []trialStep{
	// Several entries show how a server numbers and sends its log.
	{"write", capability.Writes, kv.Request{Op: kv.Put, Key: "k3", Value: "c1-5"}, kv.Result{}},
	{"write", capability.Writes, kv.Request{Op: kv.Put, Key: "k3", Value: "c1-6"}, kv.Result{}},
	{"write", capability.Writes, kv.Request{Op: kv.Put, Key: "k1", Value: TrialValue}, kv.Result{}},
	{ReadOfWrittenKey, capability.Reads, kv.Request{Op: kv.Get, Key: "k1"}, kv.Result{Value: TrialValue}},
	{ReadOfMissingKey, capability.Reads, kv.Request{Op: kv.Get, Key: "k2"}, kv.Result{}},
	{
		"mismatching cas", capability.CAS, kv.Request{Op: kv.CAS, Key: "k1", Expect: "c1-2", Value: "c1-3"},
		kv.Result{Value: "c1-1"},
	},
	{"cas", capability.CAS, kv.Request{Op: kv.CAS, Key: "k1", Expect: "c1-1", Value: "c1-4"}, kv.Result{Swapped: true}},
}

// Trial verifies, in a simulation without faults, that a subject serves each operation that it declares. It sends all
// steps to one node, and after any error starts over with the next node.
type Trial struct {
	// Have is the declared capabilities. The trial removes CAS and Reads if the subject does not support them.
	Have capability.Capability
	// Problem ended the attempt that got furthest. It is the zero value until an attempt has failed.
	Problem Problem
	// Latest holds the problem that ended the latest attempt on each node.
	Latest [sim.MaxNodes + 1]Problem

	world  *sim.World
	host   sim.ClientID
	nodes  int
	reason func(raftdef.NodeID) error
	steps  []trialStep
	// step is the current index into steps, and furthest that of the Problem.
	step, furthest int
	target         raftdef.NodeID
	// session is new for each request, and waiting is set until that request is answered.
	session kv.SessionID
	waiting bool
	sentAt  time.Duration
}

// Problem is a step of a [Trial] that failed.
type Problem struct {
	Step string
	Node raftdef.NodeID
	Err  error
	// Sent is the time of the request, and Ended that of its response or timeout.
	Sent, Ended time.Duration
}

// StartTrial adds a trial of the nodes 1 to nodes to a simulation, which the caller runs. reason returns the error of a
// node's latest request, or nil; for an operation that the subject lacks, it wraps [errors.ErrUnsupported].
func StartTrial(world *sim.World, nodes int, have capability.Capability, reason func(raftdef.NodeID) error) *Trial {
	t := &Trial{Have: have, world: world, nodes: nodes, reason: reason, target: 1}
	t.steps = slices.DeleteFunc(slices.Clone(trialSteps), func(s trialStep) bool { return have&s.needs == 0 })
	t.host = world.AddHost(t)
	world.WakeAt(t.host, world.Now()+trialPause)
	return t
}

// Done reports whether every step has succeeded. A subject without a client has no steps.
func (t *Trial) Done() bool { return t.step == len(t.steps) }

// Wake implements [sim.Host].
func (t *Trial) Wake() {
	if t.Done() {
		return
	}
	if t.waiting {
		t.startOver(ErrUnanswered)
	}
	t.session++
	q := t.steps[t.step].request
	q.Session, q.Seq = t.session, 1
	t.waiting, t.sentAt = true, t.world.Now()
	t.world.Request(t.host, t.target, &q)
	t.world.WakeAt(t.host, t.world.Now()+trialTimeout)
}

// Answered implements [sim.Host].
func (t *Trial) Answered(from raftdef.NodeID, r *sim.Response) {
	if !t.waiting || r.Session != t.session {
		return
	}
	t.waiting = false
	t.world.WakeAt(t.host, t.world.Now()+trialPause)
	switch step, err := t.steps[t.step], t.reason(from); {
	case step.request.Op != kv.Put && errors.Is(err, errors.ErrUnsupported):
		t.Have, t.step = t.Have&^(step.needs|capability.CAS), len(t.steps)
	case r.Status != kv.OK && (r.Status != kv.Refused || step.request.Op != kv.CAS):
		t.startOver(cmp.Or(err, errors.New(r.Status.String())))
	case r.Result.Swapped != step.want.Swapped:
		t.startOver(fmt.Errorf("swapped is %t, expected %t", r.Result.Swapped, step.want.Swapped))
	case r.Status == kv.OK && !step.want.Swapped && r.Result.Value != step.want.Value:
		t.startOver(&WrongValueError{Got: r.Result.Value, Want: step.want.Value})
	default:
		t.step++
	}
}

// WrongValueError is the problem of a step that has succeeded with another value than expected.
type WrongValueError struct{ Got, Want string }

func (e *WrongValueError) Error() string {
	return fmt.Sprintf("it returned %.200q, expected %q", e.Got, e.Want)
}

func (t *Trial) startOver(err error) {
	t.Latest[t.target] = Problem{t.steps[t.step].name, t.target, err, t.sentAt, t.world.Now()}
	if t.step >= t.furthest {
		t.furthest, t.Problem = t.step, t.Latest[t.target]
	}
	t.step, t.target = 0, t.target%raftdef.NodeID(t.nodes)+1
}
