//go:build linux

package tracer

import (
	"golang.org/x/sys/unix"

	"raftsim/internal/linux/source"
	"raftsim/internal/linux/tracer/inproc"
)

func goroutine(r *inproc.Registers) uint64 { return r.X[28] }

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
