//go:build linux

package tracer

import (
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

func (t *Thread) state() inproc.Registers { return t.regs }

func (t *Thread) vectorRegisters() []byte {
	state := Bytes(new(inproc.Vectors))
	t.registerSet(unix.PTRACE_GETREGSET, unix.NT_PRFPREG, state)
	return state
}

// emulateStep executes a store-exclusive. Stepping would make it fail every time, and so turn its retry loop into a
// spin loop.
func (t *Thread) emulateStep() bool {
	word, ok := t.instructionAt(t.regs.IP)
	return ok && word.isStoreExclusive() && t.emulateStoreExclusive(word)
}

// preemptionPoint keeps a thread from being preempted between a load-exclusive and its store, which might then succeed
// although another thread has run. In a loop with such loads, it returns the next one.
func (t *Thread) preemptionPoint(states []inproc.Registers, wanted int) int {
	for i := range states {
		point := (wanted + i) % len(states)
		if word, ok := t.instructionAt(states[point].IP); ok && word.isLoadExclusive() {
			return point
		}
	}
	return wanted
}

func (t *Thread) recordOperands(memory footprint) bool {
	word, ok := t.instructionAt(t.regs.IP)
	if !ok {
		return false
	}
	address, size, ok := word.access(&t.regs)
	t.record(memory, address, size) // memory that cannot be read cannot be changed either
	return ok
}
