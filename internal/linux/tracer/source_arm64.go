//go:build linux

package tracer

import (
	"encoding/binary"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/source"
	"raftsim/internal/linux/tracer/inproc"
)

func goroutine(r *inproc.Registers) uint64 { return r.X[28] }

// framelessReturn returns the return address of a function that has not moved the stack pointer.
func (*Process) framelessReturn(r *inproc.Registers) uint64 { return r.X[30] }

func describeInstruction(code []byte) source.Instruction {
	if len(code) < instructionSize {
		return source.Instruction{}
	}
	w, d := instruction(binary.LittleEndian.Uint32(code)), source.Instruction{Size: instructionSize}
	switch {
	case w.is(0xfc000000, 0x14000000): // B
		d.Distance, d.Ends = signExtend(w.bits(25, 0), 26)*instructionSize, true
	case w.is(0xff000000, 0x54000000) || w.is(0x7e000000, 0x34000000): // B.cond, CBZ, CBNZ
		d.Distance, d.Effect = signExtend(w.bits(23, 5), 19)*instructionSize, true
	case w.is(0x7e000000, 0x36000000): // TBZ, TBNZ
		d.Distance, d.Effect = signExtend(w.bits(18, 5), 14)*instructionSize, true
	case w.is(0xfc000000, 0x94000000) || w.is(0xfffffc1f, 0xd63f0000): // BL, BLR
		d.Effect = true
	case w.is(0xffbffc1f, 0xd61f0000): // BR, RET
		d.Effect, d.Ends = w.bits(22, 22) == 1, true
	case w.is(0x3b000000, 0x18000000) || w.is(0x3e800000, 0x38800000): // loads of literals, and with a sign
	case w.is(0x0a400000, 0x08000000): // stores
		d.Effect = w.bits(9, 5) != zeroOrSP
	}
	return d
}

func (t *Thread) enterFunction(function, returnAddress, first, second uint64) bool {
	r := &t.regs
	r.IP, r.X[0], r.X[1], r.X[30] = function, first, second, returnAddress
	return true
}

func (t *Thread) registerSets(r *inproc.Registers, live bool) source.ThreadState {
	c := t.tracer.context(t.index)
	vector, tls := inproc.Vectors{V: c.V, FPSR: c.FPSR, FPCR: c.FPCR}, c.TLS
	if live {
		t.registerSet(unix.PTRACE_GETREGSET, unix.NT_PRFPREG, Bytes(&vector))
		t.registerSet(unix.PTRACE_GETREGSET, unix.NT_ARM_TLS, Bytes(&tls))
	}
	return source.ThreadState{General: userRegisters(r), Vector: Bytes(&vector), TLS: Bytes(&tls)}
}
