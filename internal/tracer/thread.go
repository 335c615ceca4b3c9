//go:build linux && amd64

package tracer

import (
	"fmt"
	"math"
	"os"
	"slices"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// stop is the reason for a ptrace stop: bits 8 and up of a wait status.
type stop int

const (
	stopGone    stop = -1
	stopTrap         = stop(unix.SIGTRAP)
	stopTick         = stop(unix.SIGSTOP)
	stopCall         = stopTrap | unix.PTRACE_EVENT_SECCOMP<<8
	stopCallEnd      = stopTrap | 0x80
)

// noCall in orig_rax makes the kernel skip the current call.
const noCall = math.MaxUint64

// Thread is a traced thread. It is stopped except during a call of one of its methods.
type Thread struct {
	*Process
	tid     int
	regs    unix.PtraceRegs
	dirty   bool // regs differs from the real registers
	exiting bool
	// loop is the length of the spin loop in which the thread is stopped, or 0.
	loop        int
	preemptions uint32
}

// Call returns the system call at which the thread has stopped.
func (t *Thread) Call() (number uint64, args [6]uint64) {
	r := &t.regs
	return r.Orig_rax, [6]uint64{r.Rdi, r.Rsi, r.Rdx, r.R10, r.R8, r.R9}
}

// Return skips the current call and sets its result. Without Return or Restart, the real kernel executes the call.
func (t *Thread) Return(result int64) {
	t.regs.Orig_rax, t.regs.Rax, t.dirty = noCall, uint64(result), true
}

// Restart skips the current call and rewinds the thread so that it makes the call again.
func (t *Thread) Restart() {
	t.regs.Rip -= 2
	t.Return(int64(t.regs.Orig_rax))
}

// Stop is the reason why [Thread.Run] returned. The zero value means a system call.
type Stop struct {
	// Fault is set if an instruction faulted.
	Fault *Siginfo
	// Loop, unless zero, is the number of instructions in the spin loop at which the thread was preempted.
	Loop int
}

// Address returns the address of the next instruction.
func (t *Thread) Address() uint64 { return t.regs.Rip }

// Run resumes the thread until its next system call, until an instruction faults, or until it spins.
func (t *Thread) Run() (Stop, error) {
	if t.loop > 0 && !t.dirty { // most likely it still spins
		if t.loop = t.preemptSpin(t.loop); t.loop > 0 {
			return Stop{Loop: t.loop}, t.err
		}
	}
	t.loop = 0
	for ticks := 0; t.err == nil; {
		t.flush()
		if t.allocates() {
			t.runAllocation()
			continue
		}
		s := t.resume(unix.PTRACE_CONT, 0)
		t.loadRegs(&t.regs)
		switch s {
		case stopCall, stopGone:
			if !t.hiddenStop() {
				return Stop{}, t.err
			}
		case stopTick:
			ticks++
			t.checkLimits(time.Duration(ticks) * tickInterval)
			t.regs.Orig_rax = noCall // a call that the filter allowed may just have returned
			// Stepping is slow, so its share of a long computation is kept small.
			if ticks > 1 && ticks&(ticks-1) == 0 {
				if t.loop = t.preemptSpin(min(64*ticks, maxLoop)); t.loop > 0 {
					return Stop{Loop: t.loop}, t.err
				}
			}
		default:
			info := new(Siginfo)
			t.ptrace(unix.PTRACE_GETSIGINFO, 0, unsafe.Pointer(info))
			switch {
			case info.Code <= 0: // a signal from outside the simulation, which is dropped
				t.regs.Orig_rax = noCall
			case s != stop(unix.SIGSEGV) || !t.emulateInstruction():
				return Stop{Fault: info}, t.err
			case t.tracer.Shared.Budget < 0: // it waits by watching the time stamp counter
				return Stop{Loop: 1}, t.err
			}
		}
	}
	return Stop{}, t.err
}

// Inject makes a real, non-blocking system call in the thread. It returns the result or a negated error number.
func (t *Thread) Inject(number uint64, args ...uint64) int64 {
	return t.injectAt(regionAddress+injectOffset, number, args...)
}

func (t *Thread) injectAt(code, number uint64, args ...uint64) int64 {
	var a [6]uint64
	copy(a[:], args)
	r := t.regs
	r.Rip, r.Orig_rax, r.Rax = code, noCall, number
	r.Rdi, r.Rsi, r.Rdx, r.R10, r.R8, r.R9 = a[0], a[1], a[2], a[3], a[4], a[5]
	t.ptrace(unix.PTRACE_SETREGS, 0, unsafe.Pointer(&r))
	t.dirty = true
	t.resumeUntil(unix.PTRACE_CONT, stopCall, stopTrap)
	if t.loadRegs(&r); t.err != nil {
		return -int64(unix.ESRCH)
	}
	t.checkAllocation(number, a, int64(r.Rdi))
	return int64(r.Rdi)
}

func (t *Thread) ptrace(request, addr uintptr, data unsafe.Pointer) {
	if t.err != nil {
		return
	}
	if _, _, e := unix.RawSyscall6(unix.SYS_PTRACE, request, uintptr(t.tid), addr, uintptr(data), 0, 0); e != 0 {
		t.lost(e)
	}
}

func (t *Thread) lost(cause error) {
	t.check("lost control of the process, which may have been killed from outside or for lack of memory", cause)
}

func (t *Thread) loadRegs(r *unix.PtraceRegs) { t.ptrace(unix.PTRACE_GETREGS, 0, unsafe.Pointer(r)) }

func (t *Thread) flush() {
	if t.dirty {
		t.ptrace(unix.PTRACE_SETREGS, 0, unsafe.Pointer(&t.regs))
		t.dirty = false
	}
}

func (t *Thread) resume(request uintptr, signal unix.Signal) stop {
	if t.err != nil {
		return stopGone
	}
	if _, _, e := unix.RawSyscall6(unix.SYS_PTRACE, request, uintptr(t.tid), 0, uintptr(signal), 0, 0); e != 0 {
		t.lost(e)
		return stopGone
	}
	return t.wait()
}

// resumeUntil skips watchdog ticks and clone events.
func (t *Thread) resumeUntil(request uintptr, wanted ...stop) {
	for t.err == nil {
		switch s := t.resume(request, 0); {
		case slices.Contains(wanted, s):
			return
		case s == stopTick:
			t.checkLimits(0)
		case s == stop(unix.SIGSEGV) || s == stop(unix.SIGILL):
			t.fail(fmt.Errorf("the program replaced the simulator's memory at %#x", regionAddress))
		}
	}
}

// wait bypasses the Go scheduler, which would otherwise hand this thread's work to another on most stops. Watchdog
// ticks bound how long that can delay a garbage collection.
func (t *Thread) wait() stop {
	target := t.tid
	if target == t.pid {
		target = -target // if the process is killed, its first thread is reported only after all others
	}
	for {
		var status unix.WaitStatus
		id, _, e := unix.RawSyscall6(unix.SYS_WAIT4, uintptr(target), uintptr(unsafe.Pointer(&status)),
			unix.WALL|unix.WNOTHREAD, 0, 0, 0)
		switch {
		case e == unix.EINTR:
			continue
		case e != 0:
			t.lost(e)
		case status.Stopped() && int(id) != t.tid:
			t.early = int(id)
			continue
		case status.Stopped():
			return stop(status >> 8)
		case !t.exiting:
			t.reaped = int(id) == t.pid
			t.lost(os.ErrProcessDone)
		}
		return stopGone
	}
}
