package replica

import (
	"raftsim/raft"
)

// buffers is the replicas' part of a [Memory].
type buffers struct {
	// core is nil if there is no Memory.
	core *raft.Memory
	// recovered is an empty buffer for the log that a replica reads when it boots.
	recovered []raft.Entry
}

// buffersOf returns the buffers in m, or empty ones if m is nil.
func buffersOf(m *Memory) *buffers {
	if m == nil {
		return &buffers{}
	}
	if m.BuiltIn == nil {
		m.BuiltIn = &buffers{core: new(raft.Memory)}
	}
	return m.BuiltIn.(*buffers)
}

// Reset is called by [Memory.Reset].
func (b *buffers) Reset() { b.core.Reset() }

// recycle keeps a recovered log that is no longer used, if it is the largest so far.
func (b *buffers) recycle(log []raft.Entry) {
	if cap(log) > cap(b.recovered) {
		b.recovered = log[:0]
	}
}
