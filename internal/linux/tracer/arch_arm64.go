//go:build linux

package tracer

import (
	"math/bits"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/tracer/inproc"
)

const (
	auditArch = unix.AUDIT_ARCH_AARCH64
	vdsoClock = "__kernel_clock_gettime"

	maxPageSize    = 64 << 10
	thunkAreaSize  = 128 << 10
	minStackSize   = 5120
	breakpointSize = instructionSize
)

var archCalls []uint32

// addressSpace has from 39 to 48 bits, depending on the kernel's configuration. The first stack lies near its end.
var addressSpace = func() uint64 {
	const atRandom = 25 // points into that stack
	auxv, err := unix.Auxv()
	for _, pair := range auxv {
		if pair[0] == atRandom && err == nil {
			return 1 << bits.Len64(uint64(pair[1]))
		}
	}
	return 1 << 48
}()

// The assembly routines use these.
const (
	routineEnd, entryAddress = abi.RoutineEnd, inproc.EntryAddress
	dataAddress, spillOffset = inproc.DataAddress, inproc.SpillOffset
)
