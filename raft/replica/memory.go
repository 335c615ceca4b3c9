package replica

import (
	"raftsim/internal/util/arena"
	"raftsim/raft"
)

// Memory lets many short simulations, one after the other, use the same memory for their replicas and disks. Use it from one goroutine. The
// zero value is ready, and a nil Memory leaves everything to the garbage collector.
type Memory struct {
	core  raft.Memory
	files arena.Arena[byte]
	// entries backs the logs of cores other than the built-in one.
	entries arena.Arena[raft.Entry]
	// found is room for the log that a replica finds when it boots.
	found []raft.Entry
}

// Reset prepares the memory for the next simulation. It invalidates all data from the previous one, except client
// responses.
func (m *Memory) Reset() {
	m.core.Reset()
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
func (m *Memory) Entries(n int) []raft.Entry {
	if m == nil {
		return make([]raft.Entry, 0, n)
	}
	return m.entries.Make(n)
}

// forCore is where a core gets its memory.
func (m *Memory) forCore() *raft.Memory {
	if m == nil {
		return nil
	}
	return &m.core
}

// room is where the log that is found goes.
func (m *Memory) room() []raft.Entry {
	if m == nil {
		return nil
	}
	return m.found
}

// read is told of the log that was found, once nobody needs it any more.
func (m *Memory) read(found []raft.Entry) {
	if m != nil && cap(found) > cap(m.found) {
		m.found = found[:0]
	}
}
