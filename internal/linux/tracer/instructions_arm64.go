//go:build linux

package tracer

import (
	"debug/elf"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// systemRegister holds the fields op0, op1, CRn, CRm and op2 of an MRS instruction.
type systemRegister uint16

const (
	midr, mpidr, processorFeatures systemRegister = 0xc000, 0xc005, 0xc020
	// lastID ends the identification registers, which start with midr. Linux emulates them, for the current core.
	lastID systemRegister = 0xc03f

	rndr, rndrrs                                systemRegister = 0xd920, 0xd921
	counterFrequency, counter, counterNoReorder systemRegister = 0xdf00, 0xdf02, 0xdf06
)

// varies reports whether the register must be emulated.
func (r systemRegister) varies() bool {
	return r >= midr && r <= lastID || r == rndr || r == rndrrs ||
		r == counterFrequency || r == counter || r == counterNoReorder
}

// isTrap includes SIGSEGV, with which the kernel reports a read of the counter.
func isTrap(s stop) bool { return s == stop(unix.SIGILL) || s == stop(unix.SIGSEGV) }

// maskAuxv hides the CPU's identification, and the features that vary between runs or whose state no context holds:
// random numbers, pointer authentication, memory tags, SVE, SME, and the flags DIT and SSBS.
func maskAuxv(key, value uint64) uint64 {
	const atHWCAP, atHWCAP2, atHWCAP3, atHWCAP4 = 16, 26, 29, 30
	const cpuid, sve, dit, throughFlagM = 1 << 11, 1 << 22, 1 << 24, 1<<28 - 1
	switch key {
	case atHWCAP:
		return value & throughFlagM &^ (cpuid | sve | dit)
	case atHWCAP2, atHWCAP3, atHWCAP4:
		return 0
	}
	return value
}

func (t *Thread) prepareProgram(_ *fileSites, image *elf.File, bias uint64) {
	t.mapProgramThunks(image, bias)
	if t.aboveLoader != 0 { // musl's loader is the whole C library
		t.mapThunks(t.aboveLoader, unix.MAP_FIXED)
	}
	// Since Linux 6.12 this traps the counter in generated code too, which findSites does not see.
	t.Inject(unix.SYS_PRCTL, unix.PR_SET_TSC, unix.PR_TSC_SIGSEGV)
	t.fixPointerKeys()
}

// fixPointerKeys replaces the keys of pointer authentication, which the kernel chooses at random for each program, and
// which would otherwise reach the stack in every signed return address.
func (t *Thread) fixPointerKeys() {
	const addressKeys = unix.PR_PAC_APIAKEY | unix.PR_PAC_APIBKEY | unix.PR_PAC_APDAKEY | unix.PR_PAC_APDBKEY
	const keySize = 16
	t.Inject(unix.SYS_PRCTL, unix.PR_PAC_SET_ENABLED_KEYS, addressKeys, 0) // since Linux 5.13
	var keys [4 * keySize]byte
	sets := [...]struct{ id, size uintptr }{{unix.NT_ARM_PACA_KEYS, 4 * keySize}, {unix.NT_ARM_PACG_KEYS, keySize}}
	for _, set := range sets {
		buffer := unix.Iovec{Base: &keys[0], Len: uint64(set.size)}
		_, _, e := unix.RawSyscall6(unix.SYS_PTRACE, unix.PTRACE_SETREGSET, uintptr(t.pid), set.id,
			uintptr(unsafe.Pointer(&buffer)), 0, 0)
		if e != 0 && e != unix.EINVAL { // which means that the CPU or the kernel lacks the keys
			t.lost(e)
		}
	}
}

// emulateInstruction executes the next instruction if it is one that findSites lists, and reports whether it was.
func (t *Thread) emulateInstruction() bool {
	r := &t.regs
	w, ok := t.instructionAt(r.IP)
	switch {
	case !ok:
		return false
	case w.isStoreExclusive():
		return t.replaceStoreExclusive(w)
	case !w.systemRegister().varies():
		return t.restoreStoreExclusive()
	}
	setValue(r, w.target(), t.readRegister(w.systemRegister()))
	r.IP += instructionSize
	t.setRegs(r)
	return true
}

// readRegister describes a CPU of no particular vendor, without optional features.
func (t *Thread) readRegister(register systemRegister) uint64 {
	const conditionFlags = 0xf << 28
	switch register {
	case counter, counterNoReorder:
		return t.readCounter()
	case counterFrequency:
		return uint64(time.Second)
	case rndr, rndrrs:
		t.regs.Flags &^= conditionFlags // success
		return t.random.Uint64()
	case midr:
		return 0xf << 16 // the features are in the other registers
	case mpidr:
		return 1 << 31
	case processorFeatures:
		return 0x11 // 64-bit only, with floating point and SIMD
	}
	return 0
}
