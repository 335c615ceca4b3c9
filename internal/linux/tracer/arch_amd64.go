//go:build linux

package tracer

import (
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
	"raftsim/internal/linux/tracer/inproc"
)

const (
	auditArch = unix.AUDIT_ARCH_X86_64
	vdsoClock = "__vdso_clock_gettime"

	addressSpace uint64 = 1 << 47

	maxPageSize    = 4 << 10
	thunkAreaSize  = 16 << 10
	minStackSize   = 2048
	breakpointSize = 2 // as Go assembles it
)

var archCalls = []uint32{unix.SYS_ARCH_PRCTL}

// The assembly routines use these.
//
//lint:ignore U1000 staticcheck does not read assembly
const routineEnd, entryAddress, sharedAddress = abi.RoutineEnd, inproc.EntryAddress, inproc.SharedAddress
