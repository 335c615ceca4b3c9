//go:build linux && (amd64 || arm64)

package tracer

import (
	"debug/elf"

	"raftsim/internal/linux/source"
	"raftsim/internal/linux/tracer/inproc"
)

// architecture lists what the files named _amd64.go and _arm64.go provide for a thread. They also define:
//
//   - the constants of arch_amd64.go, and the offsets in a signal frame;
//   - findSites, which lists the instructions of a file to patch, and siteInPrologue and goArguments for Go's TLS;
//   - callNumber, goroutine, isTrap, maskAuxv, describeCPU, describeInstruction and restorerCode;
//   - in package inproc, [inproc.Registers] and [inproc.Context].
//
// The methods are called directly, since most run at every stop.
type architecture interface {
	// loadRegs reads the real thread's registers. setRegs writes them, and makes the kernel skip a pending call.
	loadRegs(*inproc.Registers)
	setRegs(*inproc.Registers)

	// resetContext prepares the context of a new thread, and inheritVectors copies to it what the parent's general
	// registers lack.
	resetContext()
	inheritVectors(parent *Thread)
	setThreadPointer(uint64)
	// prepareSpare prepares the context from which the process switches to this thread after another has exited.
	prepareSpare()
	// answerArchCall executes a call if it is one of archCalls, and reports whether it was.
	answerArchCall(call uint64, args [6]uint64) bool

	// linkHandler sets the first argument and the return address of a signal handler. finishSigreturn lets the kernel
	// execute the current rt_sigreturn. Both report whether the frame was valid.
	linkHandler(a Action, signal int32) bool
	finishSigreturn() bool

	// prepareProgram maps the program's thunk area, and hides what the CPU would reveal. bias is the distance by which
	// the program has been moved in memory.
	prepareProgram(sites *fileSites, image *elf.File, bias uint64)
	// prepareLibrary is called after code has been mapped at an address.
	prepareLibrary(sites *fileSites, address uint64)
	// patchMapping makes the instructions with varying results trap. emulateInstruction then executes the next
	// instruction, and reports whether it was one of them.
	patchMapping(*codeMapping)
	emulateInstruction() bool
	// emulatePrologue executes the instruction that the trap for TLS secrets has replaced.
	emulatePrologue(keyLogSite) bool
	// redirect makes the system call instruction at an address enter package inproc, and reports whether it could.
	redirect(m *codeMapping, address uint64) bool

	// state returns the general registers without the traces of the latest stop, and vectorRegisters the others.
	state() inproc.Registers
	vectorRegisters() []byte
	// recordOperands adds the memory that the next instruction may change, and reports whether the instruction can be
	// part of a spin loop.
	recordOperands(footprint) bool
	// emulateStep executes the next instruction if stepping would change its result, and reports whether it did.
	emulateStep() bool
	// preemptionPoint returns the index of the first state of a loop, from wanted on, at which other threads may run.
	preemptionPoint(states []inproc.Registers, wanted int) int

	// enterFunction sets the examined registers up for a call of a C function, and reports whether the stack had space.
	enterFunction(function, returnAddress, first, second uint64) bool
	// registerSets returns the registers for a core file, given the general ones and whether the rest is in the CPU.
	registerSets(r *inproc.Registers, live bool) source.ThreadState
}

var _ architecture = (*Thread)(nil)
