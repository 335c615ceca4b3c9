//go:build linux

package tracer

import (
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// singleStepFlag is a bit of PSTATE that only the kernel's stepping sets.
const singleStepFlag = 1 << 21

func describeCPU(*inproc.CPU) {}

// userRegisters returns the part that the kernel knows.
func userRegisters(r *inproc.Registers) []byte { return Bytes(r)[:unsafe.Offsetof(r.Call)] }

func (t *Thread) loadRegs(r *inproc.Registers) {
	t.registerSet(unix.PTRACE_GETREGSET, unix.NT_PRSTATUS, userRegisters(r))
	r.Flags &^= singleStepFlag
	r.Call = noCall
}

func (t *Thread) setRegs(r *inproc.Registers) {
	t.registerSet(unix.PTRACE_SETREGSET, unix.NT_PRSTATUS, userRegisters(r))
	t.registerSet(unix.PTRACE_SETREGSET, unix.NT_ARM_SYSTEM_CALL, Bytes(new(int32(-1))))
}

// callNumber ignores the upper half of R8, as the kernel does.
func callNumber(r *inproc.Registers) uint64 { return uint64(uint32(r.X[8])) }

func (t *Thread) resetContext() { t.tracer.context(t.index).Reset() }

func (*Thread) prepareSpare() {}

func (t *Thread) setThreadPointer(tls uint64) {
	if t.live == t {
		t.registerSet(unix.PTRACE_SETREGSET, unix.NT_ARM_TLS, Bytes(&tls))
	}
	t.tracer.context(t.index).TLS = tls
}

// inheritVectors gives a new thread the floating-point state and the thread pointer of its parent.
func (t *Thread) inheritVectors(parent *Thread) {
	to, from := t.tracer.context(t.index), t.tracer.context(parent.index)
	if t.live != parent {
		to.TLS, to.FPSR, to.FPCR, to.V = from.TLS, from.FPSR, from.FPCR, from.V
		return
	}
	var live inproc.Vectors
	t.registerSet(unix.PTRACE_GETREGSET, unix.NT_PRFPREG, Bytes(&live))
	t.registerSet(unix.PTRACE_GETREGSET, unix.NT_ARM_TLS, Bytes(&to.TLS))
	to.FPSR, to.FPCR, to.V = live.FPSR, live.FPCR, live.V
}

func (*Thread) answerArchCall(uint64, [6]uint64) bool { return false }
