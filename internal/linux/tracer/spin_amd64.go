//go:build linux

package tracer

import (
	"golang.org/x/arch/x86/x86asm"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// state returns the registers without the traces of the latest stop.
func (t *Thread) state() inproc.Registers {
	const trapFlag, resumeFlag = 1 << 8, 1 << 16
	r := t.regs
	r.Flags &^= trapFlag | resumeFlag
	r.Call = noCall
	return r
}

// vectorRegisters returns the x87, SSE and AVX state.
func (t *Thread) vectorRegisters() []byte {
	const capacity = 16 << 10
	set := uintptr(unix.NT_X86_XSTATE)
	if vectorMask() == 0 { // without XSAVE, the kernel has only the x87 and SSE set
		set = unix.NT_PRFPREG
	}
	state := make([]byte, capacity)
	return state[:t.registerSet(unix.PTRACE_GETREGSET, set, state)]
}

// recordOperands adds the memory that the next instruction may change. It reports false if the instruction cannot be
// part of a spin loop, or would reveal that it is being stepped.
func (t *Thread) recordOperands(memory footprint) bool {
	code := make([]byte, 15)
	if !t.readCode(t.regs.IP, code) {
		code = code[:min(uint64(len(code)), pageSize-t.regs.IP%pageSize)]
		if !t.readCode(t.regs.IP, code) {
			return false
		}
	}
	inst, ok := decode(code)
	switch inst.Op {
	case x86asm.SYSCALL, x86asm.SYSENTER, x86asm.INT, x86asm.ICEBP, x86asm.PUSHF, x86asm.PUSHFQ, x86asm.POPF,
		x86asm.POPFQ, x86asm.CPUID, x86asm.RDTSC, x86asm.RDTSCP, x86asm.RDRAND:
		return false
	case x86asm.LEA, x86asm.NOP, x86asm.PREFETCHNTA, x86asm.PREFETCHT0, x86asm.PREFETCHT1, x86asm.PREFETCHT2,
		x86asm.PREFETCHW:
		return true
	case x86asm.PUSH, x86asm.CALL:
		ok = ok && t.record(memory, t.regs.SP-8, 8)
	}
	for _, arg := range inst.Args {
		if operand, isMemory := arg.(x86asm.Mem); isMemory {
			if isAVX(code[0]) && operand.Base == 0 && operand.Index == 0 { // the decoder leaves this base out
				operand.Base = x86asm.RIP
			}
			addr, known := t.address(operand, inst.Len)
			ok = ok && known && t.record(memory, addr, max(inst.MemBytes, 8))
		}
	}
	return ok
}

// isAVX reports whether an instruction's first byte is a VEX or EVEX prefix.
func isAVX(first byte) bool { return first == 0xc4 || first == 0xc5 || first == 0x62 }

// address computes the address of an operand of the next instruction, which has the given length.
func (t *Thread) address(m x86asm.Mem, length int) (addr uint64, ok bool) {
	r := &t.regs
	general := [...]uint64{
		r.AX, r.CX, r.DX, r.BX, r.SP, r.BP, r.SI, r.DI, r.R8, r.R9, r.R10, r.R11, r.R12, r.R13, r.R14, r.R15,
	}
	value := func(register x86asm.Reg) (uint64, bool) {
		if register >= x86asm.RAX && register <= x86asm.R15 {
			return general[register-x86asm.RAX], true
		}
		if register == x86asm.RIP {
			return r.IP + uint64(length), true
		}
		return 0, register == 0
	}
	base, baseKnown := value(m.Base)
	index, indexKnown := value(m.Index)
	addr = base + index*uint64(m.Scale) + uint64(m.Disp)
	switch m.Segment {
	case x86asm.FS:
		addr += r.FSBase
	case x86asm.GS:
		addr += r.GSBase
	}
	return addr, baseKnown && indexKnown
}

func (*Thread) emulateStep() bool { return false }

func (*Thread) preemptionPoint(_ []inproc.Registers, wanted int) int { return wanted }
