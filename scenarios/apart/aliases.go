// Package apart forwards to raftsim/internal/campaign/worker/subprocess.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package apart

import (
	exec "os/exec"
	impl "raftsim/internal/campaign/worker/subprocess"
	subject "raftsim/scenarios/subject"
)

func New(under *subject.Subject, start func() *exec.Cmd) *Players { return impl.New(under, start) }

type Players = impl.Players

func Serve(under *subject.Subject) { impl.Serve(under) }

const Variable = impl.Variable

func Wanted() bool { return impl.Wanted() }
