//go:build linux && amd64

package tracer

import (
	"bytes"
	"unsafe"

	"golang.org/x/arch/x86/x86asm"
	"golang.org/x/sys/unix"
)

// A thread that waits for another by spinning on memory makes no system call, and must be preempted. Real time decides
// when the tracer looks for such a loop, but not the outcome:
//
//  1. A loop counts only if the registers and all memory that it touches return to the same values. Nothing else runs
//     meanwhile, so the loop is endless and every run finds it sooner or later.
//  2. The thread is then stepped to a state that depends only on the loop, not on the number of turns it has made.
//
// A loop that counts its turns never repeats a state, and runs into [Limits.Spin].

// maxLoop is the number of instructions in the longest loop that is recognized.
const maxLoop = 2048

// footprint holds the value that each byte had when a loop first touched it.
type footprint map[uint64]byte

// preemptSpin steps through at most limit instructions. If they form an endless loop, it leaves the thread at a
// reproducible point in it and returns its length. Otherwise it returns 0.
func (t *Thread) preemptSpin(limit int) int {
	states := t.findLoop(limit)
	anchor := anchorOf(states)
	if anchor < 0 {
		return 0
	}
	t.noteLive()
	// The point varies, because the loop may hold a lock in part of each turn, or be unable to take a signal there.
	t.live.preemptions++
	const goldenRatio = 0x9e3779b9
	shift := int(uint64(t.live.preemptions*goldenRatio) * uint64(len(states)) >> 32)
	for range (anchor + shift) % len(states) {
		if !t.step() {
			return 0
		}
	}
	return len(states)
}

// findLoop returns the registers before each instruction of one turn, or nil if the state does not repeat.
func (t *Thread) findLoop(limit int) (states []unix.PtraceRegs) {
	memory, vectors := footprint{}, t.vectorRegisters()
	for len(states) < limit && t.recordOperands(memory) {
		states = append(states, t.state())
		if !t.step() {
			break
		}
		if t.state() == states[0] && t.matches(memory) && bytes.Equal(vectors, t.vectorRegisters()) {
			return states
		}
	}
	return nil
}

// anchorOf returns the index of the least state that occurs only once, or -1.
func anchorOf(states []unix.PtraceRegs) int {
	counts := map[unix.PtraceRegs]int{}
	for _, state := range states {
		counts[state]++
	}
	anchor := -1
	for i := range states {
		if counts[states[i]] == 1 && (anchor < 0 || bytes.Compare(Bytes(&states[i]), Bytes(&states[anchor])) < 0) {
			anchor = i
		}
	}
	return anchor
}

// state returns the registers without the traces of the latest stop.
func (t *Thread) state() unix.PtraceRegs {
	const trapFlag, resumeFlag = 1 << 8, 1 << 16
	r := t.regs
	r.Eflags &^= trapFlag | resumeFlag
	r.Orig_rax = noCall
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
	buffer := unix.Iovec{Base: &state[0], Len: capacity}
	t.ptrace(unix.PTRACE_GETREGSET, set, unsafe.Pointer(&buffer))
	return state[:buffer.Len]
}

// step executes one instruction, and reports whether it completed. One that faults does so again when resumed.
func (t *Thread) step() bool {
	s := t.resume(unix.PTRACE_SINGLESTEP, 0)
	for s == stopTick {
		s = t.resume(unix.PTRACE_SINGLESTEP, 0)
	}
	t.loadRegs(&t.regs)
	return s == stopTrap
}

// recordOperands adds the memory that the next instruction may change. It reports false if the instruction cannot be
// part of a spin loop, or would reveal that it is being stepped.
func (t *Thread) recordOperands(memory footprint) bool {
	code := make([]byte, 15)
	if !t.Read(t.regs.Rip, code) {
		code = code[:min(uint64(len(code)), pageSize-t.regs.Rip%pageSize)]
		if !t.Read(t.regs.Rip, code) {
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
		ok = ok && t.record(memory, t.regs.Rsp-8, 8)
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

// record adds the readable bytes of a range, and reports whether there are any. If not, the instruction either faults
// or has an operand that was misunderstood.
func (t *Thread) record(memory footprint, start uint64, size int) bool {
	addr := start
	for end := start + uint64(size); addr < end; {
		part := make([]byte, min(end-addr, pageSize-addr%pageSize))
		if !t.Read(addr, part) {
			break
		}
		for _, b := range part {
			if _, seen := memory[addr]; !seen {
				memory[addr] = b
			}
			addr++
		}
	}
	return addr > start
}

// matches reports whether all recorded bytes have their first values again.
func (t *Thread) matches(memory footprint) bool {
	type word [8]byte
	words := map[uint64]*word{}
	// determinism: any changed byte gives the same answer
	for addr, want := range memory {
		aligned := addr &^ 7
		if words[aligned] == nil {
			words[aligned] = new(word)
			if !t.Read(aligned, words[aligned][:]) {
				return false
			}
		}
		if words[aligned][addr-aligned] != want {
			return false
		}
	}
	return true
}

// address computes the address of an operand of the next instruction, which has the given length.
func (t *Thread) address(m x86asm.Mem, length int) (addr uint64, ok bool) {
	r := &t.regs
	general := [...]uint64{
		r.Rax, r.Rcx, r.Rdx, r.Rbx, r.Rsp, r.Rbp, r.Rsi, r.Rdi, r.R8, r.R9, r.R10, r.R11, r.R12, r.R13, r.R14, r.R15,
	}
	value := func(register x86asm.Reg) (uint64, bool) {
		if register >= x86asm.RAX && register <= x86asm.R15 {
			return general[register-x86asm.RAX], true
		}
		if register == x86asm.RIP {
			return r.Rip + uint64(length), true
		}
		return 0, register == 0
	}
	base, baseKnown := value(m.Base)
	index, indexKnown := value(m.Index)
	addr = base + index*uint64(m.Scale) + uint64(m.Disp)
	switch m.Segment {
	case x86asm.FS:
		addr += r.Fs_base
	case x86asm.GS:
		addr += r.Gs_base
	}
	return addr, baseKnown && indexKnown
}
