//go:build linux && (amd64 || arm64)

package tracer

import "golang.org/x/sys/unix"

// Each thread has an alternate signal stack of its own, but the real kernel knows only one per process. The tracer
// therefore executes sigaltstack itself, and installs a thread's stack before it runs a handler.

// signalStack is the kernel's stack_t.
type signalStack struct {
	Base     uint64
	Flags, _ uint32
	Size     uint64
}

const (
	stackInUse, stackDisabled, stackAutoDisarm = 1, 2, 1 << 31
)

func (t *Thread) onAltStack() bool {
	s, sp := t.altStack, t.saved.SP
	return s.Flags&stackAutoDisarm == 0 && sp > s.Base && sp-s.Base <= s.Size
}

// setAltStack returns 0 or a negated error number.
func (t *Thread) setAltStack(s signalStack) int64 {
	switch mode := s.Flags &^ stackAutoDisarm; {
	case t.onAltStack():
		return -int64(unix.EPERM)
	case mode > stackDisabled:
		return -int64(unix.EINVAL)
	case mode == stackDisabled:
		t.altStack = signalStack{Flags: s.Flags}
	case s.Size < minStackSize:
		return -int64(unix.ENOMEM)
	default:
		t.altStack = signalStack{Base: s.Base, Flags: s.Flags &^ stackInUse, Size: s.Size}
	}
	return 0
}

func (t *Thread) sigaltstack(next, previous uint64) int64 {
	old := t.altStack
	if t.onAltStack() {
		old.Flags |= stackInUse
	}
	if next != 0 {
		var s signalStack
		if !t.Read(next, Bytes(&s)) {
			return -int64(unix.EFAULT)
		}
		if result := t.setAltStack(s); result < 0 {
			return result
		}
	}
	if previous != 0 && !t.Write(previous, Bytes(&old)) {
		return -int64(unix.EFAULT)
	}
	return 0
}

func (t *Thread) installAltStack() {
	if t.realStack == nil || *t.realStack != t.altStack {
		t.realStack = new(t.altStack)
		t.require("sigaltstack", t.Inject(unix.SYS_SIGALTSTACK, t.tracer.scratch(Bytes(t.realStack))))
	}
}
