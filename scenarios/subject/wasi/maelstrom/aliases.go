// Package maelstrom forwards to raftsim/internal/hosts/wasi/wasinode.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package maelstrom

import (
	wasi "raftsim/internal/hosts/wasi"
	impl "raftsim/internal/hosts/wasi/wasinode"
	subject "raftsim/scenarios/subject"
)

const Memory = impl.Memory

type Profile = impl.Profile

func Subject(name string, program *wasi.Program, args ...string) *subject.Subject {
	return impl.Subject(name, program, args...)
}

func SubjectWith(name string, program *wasi.Program, profile Profile, args ...string) *subject.Subject {
	return impl.SubjectWith(name, program, profile, args...)
}

const Testbed = impl.Testbed
