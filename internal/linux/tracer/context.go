//go:build linux && amd64

package tracer

import (
	"encoding/binary"
	"fmt"
	"unsafe"

	"golang.org/x/sys/cpu"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// The contexts of all threads follow the region in the shared file. Each process maps them at an address of its own.
const (
	maxContexts  = 16 << 10
	contextsSize = maxContexts * inproc.ContextSize
	// spareContext receives the vector registers of a thread that has exited.
	spareContext = 0

	// An XSAVE area starts with the x87 and SSE state. Its header lists the components that are not in their initial
	// state.
	legacySize, headerSize, legacyComponents = 512, 64, 0b11
)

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

func (tr *Tracer) context(index int) *inproc.Context {
	return (*inproc.Context)(unsafe.Pointer(&tr.region[regionSize+int64(index)*inproc.ContextSize]))
}

// newThread returns a thread with a free context, or nil if there is none.
func (p *Process) newThread() *Thread {
	tr := p.tracer
	index := len(tr.threads)
	if last := len(tr.freeContexts) - 1; last >= 0 {
		index, tr.freeContexts = tr.freeContexts[last], tr.freeContexts[:last]
	} else if index < maxContexts {
		tr.threads = append(tr.threads, nil)
	} else {
		p.fail(fmt.Errorf("the simulation reached the limit of %d threads", maxContexts))
		return nil
	}
	t := &Thread{Process: p, index: index, saved: (*unix.PtraceRegs)(unsafe.Pointer(tr.context(index)))}
	t.altStack.Flags = stackDisabled
	clear(tr.context(index).Vector[:legacySize+headerSize])
	tr.threads[index] = t
	return t
}

// Exit ends a thread, and frees its context.
func (t *Thread) Exit() {
	tr := t.tracer
	if tr.threads[t.index] != t {
		return
	}
	if t.live == t {
		t.live = nil
	}
	tr.threads[t.index], tr.freeContexts = nil, append(tr.freeContexts, t.index)
	t.saved = new(*t.saved) // the context may be reused
}

// Context returns the address of the thread's context in its process.
func (t *Thread) Context() uint64 { return t.contexts + uint64(t.index)*inproc.ContextSize }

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

// prepareSwitch sets the process up so that, once resumed, it switches to the thread's context and then continues or
// stops.
func (t *Thread) prepareSwitch(stop bool) {
	s := t.tracer.Shared
	s.Next, s.Stop, s.Parked = t.Context(), stop, false
	if t.live != nil {
		s.Live = t.live.Context()
	} else {
		s.Live = t.contexts + spareContext*inproc.ContextSize
		t.tracer.context(spareContext).GSBase = ^t.saved.Gs_base
	}
	switch {
	case t.position == parked:
	case t.live == t && !stop:
		t.setRegs(t.saved)
	default:
		r := t.baseRegs()
		r.Rip = inproc.SwitchAddress
		t.setRegs(&r)
	}
	t.position = elsewhere
}

// baseRegs returns registers with which the process can run the tracer's code. They keep the live segment bases.
func (t *Thread) baseRegs() unix.PtraceRegs {
	r := *t.saved
	if t.live != nil {
		r = *t.live.saved
	}
	r.Orig_rax, r.Rsp = noCall, 0 // the kernel refuses to change an alternate signal stack that is in use
	return r
}

// activate makes the thread the live one, for operations that the real kernel performs on its registers.
func (t *Thread) activate() {
	if t.live != t {
		t.prepareSwitch(true)
		t.resumeUntil(unix.PTRACE_CONT, stopCall)
		t.live, t.position = t, parked
	}
}

// load activates the thread, and puts its registers into the CPU.
func (t *Thread) load() {
	t.activate()
	t.setRegs(t.saved)
	t.position = elsewhere
}

// noteLive records the context that the process has switched to by itself.
func (t *Thread) noteLive() {
	index := (t.tracer.Shared.Live - t.contexts) / inproc.ContextSize
	threads := t.tracer.threads
	if index < uint64(len(threads)) && threads[index] != nil && threads[index].Process == t.Process {
		t.live = threads[index]
		return
	}
	t.live = t
	t.failOverwritten()
}

func (p *Process) failOverwritten() {
	p.fail(fmt.Errorf("the program replaced the simulator's memory at %#x", regionAddress))
}

// archPrctl executes that call for the live thread. A segment base is changed in the thread's context, where a switch
// finds it.
func (t *Thread) archPrctl(args [6]uint64) int64 {
	const setGS, setFS, requestPermission, enableShadowStack = 0x1001, 0x1002, 0x1023, 0x5001
	const addressSpace = 1<<47 - pageSize
	switch code := uint32(args[0]); {
	case code == requestPermission || code == enableShadowStack: // contexts hold neither AMX tiles nor a shadow stack
		return -int64(unix.EINVAL)
	case code != setFS && code != setGS:
		return t.Inject(unix.SYS_ARCH_PRCTL, args[:]...)
	case args[1] >= addressSpace:
		return -int64(unix.EPERM)
	case code == setFS:
		t.saved.Fs_base = args[1]
	default:
		t.saved.Gs_base = args[1]
	}
	return 0
}
