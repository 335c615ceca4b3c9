package direct

import (
	"fmt"
	"time"

	"raftsim/internal/model/statemachine"
)

// A fake clock can end or block a process whose machines are correct, and so can a call of their own Close method.
// Both are therefore tried in child processes, each of which answers one request.

// Task is the job of a child process.
type Task int

const (
	// TryClose finds out whether a machine's own Close method harms other machines. It needs the real clock.
	TryClose Task = iota
	// Reference runs the trials under a clock that stands still. For a trial with waits, it starts a Replica.
	Reference
	// Replica executes the replica's part of one trial, under a clock that only its waits advance.
	Replica
)

// Request is the input of a child process.
type Request struct {
	Task Task
	// Type is the Go type of the parent's machine. A child that has another was set up differently.
	Type string
	// Closes is set if a machine's own Close method is to be called.
	Closes bool
	// Steps replaces the generated samples, unless it is empty.
	Steps []step
	// OnlyClock makes the Reference search on after any failure that needs no wait.
	OnlyClock bool
	// Installs holds the reference's snapshot for each Install step of a Replica.
	Installs map[int][]byte
	// Queries says how a Replica executes a Query step.
	Queries queryMode
}

// Reply is the output of a child process.
type Reply struct {
	// Failure is the first failure of a trial, or nil. Symptom and OfState carry its unexported fields.
	Failure *Failure
	Symptom symptom
	OfState bool
	// Limit says why the task was not completed, and ModelLimit why the model has not confirmed all results.
	Limit, ModelLimit Limit
	// Compared is set if the states of all trials without waits were compared and agree. States counts them.
	Compared bool
	States   uint64
	// Steps lists the steps that a Replica has begun, with the real length of each wait, and Snapshots holds its
	// state after some of them.
	Steps     []step
	Snapshots map[int][]byte
}

func (r *Reply) setFailure(f *Failure) {
	if f != nil {
		r.Failure, r.Symptom, r.OfState = f, f.symptom, f.ofState
	}
}

// failure returns a copy of the reply's failure, or nil.
func (r *Reply) failure() *Failure {
	if r.Failure == nil {
		return nil
	}
	f := *r.Failure
	f.symptom, f.ofState = r.Symptom, r.OfState
	f.Steps = append([]step{}, f.Steps...) // an empty list arrives as nil, which would mean that no steps fail
	return &f
}

// Limit says why something was not tested, and what to do about it. The zero value means that it was.
type Limit struct{ Reason, Remedy string }

// Launcher has a new child process answer a request, unless canceled reports true first. If there is no answer, it
// returns the reason instead.
type Launcher func(q Request, canceled func() bool) (Reply, Limit)

// Host describes the child process that answers a request.
type Host struct {
	Launch Launcher
	// Observe receives the start and the return of each call of the user's code.
	Observe func(statemachine.Call)
	// Sleep advances the fake clock by d, or by less once timers have fired about budget times.
	Sleep func(d time.Duration, budget int) (slept time.Duration)
}

// Answer executes a request in a child process.
func Answer(spec *statemachine.Spec, q Request, host Host) (r Reply) {
	t := New(spec)
	t.Observe, t.closes, t.queries = host.Observe, q.Closes, q.Queries
	switch q.Task {
	case TryClose:
		r.Limit = t.tryClose(q.Steps)
	case Reference:
		t.host = &host
		r = t.answerAsReference(q.Steps, q.OnlyClock)
	case Replica:
		t.host = &host
		r = t.answerAsReplica(q)
	}
	if t.machineType != "" && t.machineType != q.Type {
		return Reply{Limit: Limit{
			Reason: fmt.Sprintf("the child process has created a %s instead of a %s", t.machineType, q.Type),
			Remedy: "give each application its own name or subtest",
		}}
	}
	return r
}
