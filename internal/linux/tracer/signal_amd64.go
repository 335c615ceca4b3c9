//go:build linux

package tracer

import "golang.org/x/sys/unix"

// The offsets of ucontext_t from the stack pointer at rt_sigreturn, and of uc_sigmask in it.
const frameContextOffset, contextMaskOffset = 0, 296

// restorerCode returns nothing, because every program brings its own restorer.
func restorerCode() []byte { return nil }

func (t *Thread) linkHandler(a Action, signal int32) bool {
	t.saved.DI = uint64(signal)
	return t.Write(t.saved.SP, Bytes(&a.Restorer))
}

func (t *Thread) finishSigreturn() bool {
	const stopCallEnd = stopTrap | 0x80
	t.resumeUntil(unix.PTRACE_SYSCALL, stopCallEnd)
	return true // a bad frame raises SIGSEGV when the thread continues
}
