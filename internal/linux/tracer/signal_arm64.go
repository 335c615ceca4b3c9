//go:build linux

package tracer

import (
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/abi"
)

// The offsets of ucontext_t from the stack pointer at rt_sigreturn, and of uc_sigmask in it.
const frameContextOffset, contextMaskOffset = 128, 40

// restorerRoutine stands in for the one in the real vDSO, which most programs rely on.
var restorerRoutine abi.Routine

func restorerCode() []byte { return restorerRoutine.Code() }

func (t *Thread) linkHandler(a Action, signal int32) bool {
	const linkRegister = 30
	r := t.saved
	r.X[0], r.X[linkRegister] = uint64(signal), regionAddress+restorerOffset
	if a.Flags&ActionRestorer != 0 {
		r.X[linkRegister] = a.Restorer
	}
	return true
}

// finishSigreturn steps over the call. At the stop that PTRACE_SYSCALL causes, the kernel would hide R7.
func (t *Thread) finishSigreturn() bool {
	s := t.resume(unix.PTRACE_SINGLESTEP, 0)
	for s != stopTrap && s != stop(unix.SIGSEGV) && t.err == nil {
		s = t.resume(unix.PTRACE_SINGLESTEP, 0)
	}
	return s != stop(unix.SIGSEGV)
}
