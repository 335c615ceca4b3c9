package subject

import (
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

// Machine is a replicated state machine: a key-value store that knows its clients' sessions, as [kv.Store] does.
type Machine interface {
	// Apply applies the command at an index and returns its effect. [kv.Decode] decodes commands.
	Apply(index raftdef.Index, command []byte) (kv.Effect, error)
	// Get returns the value of a key, "" for none.
	Get(key string) string
	// Snapshot serializes the state, and Restore replaces the state with a snapshot.
	Snapshot() []byte
	Restore(data []byte) error
	// Digest returns a hash of the state.
	Digest() uint64
}

func newStore() Machine { return kv.NewStore() }
