// Package exec forwards to raftsim/internal/hosts/wasi/exec.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package exec

import (
	io "io"
	impl "raftsim/internal/hosts/wasi/exec"
)

type Command = impl.Command

type Files = impl.Files

func GuestPath(name string) string { return impl.GuestPath(name) }

type Input = impl.Input

func NewFiles() *Files { return impl.NewFiles() }

func NewInput(r io.Reader) *Input { return impl.NewInput(r) }

type Outcome = impl.Outcome
