//go:build linux

package tracer

import (
	"debug/elf"

	"golang.org/x/sys/unix"
)

func cpuid(leaf, subleaf uint32) (a, b, c, d uint32)

func isTrap(s stop) bool { return s == stop(unix.SIGSEGV) }

func maskAuxv(_, value uint64) uint64 { return value }

func (t *Thread) prepareProgram(sites *fileSites, _ *elf.File, bias uint64) {
	t.mapThunks(regionEnd-thunkAreaSize, unix.MAP_FIXED_NOREPLACE)
	if sites.cputicks != 0 {
		t.patch(sites.cputicks+bias, virtualTicksRoutine.Code())
	}
	t.trapInstructions(sites.cputicks == 0)
}

func (*Thread) prepareLibrary(*fileSites, uint64) {}

// trapInstructions asks the kernel to make cpuid, and optionally rdtsc, fault. That covers generated code, which
// trapSites does not, but many CPUs and hypervisors cannot do it.
func (t *Thread) trapInstructions(rdtsc bool) {
	const archSetCPUID = 0x1012
	t.Inject(unix.SYS_ARCH_PRCTL, archSetCPUID, 0)
	if rdtsc {
		t.Inject(unix.SYS_PRCTL, unix.PR_SET_TSC, unix.PR_TSC_SIGSEGV)
	}
}

// emulateInstruction executes the next instruction if it is rdtsc, rdtscp or cpuid, and reports whether it was.
func (t *Thread) emulateInstruction() bool {
	r := &t.regs
	var code [3]byte
	if !t.Read(r.IP, code[:]) {
		return false
	}
	if code[0] == trapCode[0] {
		code[0] = codeCPUID[0]
	}
	switch {
	case string(code[:2]) == codeCPUID:
		a, b, c, d := maskedCPUID(uint32(r.AX), uint32(r.CX))
		r.AX, r.BX, r.CX, r.DX = uint64(a), uint64(b), uint64(c), uint64(d)
	case string(code[:]) == codeRDTSCP:
		r.IP++
		r.CX = 0
		fallthrough
	case string(code[:2]) == codeRDTSC:
		now := t.readCounter()
		r.AX, r.DX = uint64(uint32(now)), now>>32
	default:
		return false
	}
	r.IP += 2
	t.setRegs(r)
	return true
}

// maskedCPUID hides the core's identity and the features whose results vary between runs.
func maskedCPUID(leaf, subleaf uint32) (a, b, c, d uint32) {
	const apicID, rdrand, hle, rtm, rdseed, rdpid = 0xff << 24, 1 << 30, 1 << 4, 1 << 11, 1 << 18, 1 << 22
	a, b, c, d = cpuid(leaf, subleaf)
	switch {
	case leaf == 1:
		b &^= apicID
		c &^= rdrand
	case leaf == 7 && subleaf == 0:
		b &^= hle | rtm | rdseed
		c &^= rdpid
	case leaf == 0xb || leaf == 0x1f || leaf == 0x80000026: // topology, with the x2APIC ID in edx
		d = 0
	case leaf == 0x8000001e: // AMD's APIC, core and node IDs
		a, b, c = 0, b&^0xff, c&^0xff
	}
	return a, b, c, d
}
