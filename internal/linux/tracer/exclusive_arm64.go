//go:build linux

package tracer

import (
	"slices"

	"raftsim/internal/linux/abi"
)

// Only one thread runs at a time, and none is preempted between a load-exclusive and its store, so the store may always
// succeed. The exception is a store that faults, since other threads can run during the signal handler. Its original
// instruction is put back.

// storeRoutine holds the plain stores of one register and of a pair, and the instruction that clears a register. All
// their operands are R0.
var storeRoutine abi.Routine

// plainStore returns code that acts like a store-exclusive that succeeds.
func plainStore(w instruction) []byte {
	const baseAndValue, size, secondValue = 0x3ff, 3 << 30, 0x1f << 10
	var code struct{ single, pair, clear uint32 }
	copy(Bytes(&code), storeRoutine.Code())
	store := code.single | uint32(w)&(size|baseAndValue)
	if w.isPair() {
		store = code.pair | w.bits(30, 30)<<31 | uint32(w)&(secondValue|baseAndValue)
	}
	return Bytes(&[...]uint32{store, code.clear | w.status()})
}

// replacedStore follows the thunk of a store-exclusive, which has three instructions.
type replacedStore struct {
	address  uint64
	original instruction
	_        uint32
}

// replaceStoreExclusive handles the trap of the next instruction, and reports whether the thread can continue. Later
// executions go through a thunk, without a stop.
func (t *Thread) replaceStoreExclusive(w instruction) bool {
	var current instruction
	if !t.Read(t.regs.IP, Bytes(&current)) || current == w { // the store itself has faulted
		return false
	}
	store := replacedStore{address: t.regs.IP, original: w}
	if !t.divert(store.address, plainStore(w), Bytes(&store)) && !t.emulateStoreExclusive(w) {
		t.patch(store.address, Bytes(&w))
	}
	return true
}

// restoreStoreExclusive handles a fault in the thunk of a store-exclusive, and reports whether this is one.
func (t *Thread) restoreStoreExclusive() bool {
	var store replacedStore
	inArea := slices.ContainsFunc(t.redirects.areas, func(a thunkArea) bool { return a.end-t.regs.IP <= thunkAreaSize })
	if !inArea || !t.Read(t.regs.IP+3*instructionSize, Bytes(&store)) || !store.original.isStoreExclusive() {
		return false
	}
	t.patch(store.address, Bytes(&store.original))
	t.regs.IP = store.address
	t.setRegs(&t.regs)
	return true
}

// emulateStoreExclusive executes the next instruction, and reports whether its memory was writable.
func (t *Thread) emulateStoreExclusive(w instruction) bool {
	r, size := &t.regs, 1<<w.bits(31, 30)
	data := Bytes(new(valueOf(r, w.target())))[:size]
	if w.isPair() {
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
