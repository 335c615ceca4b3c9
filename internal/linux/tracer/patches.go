//go:build linux && (amd64 || arm64)

package tracer

import (
	"cmp"
	"slices"
)

// patch is a place in a program's code that the tracer has overwritten, or may overwrite. It has the size of trapCode.
type patch struct {
	address  uint64
	original [4]byte
	// site is the line's index in its table for a line trap, and otherwise permanent.
	site int32
	// applied reports whether the memory differs from the original.
	applied bool
}

const permanent = -1

// patchTable lists all patches of an address space, by address. A permanent patch takes precedence over a line trap,
// and decisions about permanent patches ignore line traps, so a process behaves the same with and without these.
type patchTable struct {
	entries []patch
	// round is the listener's round in which the line traps were last set.
	round uint64
	// pending is the address of a line trap that is to be set again once the process has passed it, or 0.
	pending uint64
}

func (pt *patchTable) clone() *patchTable {
	return &patchTable{slices.Clone(pt.entries), pt.round, pt.pending}
}

// search returns the index of the first patch at or after an address, and reports whether it is at the address.
func (pt *patchTable) search(address uint64) (index int, found bool) {
	return slices.BinarySearchFunc(pt.entries, address, func(p patch, a uint64) int { return cmp.Compare(p.address, a) })
}

// within returns the bounds of the patches in a range of addresses.
func (pt *patchTable) within(address, size uint64) (first, end int) {
	first, _ = pt.search(address)
	end, _ = pt.search(address + size)
	return first, end
}

// forget drops the patches of code that has been replaced.
func (pt *patchTable) forget(address, size uint64) {
	first, end := pt.within(address, size)
	pt.entries = slices.Delete(pt.entries, first, end)
}

// undo restores the original bytes in a copy of the memory at an address.
func (pt *patchTable) undo(address uint64, b []byte, onlyLineTraps bool) {
	first, end := pt.within(address, uint64(len(b)))
	for _, p := range pt.entries[first:end] {
		if p.applied && (p.site != permanent || !onlyLineTraps) {
			copy(b[p.address-address:], p.original[:len(trapCode)])
		}
	}
}

// readCode is like Read, but does not show line traps.
func (p *Process) readCode(address uint64, b []byte) bool {
	ok := p.Read(address, b)
	p.patches.undo(address, b, true)
	return ok
}

// readOriginal is like Read, but shows no patch.
func (p *Process) readOriginal(address uint64, b []byte) bool {
	ok := p.Read(address, b)
	p.patches.undo(address, b, false)
	return ok
}

// patch overwrites a program's code permanently.
func (t *Thread) patch(address uint64, code []byte) {
	original := make([]byte, len(code))
	if t.readOriginal(address, original) { // code may be executable but not readable
		var added []patch
		for at := 0; at < len(code); at += len(trapCode) {
			p := patch{address: address + uint64(at), site: permanent, applied: true}
			copy(p.original[:len(trapCode)], original[at:])
			added = append(added, p)
		}
		first, end := t.patches.within(address, uint64(len(code)))
		t.patches.entries = slices.Replace(t.patches.entries, first, end, added...)
	}
	t.poke(address, code)
}

// unpatch removes the permanent patch at an address.
func (t *Thread) unpatch(address uint64) {
	if i, found := t.patches.search(address); found {
		t.poke(address, t.patches.entries[i].original[:len(trapCode)])
		t.patches.forget(address, uint64(len(trapCode)))
	}
}
