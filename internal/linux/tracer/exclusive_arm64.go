//go:build linux

package tracer

import (
	"slices"

	"raftsim/internal/linux/abi"
)

// Only one thread runs at a time, and none is preempted between a load-exclusive and its store. That store may therefore
// always succeed.

// storeRoutine holds the plain stores of one register and of a pair, and the instruction that clears a register. All
// their operands are R0.
var storeRoutine abi.Routine

// plainStore returns code that acts like a store-exclusive that succeeds.
func plainStore(w instruction) []byte {
	const baseAndValue, size, secondValue = 0x3ff, 3 << 30, 0x1f << 10
	var code struct{ single, pair, clear uint32 }
	copy(Bytes(&code), storeRoutine.Code())
	store := code.single | uint32(w)&(size|baseAndValue)
	if w.bits(21, 21) == 1 {
		store = code.pair | w.bits(30, 30)<<31 | uint32(w)&(secondValue|baseAndValue)
	}
	return Bytes(&[...]uint32{store, code.clear | w.status()})
}

// replaceStoreExclusive handles the trap of the next instruction, and reports whether the thread can continue. Later
// executions go through a thunk, without a stop.
func (t *Thread) replaceStoreExclusive(w instruction) bool {
	var current instruction
	if !t.Read(t.regs.IP, Bytes(&current)) || current == w { // the store itself has faulted
		return false
	}
	if !t.divert(t.regs.IP, plainStore(w), nil) && !t.emulateStoreExclusive(w) {
		t.poke(t.regs.IP, plainStore(w)[:instructionSize]) // so that it faults as the original would
	}
	return true
}

// emulateStoreExclusive executes the next instruction, and reports whether its memory was writable.
func (t *Thread) emulateStoreExclusive(w instruction) bool {
	r, size := &t.regs, 1<<w.bits(31, 30)
	data := Bytes(new(valueOf(r, w.target())))[:size]
	if w.bits(21, 21) == 1 {
		data = slices.Concat(data, Bytes(new(valueOf(r, w.bits(14, 10))))[:size])
	}
	if !t.Write(w.base(r), data) {
		return false
	}
	setValue(r, w.status(), 0)
	r.IP += instructionSize
	t.setRegs(r)
	return true
}
