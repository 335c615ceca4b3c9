// Package statemachine describes a user's state machine to the engine, which sees only encoded commands and results.
package statemachine

import "github.com/anishathalye/porcupine"

// Spec is a state machine with its generator and its model. It is shared between runs.
type Spec struct {
	// New returns a machine in its initial state.
	New func() Machine
	// Generate returns a client's next command. last is the result of its previous one, or nil.
	Generate func(client, serial int, last *string, draw func(n int) int) (string, error)
	// Decode returns the input and output that Model takes.
	Decode func(command, result string) (input, output any, err error)
	// Model has DescribeOperation.
	Model porcupine.Model
	// Err says what is missing from the user's description, or is nil.
	Err error
}

// Machine is one copy of the state machine.
type Machine struct {
	// Apply fails only if the command or the result cannot be encoded.
	Apply    func(command string) (result string, err error)
	Snapshot func() ([]byte, error)
	Restore  func(snapshot []byte) error
	// Digest is nil unless the machine reports a hash of its state.
	Digest func() uint64
}
