//go:build linux

package tracer

import (
	"bytes"

	"golang.org/x/arch/x86/x86asm"
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/source"
	"raftsim/internal/linux/tracer/inproc"
)

func goroutine(r *inproc.Registers) uint64 { return r.R14 }

// framelessReturn returns the return address of a function that has not moved the stack pointer, or 0.
func (p *Process) framelessReturn(r *inproc.Registers) (address uint64) {
	if !p.Read(r.SP, Bytes(&address)) {
		return 0
	}
	return address
}

// describeInstruction leaves out the vector encodings, of which the decoder knows only some.
func describeInstruction(code []byte) source.Instruction {
	inst, ok := decode(code)
	if !ok || isAVX(code[0]) {
		return source.Instruction{}
	}
	d := source.Instruction{Size: inst.Len, Ends: inst.Op == x86asm.JMP || inst.Op == x86asm.RET}
	switch operand := inst.Args[0].(type) {
	case x86asm.Rel:
		d.Distance, d.Effect = int64(inst.Len)+int64(operand), !d.Ends
	case x86asm.Mem:
		reads := inst.Op == x86asm.CMP || inst.Op == x86asm.TEST || inst.Op == x86asm.NOP || d.Ends
		d.Effect = !reads && operand.Base != x86asm.RSP
	}
	d.Effect = d.Effect || inst.Op == x86asm.CALL || inst.Op == x86asm.RET
	return d
}

func (t *Thread) enterFunction(function, returnAddress, first, second uint64) bool {
	r := &t.regs
	r.IP, r.DI, r.SI, r.SP = function, first, second, r.SP-8
	return t.Write(r.SP, Bytes(&returnAddress))
}

func (t *Thread) registerSets(r *inproc.Registers, live bool) source.ThreadState {
	vector := bytes.Clone(t.tracer.context(t.index).Vector[:legacySize])
	if live {
		t.registerSet(unix.PTRACE_GETREGSET, unix.NT_PRFPREG, vector)
	}
	return source.ThreadState{General: Bytes(r), Vector: vector}
}
