package wasi

import (
	"slices"

	"github.com/tetratelabs/wazero/api"
	"github.com/tetratelabs/wazero/experimental"
)

// dense is where a program begins its memory: with its data, and what it allocates first. Nearly all of that is used, so that with large pages
// a program starts in less than half the time. Behind that, starting Go's runtime touches a little here and there.
const dense = 12 << 20

// memory is a machine's.
type memory struct {
	experimental.LinearMemory
	all []byte
	// first is how large it is at first.
	first  uint64
	shrunk bool
}

// Reallocate implements [experimental.LinearMemory].
func (m *memory) Reallocate(size uint64) []byte {
	if m.shrunk {
		size = m.first
	}
	all := m.LinearMemory.Reallocate(size)
	if all != nil {
		m.all = all
	}
	return all
}

// shrink makes the memory as large as it was at first, if it can. WebAssembly has memories that only grow, so it is asked to, and does not.
func (m *memory) shrink(of api.Memory) bool {
	m.shrunk = true
	_, ok := of.Grow(1)
	m.shrunk = false
	return ok && uint64(of.Size()) == m.first
}

// heapMemory is an instance's memory in Go's heap.
type heapMemory struct {
	data []byte
	most uint64
}

func (m *heapMemory) Reallocate(size uint64) []byte {
	if size > m.most {
		return nil
	}
	if more := int(size) - len(m.data); more > 0 {
		m.data = slices.Grow(m.data, more)[:size]
	}
	return m.data[:size:size]
}

func (m *heapMemory) Free() { m.data = nil }
