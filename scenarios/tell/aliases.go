// Package tell forwards to raftsim/internal/explain.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package tell

import (
	builtin "raftsim/internal/builtin"
	judge "raftsim/internal/engine/verdict"
	impl "raftsim/internal/explain"
	script "raftsim/internal/model/script"
	sim "raftsim/sim"
)

func Again(sc *script.Scenario, o judge.Options, run func(judge.Options) judge.Result, r *judge.Result) *Replay {
	return impl.Again(sc, builtin.AsDefault(o), run, r)
}

type Chance = impl.Chance

func CheckDeterminism(o judge.Options, run func(judge.Options) judge.Result) *Difference {
	return impl.CheckDeterminism(builtin.AsDefault(o), run)
}

type Difference = impl.Difference

type Divergence = impl.Divergence

func Effects(o judge.Options, run func(judge.Options) judge.Result, event uint64) []string {
	return impl.Effects(builtin.AsDefault(o), run, event)
}

var ErrNoTrace = impl.ErrNoTrace

type Explanation = impl.Explanation

type ExplanationLine = impl.ExplanationLine

func IsTrace(text []byte) bool { return impl.IsTrace(text) }

type Odds = impl.Odds

func OpenTrace(path string) (*Trace, error) { return impl.OpenTrace(path) }

type Parallel = impl.Parallel

type Replay = impl.Replay

type Step = impl.Step

func Steps(o judge.Options, run func(judge.Options) judge.Result, to uint64) []Step {
	return impl.Steps(builtin.AsDefault(o), run, to)
}

type Trace = impl.Trace

func TraceEnd(r *judge.Result) string { return impl.TraceEnd(r) }

type TraceHead = impl.TraceHead

func TraceLine(e *sim.Event) string { return impl.TraceLine(e) }
