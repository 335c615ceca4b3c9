//go:build linux

package tracer

import (
	"encoding/binary"
	"unsafe"

	"golang.org/x/sys/cpu"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// An XSAVE area starts with the x87 and SSE state. Its header lists the components that are not in their initial state.
const legacySize, headerSize, legacyComponents = 512, 64, 0b11

// vectorMask returns the XSAVE components that a thread can use without asking the kernel, or 0 if there is no XSAVE.
func vectorMask() uint32 {
	const sse, avx, avx512, apx = legacyComponents, 1 << 2, 7 << 5, 1 << 19
	if !cpu.X86.HasOSXSAVE {
		return 0
	}
	return sse | avx | avx512 | apx // the CPU ignores those that the kernel has not enabled
}

// hasBaseInstructions reports whether the kernel preserves the segment bases that user code writes.
func hasBaseInstructions() bool {
	const atHWCAP2, fsgsbase = 26, 1 << 1
	auxv, err := unix.Auxv()
	for _, pair := range auxv {
		if pair[0] == atHWCAP2 {
			return err == nil && pair[1]&fsgsbase != 0
		}
	}
	return false
}

func describeCPU(c *inproc.CPU) {
	c.VectorMask, c.HasBaseInstructions = vectorMask(), hasBaseInstructions()
}

func (t *Thread) loadRegs(r *inproc.Registers) { t.ptrace(unix.PTRACE_GETREGS, 0, unsafe.Pointer(r)) }

func (t *Thread) setRegs(r *inproc.Registers) { t.ptrace(unix.PTRACE_SETREGS, 0, unsafe.Pointer(r)) }

func callNumber(r *inproc.Registers) uint64 { return r.Call }

func (t *Thread) resetContext() { clear(t.tracer.context(t.index).Vector[:legacySize+headerSize]) }

// prepareSpare makes the switch load GSBase, which it skips if two contexts agree.
func (t *Thread) prepareSpare() { t.tracer.context(spareContext).GSBase = ^t.saved.GSBase }

func (t *Thread) setThreadPointer(tls uint64) { t.saved.FSBase = tls }

// inheritVectors gives a new thread the x87 and SSE state of its parent, which includes the rounding mode.
func (t *Thread) inheritVectors(parent *Thread) {
	area := &t.tracer.context(t.index).Vector
	if t.live == parent {
		t.ptrace(unix.PTRACE_GETFPREGS, 0, unsafe.Pointer(area))
		binary.LittleEndian.PutUint64(area[legacySize:], legacyComponents)
		return
	}
	from := &t.tracer.context(parent.index).Vector
	copy(area[:legacySize], from[:])
	area[legacySize] = from[legacySize] & legacyComponents
}

func (t *Thread) answerArchCall(call uint64, args [6]uint64) bool {
	if call != unix.SYS_ARCH_PRCTL {
		return false
	}
	t.Return(t.archPrctl(args))
	return true
}

// archPrctl executes that call for the live thread. A segment base is changed in the thread's context, where a switch
// finds it.
func (t *Thread) archPrctl(args [6]uint64) int64 {
	const setGS, setFS, requestPermission, enableShadowStack = 0x1001, 0x1002, 0x1023, 0x5001
	switch code := uint32(args[0]); {
	case code == requestPermission || code == enableShadowStack: // contexts hold neither AMX tiles nor a shadow stack
		return -int64(unix.EINVAL)
	case code != setFS && code != setGS:
		return t.Inject(unix.SYS_ARCH_PRCTL, args[:]...)
	case args[1] >= addressSpace-pageSize:
		return -int64(unix.EPERM)
	case code == setFS:
		t.saved.FSBase = args[1]
	default:
		t.saved.GSBase = args[1]
	}
	return 0
}
