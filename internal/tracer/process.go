//go:build linux && amd64

package tracer

import (
	"cmp"
	"debug/elf"
	"errors"
	"fmt"
	"os"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// StackSize is the stack limit of a process's first thread.
const StackSize = 8 << 20

// ErrRefused reports that the system does not permit tracing.
var ErrRefused = errors.New("tracing was refused")

// Program describes a process to start.
type Program struct {
	// File is an ELF executable.
	File *os.File
	// Loader, if set, replaces the dynamic loader that File names; see [LoaderPath].
	Loader    *os.File
	Args, Env []string
	// Random, User and Group replace the random bytes and the IDs in the auxiliary vector.
	Random      [16]byte
	User, Group uint64
}

// Process is a traced child of this process, and the only member of its process group.
type Process struct {
	tracer *Tracer
	pid    int
	reaped bool
	early  int // a new child whose first stop was collected while waiting for its parent
	err    error
	memory *os.File // see transferByFile
}

// Start executes a program and holds it before its first instruction.
func (tr *Tracer) Start(program Program) (*Thread, error) {
	image, err := parseProgram(program.File)
	var loader *elf.File
	if err == nil && program.Loader != nil {
		loader, err = parseLoader(program.Loader)
	}
	if err != nil {
		return nil, err
	}
	restore, _ := disableASLR()
	// The path is copied to the stack, so it must not depend on where the program is installed.
	pid, err := syscall.ForkExec("/proc/self/fd/1", program.Args, &syscall.ProcAttr{
		Dir:   "/",
		Env:   program.Env,
		Files: []uintptr{tr.file.Fd(), cmp.Or(program.Loader, program.File).Fd()},
		Sys:   &syscall.SysProcAttr{Ptrace: true, Setpgid: true, Pdeathsig: unix.SIGKILL},
	})
	p := &Process{tracer: tr, pid: pid, err: restore()}
	if errors.Is(err, unix.EPERM) || errors.Is(err, unix.ENOSYS) {
		return nil, fmt.Errorf("%w: ptrace: %w", ErrRefused, err)
	} else if err != nil {
		return nil, err
	}
	t := &Thread{Process: p, tid: pid}
	t.wait()
	p.check("ptrace", unix.PtraceSetOptions(pid, unix.PTRACE_O_EXITKILL|unix.PTRACE_O_TRACESECCOMP|
		unix.PTRACE_O_TRACECLONE|unix.PTRACE_O_TRACEFORK|unix.PTRACE_O_TRACESYSGOOD))
	t.loadRegs(&t.regs)
	t.Return(0)
	entry := t.patchAuxv(&program)
	t.enclose()
	t.Inject(unix.SYS_PRCTL, unix.PR_SET_NAME, tr.scratch([]byte("raftsim-guest\x00"))) // for ps and top
	if loader != nil {
		var ok bool
		if entry, ok = t.loadProgram(&program, image, loader, entry); !ok && p.err == nil {
			return nil, errors.Join(unix.ENOEXEC, p.Kill())
		}
	}
	t.trapProgram(program.File, image, entry)
	t.trapInstructions(!t.patchGo(image, entry))
	if p.err != nil {
		return nil, errors.Join(fmt.Errorf("%w: %w", ErrRefused, p.err), p.Kill())
	}
	return t, nil
}

// patchAuxv returns the program's entry point.
func (t *Thread) patchAuxv(program *Program) (entry uint64) {
	const atEntry, atUID, atEUID, atGID, atEGID, atRandom, atVDSO = 9, 11, 12, 13, 14, 25, 33
	t.eachAuxv(program, func(at, key, value uint64) {
		switch key {
		case atEntry:
			entry = value
		case atRandom:
			t.poke(value, program.Random[:])
		case atUID, atEUID:
			t.poke(at, Bytes(&program.User))
		case atGID, atEGID:
			t.poke(at, Bytes(&program.Group))
		case atVDSO:
			t.poke(at, Bytes(new(uint64(regionAddress))))
		}
	})
	return entry
}

// eachAuxv visits the auxiliary vector of a process that has not run yet. at is the address of the value.
func (t *Thread) eachAuxv(program *Program, visit func(at, key, value uint64)) {
	var pair struct{ key, value uint64 }
	at := t.regs.Rsp + 8*uint64(len(program.Args)+len(program.Env)+3)
	for ; t.Read(at, Bytes(&pair)) && pair.key != 0; at += 16 {
		visit(at+8, pair.key, pair.value)
	}
}

// enclose maps the shared region and installs the filter.
func (t *Thread) enclose() {
	const flags = unix.MAP_SHARED | unix.MAP_FIXED_NOREPLACE
	t.ptrace(unix.PTRACE_SETSIGMASK, 8, unsafe.Pointer(new(uint64)))
	// The first call borrows the entry point, because the region's own code is not mapped yet.
	original := make([]byte, len(injectCode))
	if !t.Read(t.regs.Rip, original) {
		t.check("reading the program's memory", unix.EPERM)
	}
	t.poke(t.regs.Rip, injectCode)
	t.require("mmap", t.injectAt(t.regs.Rip, unix.SYS_MMAP, regionAddress, pageSize, unix.PROT_READ|unix.PROT_EXEC, flags))
	t.poke(t.regs.Rip, original)
	t.require("mmap", t.Inject(unix.SYS_MMAP, regionAddress+pageSize, uint64(regionSize-pageSize),
		unix.PROT_READ|unix.PROT_WRITE, flags, 0, pageSize))
	t.require("prctl", t.Inject(unix.SYS_PRCTL, unix.PR_SET_NO_NEW_PRIVS, 1))
	t.require("seccomp", t.Inject(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW,
		regionAddress+filterOffset))
	t.installCarriers()
	t.startWatchdog()
}

func (p *Process) check(op string, err error) {
	if err != nil {
		p.fail(fmt.Errorf("%s: %w", op, err))
	}
}

func (p *Process) require(op string, result int64) {
	if result < 0 {
		p.check(op, unix.Errno(-result))
	}
}

func (p *Process) fail(err error) {
	if p.err == nil {
		p.err = err
	}
}

// Err returns the first error that occurred while controlling the process.
func (p *Process) Err() error { return p.err }

// Kill ends the process and waits until all its threads are gone.
func (p *Process) Kill() error { return errors.Join(p.reap(), p.closeMemory()) }

func (p *Process) reap() error {
	p.fail(os.ErrProcessDone)
	if p.reaped { // the ID may belong to another process by now
		return nil
	}
	if err := unix.Kill(p.pid, unix.SIGKILL); err != nil {
		return os.NewSyscallError("kill", err)
	}
	for !p.reaped {
		var status unix.WaitStatus
		id, err := unix.Wait4(-p.pid, &status, unix.WALL, nil)
		if err != nil && !errors.Is(err, unix.EINTR) {
			return os.NewSyscallError("wait4", err)
		}
		p.reaped = id == p.pid && !status.Stopped()
	}
	return nil
}

// Clone creates a thread or, without CLONE_THREAD, a process. The child is held at the return from the current call.
// Only the flags that concern memory are applied. It returns nil on failure; see [Process.Err].
func (t *Thread) Clone(flags, stack, tls uint64) *Thread {
	flags &= unix.CLONE_VM | unix.CLONE_THREAD | unix.CLONE_SETTLS
	sameProcess := flags&unix.CLONE_THREAD != 0
	if sameProcess {
		flags |= unix.CLONE_SIGHAND | unix.CLONE_FILES | unix.CLONE_FS
	} else {
		flags |= unix.CLONE_PARENT | uint64(unix.SIGCHLD)
	}
	id := t.Inject(unix.SYS_CLONE, flags, stack, 0, 0, tls)
	if t.require("clone", id); t.err != nil {
		return nil
	}
	child := &Thread{Process: t.Process, tid: int(id), regs: t.regs}
	if t.early != child.tid {
		child.wait()
	}
	t.early = 0
	child.Return(0)
	if stack != 0 {
		child.regs.Rsp = stack
	}
	if flags&unix.CLONE_SETTLS != 0 {
		child.regs.Fs_base = tls
	}
	if !sameProcess {
		child.require("setpgid", child.Inject(unix.SYS_SETPGID))
		child.Process = &Process{tracer: t.tracer, pid: child.tid, err: t.err}
		child.startWatchdog()
	}
	return child
}

// Exit ends a thread. The first thread only stays stopped, since Linux would report its exit after all others.
func (t *Thread) Exit() {
	if t.tid == t.pid {
		return
	}
	t.exiting = true
	t.regs.Orig_rax, t.dirty = unix.SYS_EXIT, true
	t.flush()
	t.resume(unix.PTRACE_CONT, 0)
}
