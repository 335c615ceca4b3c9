//go:build linux

package inproc

import "syscall"

const (
	// RegionAddress lies below the usual load addresses.
	RegionAddress = 0x100000
	// DataAddress is the end of the code. The tracer may use the 128 bytes that start there.
	DataAddress   = RegionAddress + 0x6000
	SharedAddress = DataAddress + 128

	// CallSize is the length of the system call instruction.
	CallSize = 2

	sysFstatat = syscall.SYS_NEWFSTATAT
)

// Registers is the kernel's struct user_regs_struct.
type Registers struct {
	R15, R14, R13, R12, BP, BX, R11, R10, R9, R8, AX, CX, DX, SI, DI uint64
	// Call is the number of the unanswered system call, or [NoCall].
	Call, IP, CS, Flags, SP, SS, FSBase, GSBase, DS, ES, FS, GS uint64
}

// Context holds the registers of a thread that is not running.
type Context struct {
	Registers
	_ [5]uint64
	// Vector is an XSAVE area. It is out of date while the context is [Shared.Live].
	Vector [ContextSize - 256]byte
}

// CPU holds the state of the assembly routines.
type CPU struct {
	// HasBaseInstructions reports whether WRFSBASE may be used. VectorMask is the operand of XSAVE, or 0 for FXSAVE.
	HasBaseInstructions bool
	VectorMask          uint32
	Jump                uint64
	XMM                 [16][2]uint64
}

// epollEvent is the kernel's struct epoll_event, which is packed on this architecture.
type epollEvent struct{ events, dataLow, dataHigh uint32 }

// Arg returns an argument of the unanswered call.
func (r *Registers) Arg(i int) uint64 {
	switch i {
	case 0:
		return r.DI
	case 1:
		return r.SI
	case 2:
		return r.DX
	case 3:
		return r.R10
	case 4:
		return r.R8
	}
	return r.R9
}

// PrepareCall sets the registers that the next system call instruction reads.
func (r *Registers) PrepareCall(number uint64, a [6]uint64) {
	r.AX, r.DI, r.SI, r.DX, r.R10, r.R8, r.R9 = number, a[0], a[1], a[2], a[3], a[4], a[5]
}

// Return answers the call.
func (r *Registers) Return(result int64) { r.AX, r.Call = uint64(result), NoCall }

// Restart rewinds the thread, so that it makes the unanswered call again.
func (r *Registers) Restart() { r.IP, r.AX, r.Call = r.IP-CallSize, r.Call, NoCall }

// repeatDirectly makes the thread repeat a redirected call at its SYSCALL instruction, which is still in place.
func (c *Context) repeatDirectly() { c.Restart() }
