//go:build linux && (amd64 || arm64)

package tracer

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// Limits bound the real resources of each process.
type Limits struct {
	// Spin is the CPU time that a thread may use between two system calls or clock reads.
	Spin time.Duration
	// Memory is the resident size in bytes.
	Memory int64
}

// Tracer starts and controls processes. It and its processes may only be used on the goroutine that called [New],
// because Linux accepts ptrace requests from one thread only.
type Tracer struct {
	// Shared is mapped into every process.
	Shared *inproc.Shared
	// NoRedirects keeps every system call a stop. It must not change once a process has started.
	NoRedirects bool
	// Permit answers [inproc.Shared.Request]. If it returns false, the process stops with the write unanswered.
	Permit func(inproc.WriteRequest) bool

	limits Limits
	file   *os.File
	region []byte
	aslr   bool
	// threads holds the owner of each context, or nil.
	threads      []*Thread
	freeContexts []int
	// addressCap describes the inherited limits on virtual memory, if any.
	addressCap string
	// procMemory is set once process_vm_readv has turned out to be unavailable.
	procMemory bool
	// busy is the CPU time that watchdog ticks have counted since the last call of TakeBusy.
	busy time.Duration
}

// New creates a tracer. It locks the calling goroutine to its thread, and the thread to one CPU, until Close.
func New(limits Limits) (*Tracer, error) {
	if err := prepareProcess(); err != nil {
		return nil, err
	}
	capped, err := addressCap()
	if err != nil {
		return nil, err
	}
	tr := &Tracer{limits: limits, addressCap: capped, threads: make([]*Thread, spareContext+1)}
	if err := tr.mapRegion(); err != nil {
		return nil, fmt.Errorf("creating shared memory: %w", err)
	}
	runtime.LockOSThread()
	pin()
	restore, ok := disableASLR()
	tr.aslr = !ok
	if err := restore(); err != nil {
		return nil, errors.Join(err, tr.Close())
	}
	return tr, nil
}

// ASLR reports whether some addresses of processes are random, because the system refuses to turn that off.
func (tr *Tracer) ASLR() bool { return tr.aslr }

// Close releases the tracer. The caller must have killed all processes.
func (tr *Tracer) Close() error {
	defer runtime.UnlockOSThread()
	tr.Shared = nil
	return errors.Join(unpin(), unix.Munmap(tr.region), tr.file.Close())
}

// disableASLR affects the programs that the calling thread starts.
func disableASLR() (restore func() error, ok bool) {
	const addrNoRandomize = 0x40000
	old, _, e := unix.RawSyscall(unix.SYS_PERSONALITY, addrNoRandomize, 0, 0)
	if e != 0 {
		return func() error { return nil }, false
	}
	return func() error {
		if _, _, e := unix.RawSyscall(unix.SYS_PERSONALITY, old, 0, 0); e != 0 {
			return os.NewSyscallError("personality", e)
		}
		return nil
	}, true
}

var prepareProcess = sync.OnceValue(func() error {
	// Without SA_NOCLDSTOP, every ptrace stop would also run the Go runtime's SIGCHLD handler.
	var a Action
	_, _, e := unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(unix.SIGCHLD), 0, uintptr(unsafe.Pointer(&a)), 8, 0, 0)
	if e == 0 {
		a.Flags |= ActionNoChildStop
		_, _, e = unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(unix.SIGCHLD), uintptr(unsafe.Pointer(&a)), 0, 8, 0, 0)
	}
	if e != 0 {
		return os.NewSyscallError("rt_sigaction", e)
	}
	// The inherited stack limit decides where a program's mappings begin.
	var stack unix.Rlimit
	if err := unix.Getrlimit(unix.RLIMIT_STACK, &stack); err != nil {
		return os.NewSyscallError("getrlimit", err)
	}
	stack.Cur = min(StackSize, stack.Max)
	return os.NewSyscallError("setrlimit", unix.Setrlimit(unix.RLIMIT_STACK, &stack))
})
