// Package judge forwards to raftsim/internal/engine/verdict.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package judge

import (
	bufio "bufio"
	builtin "raftsim/internal/builtin"
	impl "raftsim/internal/engine/verdict"
	script "raftsim/internal/model/script"
	sim "raftsim/sim"
)

const Determinism = impl.Determinism

const Error = impl.Error

const ExpectedViolation = impl.ExpectedViolation

type Failure = impl.Failure

func FillFile(path string, fill func(*bufio.Writer) error) error { return impl.FillFile(path, fill) }

const HistoryFile = impl.HistoryFile

const Inconclusive = impl.Inconclusive

type Measurements = impl.Measurements

type Options = impl.Options

const Pass = impl.Pass

const PictureFile = impl.PictureFile

func PropertyOf(want script.Want) string { return impl.PropertyOf(want) }

type Result = impl.Result

type Run = impl.Run

func Scenario(path string, sc *script.Scenario, seed uint64, o Options, memory *sim.Memory) (res Result) {
	return impl.Scenario(path, sc, seed, builtin.AsDefault(o), memory)
}

const SometimesCheck = impl.SometimesCheck

const Stopped = impl.Stopped

type Unchecked = impl.Unchecked

type Verdict = impl.Verdict

const Violation = impl.Violation
