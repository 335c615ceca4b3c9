package subject

import (
	"errors"
	"slices"

	"github.com/anishathalye/porcupine"

	"raftsim/internal/model/statemachine"
)

// Application is your own state machine, replicated by the built-in Raft. Pass its [Application.Subject] to suite.Run,
// suite.Fuzz or suite.Scenario in a test, or to cli.Main for a command that replays and shrinks:
//
//	var app = subject.Application[command, int]{
//		Name:     "queue",
//		New:      func() subject.StateMachine[command, int] { return &queue{} },
//		Generate: func(t subject.Turn[int]) command { return command{Push: t.Draw(2) * t.Serial} },
//		Model: porcupine.Model{ // github.com/anishathalye/porcupine
//			Init: func() any { return []int{} },
//			Step: func(state, input, output any) (ok bool, next any) {
//				items, c, result := state.([]int), input.(command), output.(int)
//				...
//			},
//		},
//	}
//
//	func TestQueue(t *testing.T) { suite.Run(t, app.Subject()) }
//
// C is the type of a command and R that of a result. A string or []byte is sent as it is, and any other type as JSON:
// export the fields of a struct, and report a refusal as a bool or string instead of an error.
//
// Each write of a scenario's clients becomes a command from Generate, so generate your queries as commands too. Clients
// retry, and their sessions ensure that a command is applied at most once. A run fails if:
//
//   - Model rejects a result, with the commands in log order or in any order that the clients could have seen;
//   - a replica's result or state differs from that of a machine that applied every command and was never restored;
//   - a method panics or returns an error.
type Application[C, R any] struct {
	// Name identifies the application in results and saved files. It may contain letters, digits, dots and dashes.
	Name string
	// New returns a machine in its initial state. Machines must share no memory that they modify: each node gets one at
	// every boot, and several runs execute in parallel.
	New func() StateMachine[C, R]
	// Generate returns a client's next command. It must depend only on its argument, so that a seed repeats a run.
	Generate func(Turn[R]) C
	// Model is the sequential specification. Its Step receives a C as input and an R as output, and must not modify the
	// state. It never sees an unknown outcome: a command whose client gave up has its real result, or is left out if it
	// was never applied. Init and Step are required. Equal defaults to [reflect.DeepEqual].
	Model porcupine.Model
}

// StateMachine is one replica's copy of an [Application]. Its methods are never called concurrently.
//
// Replicas are compared by their snapshots, so equal states should have equal snapshots. If yours do not, such as those
// of a heap, add the method of [Digested]: Digest() uint64, a hash of the state. A snapshot that changes from call to
// call, such as gob's encoding of a map, is not compared; results then list the exemption "unstable-snapshots".
type StateMachine[C, R any] interface {
	// Apply executes a command. Its result and the new state must depend only on the command and the previous state.
	Apply(command C) R
	// Snapshot serializes the whole state.
	Snapshot() ([]byte, error)
	// Restore replaces the whole state with a snapshot. The machine may be new or used.
	Restore(snapshot []byte) error
}

// Turn is what [Application].Generate knows when a client needs a command.
type Turn[R any] struct {
	// Client identifies the client, from 1. A client has one command in flight at a time.
	Client int
	// Serial numbers the commands of a run, from 1. Use it to make values unique.
	Serial int
	// Last is the result of the client's previous command. It is nil if there was none, or if the client gave up on it.
	Last *R
	// Draw returns a random number in [0,n) that the seed decides, or 0 if n is not positive.
	Draw func(n int) int
}

// Subject returns the built-in Raft with the application as its state machine. [Subject.Check] reports missing fields.
func (a Application[C, R]) Subject() *Subject {
	spec := &statemachine.Spec{New: a.newMachine, Generate: a.generate, Decode: a.decode, Model: a.Model}
	if spec.Model.DescribeOperation == nil {
		spec.Model.DescribeOperation = statemachine.Describe
	}
	switch {
	case a.New == nil:
		spec.Err = errors.New("the application has no New, which creates its state machine")
	case a.Generate == nil:
		spec.Err = errors.New("the application has no Generate, which creates its commands")
	case a.Model.Init == nil || a.Model.Step == nil && a.Model.StepContext == nil:
		spec.Err = errors.New("the application's Model needs both Init and Step")
	}
	return &Subject{Name: a.Name, application: spec}
}

func (a Application[C, R]) newMachine() statemachine.Machine {
	own := a.New()
	m := statemachine.Machine{Snapshot: own.Snapshot}
	m.Restore = func(snapshot []byte) error { return own.Restore(slices.Clone(snapshot)) } // so that it may be retained
	m.Apply = func(encoded string) (string, error) {
		command, err := statemachine.Decode[C](encoded)
		if err != nil {
			return "", err
		}
		return statemachine.Encode(own.Apply(command))
	}
	if d, ok := own.(Digested); ok {
		m.Digest = d.Digest
	}
	return m
}

func (a Application[C, R]) generate(client, serial int, last *string, draw func(int) int) (string, error) {
	turn := Turn[R]{Client: client, Serial: serial, Draw: draw}
	if last != nil {
		result, err := statemachine.Decode[R](*last)
		if err != nil {
			return "", err
		}
		turn.Last = &result
	}
	return statemachine.Encode(a.Generate(turn))
}

func (Application[C, R]) decode(command, result string) (input, output any, err error) {
	if input, err = statemachine.Decode[C](command); err != nil {
		return nil, nil, err
	}
	output, err = statemachine.Decode[R](result)
	return input, output, err
}
