//go:build linux

package inproc

import "syscall"

const (
	// RegionAddress lies just below Go's heap, since Go programs start at the lowest addresses. It fits the smallest
	// address space, of 39 bits.
	RegionAddress = DataAddress - 0x10000
	// DataAddress is the end of the code. The tracer may use the 128 bytes that start there. The address is one run of
	// set bits, so that a thunk can add it to a register without needing another.
	DataAddress = 0x3f00000000
	// SpillOffset leads from DataAddress plus the number of a call to the place where a thunk has saved R16 and R17.
	SpillOffset   = 128
	SharedAddress = DataAddress + 1024

	// CallSize is the length of the system call instruction.
	CallSize = 4

	sysFstatat = syscall.SYS_FSTATAT
)

// Registers starts like the kernel's struct user_pt_regs.
type Registers struct {
	X             [31]uint64
	SP, IP, Flags uint64
	// Call is the number of the unanswered system call, or [NoCall].
	Call uint64
}

// Vectors is the kernel's struct user_fpsimd_state.
type Vectors struct {
	V          [32][2]uint64
	FPSR, FPCR uint32
	_          [2]uint32
}

// Context holds the registers of a thread that is not running. No arm64 instruction jumps to a variable address
// without using a register, so a thread is continued by rt_sigreturn, and its context is laid out as a signal frame.
// TLS, FPSR, FPCR and V are out of date while the context is [Shared.Live].
type Context struct {
	// TLS and direct take the place of the siginfo, which rt_sigreturn ignores. direct is the address of the SVC
	// instruction in the thunk of the latest redirected call.
	TLS, direct uint64
	_           [128 - 16 + 24]byte
	stackFlags  uint32
	_           [4 + 8 + 128 + 8 + 8]byte // the rest of uc_stack, an empty signal mask, padding and fault_address
	Registers                             // Call lies in padding
	magic, size uint32
	FPSR, FPCR  uint32
	V           [32][2]uint64
	_           [2]uint64 // ends the list of records
}

// Reset prepares the context for a new thread.
func (c *Context) Reset() {
	// rt_sigreturn ignores an invalid alternate stack, and so leaves the real one alone.
	const invalidStack, fpsimdMagic, fpsimdSize = 4, 0x46508001, 528
	*c = Context{stackFlags: invalidStack, magic: fpsimdMagic, size: fpsimdSize}
}

// CPU is empty, because the assembly routines keep all their state in contexts.
type CPU struct{}

// epollEvent is the kernel's struct epoll_event.
type epollEvent struct{ events, _, dataLow, dataHigh uint32 }

// Arg returns an argument of the unanswered call.
func (r *Registers) Arg(i int) uint64 { return r.X[i] }

// PrepareCall sets the registers that the next system call instruction reads.
func (r *Registers) PrepareCall(number uint64, a [6]uint64) {
	r.X[8] = number
	copy(r.X[:], a[:])
}

// Return answers the call.
func (r *Registers) Return(result int64) { r.X[0], r.Call = uint64(result), NoCall }

// Restart rewinds the thread, so that it makes the unanswered call again.
func (r *Registers) Restart() { r.IP, r.Call = r.IP-CallSize, NoCall }

// repeatDirectly makes the thread repeat a redirected call in its thunk, since a branch has replaced the original SVC.
func (c *Context) repeatDirectly() { c.IP, c.Call = c.direct, NoCall }
