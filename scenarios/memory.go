package scenarios

import (
	// determinism: what a run finds in its memory is nothing, whoever had it before.
	"sync"

	"raftsim/sim"
)

// memories are those of finished runs.
var memories sync.Pool

// memoryFor returns memory for a run to use, nil where a listener may keep what it saw.
func memoryFor(o *Options) *sim.Memory {
	if o.Heard() {
		return nil
	}
	// determinism: as above.
	if m, ok := memories.Get().(*sim.Memory); ok {
		return m
	}
	return new(sim.Memory)
}

// reuse leaves the memory of a run to later ones, unless it failed: the report of a failure may refer to it.
func reuse(m *sim.Memory, res *Result) {
	if m != nil && res.Verdict == Pass {
		m.Reset()
		// determinism: as above.
		memories.Put(m)
	}
}
