//go:build linux && (amd64 || arm64)

package tracer

import (
	"fmt"
	"os"
	"strings"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Bytes returns the memory of a value that contains no pointers.
func Bytes[T any](v *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(v)), unsafe.Sizeof(*v)) }

// Read fills b from the process's memory, and reports whether the whole range was readable.
func (p *Process) Read(addr uint64, b []byte) bool {
	return p.transfer(unix.SYS_PROCESS_VM_READV, addr, b)
}

// Write copies b to the process's memory, and reports whether the whole range was writable.
func (p *Process) Write(addr uint64, b []byte) bool {
	return p.transfer(unix.SYS_PROCESS_VM_WRITEV, addr, b)
}

func (p *Process) transfer(call uintptr, addr uint64, b []byte) bool {
	if len(b) == 0 || p.reaped {
		return len(b) == 0
	}
	if p.tracer.procMemory {
		return p.transferByFile(call == unix.SYS_PROCESS_VM_WRITEV, addr, b)
	}
	local := unix.Iovec{Base: &b[0], Len: uint64(len(b))}
	remote := unix.RemoteIovec{Base: uintptr(addr), Len: len(b)}
	n, _, e := unix.RawSyscall6(call, uintptr(p.pid),
		uintptr(unsafe.Pointer(&local)), 1, uintptr(unsafe.Pointer(&remote)), 1, 0)
	if e == unix.EPERM || e == unix.ENOSYS {
		p.tracer.procMemory = true
		return p.transfer(call, addr, b)
	}
	return e == 0 && int(n) == len(b)
}

// transferByFile serves systems that permit ptrace but not process_vm_readv, such as Docker 20.10. It fails for
// unmapped memory, but ignores page protection.
func (p *Process) transferByFile(write bool, addr uint64, b []byte) bool {
	if p.memory == nil {
		file, err := os.OpenFile(fmt.Sprintf("/proc/%d/mem", p.pid), os.O_RDWR, 0)
		if err != nil {
			p.fail(err)
			return false
		}
		p.memory = file
	}
	access := p.memory.ReadAt
	if write {
		access = p.memory.WriteAt
	}
	_, err := access(b, int64(addr))
	return err == nil
}

func (p *Process) closeMemory() error {
	file := p.memory
	if file == nil {
		return nil
	}
	p.memory = nil
	return file.Close()
}

// poke writes regardless of page protection.
func (t *Thread) poke(addr uint64, b []byte) {
	_, err := unix.PtracePokeText(t.pid, uintptr(addr), b)
	t.check("patching the program", err)
}

// StackMapping returns the line of /proc/PID/maps that describes the first thread's stack.
func (p *Process) StackMapping() string {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", p.pid))
	p.check("reading the memory map", err)
	for line := range strings.Lines(string(text)) {
		if strings.HasSuffix(line, "[stack]\n") {
			return line
		}
	}
	return ""
}
