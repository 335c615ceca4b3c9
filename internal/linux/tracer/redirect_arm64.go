//go:build linux

package tracer

import (
	"debug/elf"
	"slices"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
)

// A branch to a thunk replaces the SVC instruction. The thunk enters package inproc, and has an SVC of its own for the
// calls that must be made directly.

const instructionSize = 4

// thunkRoutine ends with that SVC. A branch back and the address of the instruction after the original SVC follow.
var thunkRoutine abi.Routine

// branch encodes a jump, and reports whether the target is in reach.
func branch(from, to uint64) (code []byte, ok bool) {
	const opBranch, distanceBits = 0x14000000, 26
	distance := int64(to-from) / instructionSize
	word := opBranch | uint32(distance)&(1<<distanceBits-1)
	return Bytes(&word), signExtend(word, distanceBits) == distance
}

func signExtend(value uint32, bits int) int64 { return int64(value) << (64 - bits) >> (64 - bits) }

// divert replaces the instruction at an address by a thunk that executes body and then the next instruction. data
// follows the thunk. divert reports whether a thunk area was in reach.
func (t *Thread) divert(address uint64, body, data []byte) bool {
	for i := range t.redirects.areas {
		area := &t.redirects.areas[i]
		there, near := branch(address, area.next)
		back, nearBack := branch(area.next+uint64(len(body)), address+instructionSize)
		code := slices.Concat(body, back, data)
		if near && nearBack && area.next+uint64(len(code)) <= area.end {
			t.poke(area.next, code)
			t.patch(address, there)
			area.next += uint64(len(code))
			return true
		}
	}
	return false
}

func (t *Thread) redirect(_ *codeMapping, address uint64) bool {
	return t.divert(address, thunkRoutine.Code(), Bytes(new(address+instructionSize)))
}

// mapProgramThunks places the area right behind the program, where the kernel may have begun the brk area.
func (t *Thread) mapProgramThunks(image *elf.File, bias uint64) {
	var end uint64
	hasLoader := false
	for _, segment := range image.Progs {
		hasLoader = hasLoader || segment.Type == elf.PT_INTERP
		if segment.Type == elf.PT_LOAD {
			end = max(end, bias+segment.Vaddr+segment.Memsz)
		}
	}
	if image.Type == elf.ET_DYN && !hasLoader { // it lies among the libraries
		return
	}
	start := roundUp(end, maxPageSize)
	if brk := uint64(t.Inject(unix.SYS_BRK, 0)); brk >= end && brk < start+thunkAreaSize {
		t.Inject(unix.SYS_BRK, start+thunkAreaSize)
	}
	t.mapThunks(start, unix.MAP_FIXED)
}

// prepareLibrary adds an area below the library, unless it needs none or one is well within reach.
func (t *Thread) prepareLibrary(sites *fileSites, library uint64) {
	const halfReach = 64 << 20
	near := func(a thunkArea) bool { return max(a.end, library)-min(a.end, library) < halfReach }
	if len(sites.traps) > 0 && !slices.ContainsFunc(t.redirects.areas, near) {
		t.mapThunks(library-maxPageSize-thunkAreaSize, unix.MAP_FIXED_NOREPLACE) // the loader may have padded it
	}
}
