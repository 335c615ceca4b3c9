//go:build linux && amd64

package tracer

import (
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/tracer/inproc"
)

// trapCost is the share of [inproc.Shared.Budget] that an emulated rdtsc takes.
const trapCost = 16

func cpuid(leaf, subleaf uint32) (a, b, c, d uint32)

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
	if !t.Read(r.Rip, code[:]) {
		return false
	}
	if code[0] == opCLI {
		code[0] = codeCPUID[0]
	}
	switch {
	case string(code[:2]) == codeCPUID:
		a, b, c, d := maskedCPUID(uint32(r.Rax), uint32(r.Rcx))
		r.Rax, r.Rbx, r.Rcx, r.Rdx = uint64(a), uint64(b), uint64(c), uint64(d)
	case string(code[:]) == codeRDTSCP:
		r.Rip++
		r.Rcx = 0
		fallthrough
	case string(code[:2]) == codeRDTSC:
		shared := t.tracer.Shared
		shared.Now += inproc.ClockCost
		shared.Budget -= trapCost
		r.Rax, r.Rdx = uint64(uint32(shared.Now)), uint64(shared.Now>>32)
	default:
		return false
	}
	r.Rip += 2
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
