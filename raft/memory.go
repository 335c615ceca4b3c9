package raft

import "raftsim/internal/util/arena"

// Memory lets many short-lived cores, as in simulations, use the same memory for their logs and messages. Use it from one goroutine. The zero value is
// ready, and a nil Memory leaves everything to the garbage collector.
type Memory struct {
	entries  arena.Arena[Entry]
	messages arena.Arena[Message]
}

// Reset prepares the memory for reuse. It invalidates all cores created with it and all values they returned.
func (m *Memory) Reset() {
	m.entries.Reset()
	m.messages.Reset()
}

// room returns an empty slice with room for n entries.
func (m *Memory) room(n int) []Entry {
	if m == nil {
		return make([]Entry, 0, n)
	}
	return m.entries.Make(n)
}

func (m *Memory) message() *Message {
	if m == nil {
		return new(Message)
	}
	return &m.messages.Make(1)[:1][0]
}
