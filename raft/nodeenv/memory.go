package nodeenv

import (
	"raftsim/internal/util/arena"
	"raftsim/raft/raftdef"
)

// Memory lets many short simulations, one after the other, use the same memory for their replicas and disks. Use it from one goroutine. The
// zero value is ready, and a nil Memory leaves everything to the garbage collector.
type Memory struct {
	// BuiltIn holds the buffers of the built-in Raft, once one of its nodes has booted.
	BuiltIn interface{ Reset() }
	files   arena.Arena[byte]
	// entries backs the logs of cores other than the built-in one.
	entries arena.Arena[raftdef.Entry]
}

// Reset prepares the memory for the next simulation. It invalidates all data from the previous one, except client
// responses.
func (m *Memory) Reset() {
	if m.BuiltIn != nil {
		m.BuiltIn.Reset()
	}
	m.files.Reset()
	m.entries.Reset()
}

// File returns an empty file buffer with capacity for n bytes.
func (m *Memory) File(n int) []byte {
	if m == nil {
		return make([]byte, 0, n)
	}
	return m.files.Make(n)
}

// Entries returns an empty log buffer with capacity for n entries.
func (m *Memory) Entries(n int) []raftdef.Entry {
	if m == nil {
		return make([]raftdef.Entry, 0, n)
	}
	return m.entries.Make(n)
}
