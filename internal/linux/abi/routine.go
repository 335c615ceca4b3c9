package abi

import "unsafe"

// RoutineEnd is the little-endian word that follows the last instruction of a [Routine].
const RoutineEnd = 0x21444e45

// Routine is the address of assembly code that runs only as a copy, in a guest. The code must be position-independent
// and end with [RoutineEnd]. An assembly file sets such a variable with a DATA directive.
type Routine uintptr

// Code returns a copy of the routine's instructions, or nil on a platform for which it is not defined.
func (r Routine) Code() []byte {
	if r == 0 {
		return nil
	}
	start := *(*unsafe.Pointer)(unsafe.Pointer(&r))
	size := 0
	for *(*uint32)(unsafe.Add(start, size)) != RoutineEnd {
		size++
	}
	return append([]byte(nil), unsafe.Slice((*byte)(start), size)...)
}
