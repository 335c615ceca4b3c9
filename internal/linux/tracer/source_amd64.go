//go:build linux

package tracer

import (
	"bytes"

	"golang.org/x/sys/unix"

	"raftsim/internal/linux/source"
	"raftsim/internal/linux/tracer/inproc"
)

func goroutine(r *inproc.Registers) uint64 { return r.R14 }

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
