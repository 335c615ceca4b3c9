//go:build linux && (amd64 || arm64)

package tracer

import (
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// A program's signal actions and masks never reach the real kernel. To run a handler, the tracer sends one of two
// carrier signals, lets the kernel build the frame, and then rewrites the frame and the registers.
const (
	carrier         = unix.SIGUSR1
	altStackCarrier = unix.SIGUSR2

	contextStackOffset = 16 // of uc_stack in ucontext_t
)

// Flags of an [Action].
const (
	ActionNoChildStop = 0x1
	ActionNoChildWait = 0x2
	ActionSiginfo     = 0x4
	ActionRestorer    = 0x04000000
	ActionOnStack     = 0x08000000
	ActionRestart     = 0x10000000
	ActionNoDefer     = 0x40000000
	ActionResetHand   = 0x80000000
)

// Action is the kernel's struct sigaction.
type Action = inproc.Action

// Siginfo is the kernel's siginfo_t. In a fault, PID and UID together hold the address.
type Siginfo struct {
	Signal, Errno, Code int32
	_                   int32
	PID, UID            int32
	Value               uint64 // or a child's status
	_                   [96]byte
}

func (t *Thread) installCarriers() {
	a := Action{Handler: regionAddress, Flags: ActionSiginfo | ActionRestorer | ActionNoDefer}
	t.require("rt_sigaction", t.Inject(unix.SYS_RT_SIGACTION, uint64(carrier), t.tracer.scratch(Bytes(&a)), 0, 8))
	a.Flags |= ActionOnStack
	t.require("rt_sigaction", t.Inject(unix.SYS_RT_SIGACTION, uint64(altStackCarrier), t.tracer.scratch(Bytes(&a)), 0, 8))
}

// EnterHandler moves the thread to the start of a signal handler, saving mask in the frame. The thread must not have
// an unanswered call. EnterHandler reports false if the stack has no space for the frame.
func (t *Thread) EnterHandler(a Action, info *Siginfo, mask uint64) bool {
	if t.err != nil {
		return true // Run returns the error
	}
	signal := carrier
	if a.Flags&ActionOnStack != 0 {
		signal = altStackCarrier
	}
	t.installAltStack()
	t.load()
	t.loop = 0
	t.check("tgkill", unix.Tgkill(t.pid, t.pid, signal))
	t.resumeUntil(unix.PTRACE_CONT, stop(signal))
	// A step into a handler stops before its first instruction.
	if t.resume(unix.PTRACE_SINGLESTEP, signal) != stopTrap {
		return t.err != nil
	}
	if t.altStack.Flags&stackAutoDisarm != 0 {
		t.altStack, t.realStack = signalStack{Flags: stackDisabled}, nil
	}
	r := t.saved
	t.loadRegs(r)
	t.Return(0)
	r.IP = a.Handler
	return t.linkHandler(a, info.Signal) && t.Write(r.Arg(1), Bytes(info)) &&
		t.Write(r.Arg(2)+contextMaskOffset, Bytes(&mask))
}

// LeaveHandler executes the current rt_sigreturn call. It returns the frame's mask, and whether the frame is valid.
func (t *Thread) LeaveHandler() (mask uint64, ok bool) {
	var stack signalStack
	context := t.saved.SP + frameContextOffset
	at := context + contextMaskOffset
	if !t.Read(at, Bytes(&mask)) || !t.Write(at, make([]byte, 8)) ||
		!t.Read(context+contextStackOffset, Bytes(&stack)) {
		return 0, false
	}
	if t.position != atCall || t.live != t { // the process has run other threads since
		t.Restart()
		t.load()
		t.resumeUntil(unix.PTRACE_CONT, stopCall)
	}
	if !t.finishSigreturn() {
		return 0, false
	}
	t.loadRegs(t.saved)
	t.position = elsewhere
	if t.setAltStack(stack); t.realStack != nil && (*t.realStack != t.altStack || stack.Base != t.altStack.Base) {
		t.realStack = nil
	}
	return mask, true
}
