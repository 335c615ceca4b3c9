//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// The contexts of all threads follow the region in the shared file. Each process maps them at an address of its own.
const (
	maxContexts  = 16 << 10
	contextsSize = maxContexts * inproc.ContextSize
	// spareContext receives the vector registers of a thread that has exited.
	spareContext = 0
)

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
	t := &Thread{Process: p, index: index, saved: &tr.context(index).Registers}
	t.altStack.Flags = stackDisabled
	t.resetContext()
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

// prepareSwitch sets the process up so that, once resumed, it switches to the thread's context and then continues or
// stops.
func (t *Thread) prepareSwitch(stop bool) {
	s := t.tracer.Shared
	s.Next, s.Stop, s.Parked = t.Context(), stop, false
	if t.live != nil {
		s.Live = t.live.Context()
	} else {
		s.Live = t.contexts + spareContext*inproc.ContextSize
		t.prepareSpare()
	}
	switch {
	case t.position == parked:
	case t.live == t && !stop:
		t.setRegs(t.saved)
	default:
		r := t.baseRegs()
		r.IP = inproc.SwitchAddress
		t.setRegs(&r)
	}
	t.position = elsewhere
}

// baseRegs returns registers with which the process can run the tracer's code. They keep the live thread pointer.
func (t *Thread) baseRegs() inproc.Registers {
	r := *t.saved
	if t.live != nil {
		r = *t.live.saved
	}
	r.Call, r.SP = noCall, 0 // the kernel refuses to change an alternate signal stack that is in use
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
