// Package auto forwards to raftsim/internal/campaign/mutation/auto.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package auto

import (
	context "context"
	mutants "raftsim/internal/campaign/mutation"
	impl "raftsim/internal/campaign/mutation/auto"
)

func Begin(ctx context.Context, h *mutants.Hunter, w *Woven) (*Hunt, error) {
	return impl.Begin(ctx, h, w)
}

type Change = impl.Change

const ChangeVariable = impl.ChangeVariable

const Equivalent = impl.Equivalent

func Equivalents() map[string]string { return impl.Equivalents() }

func Find(k *mutants.Compiler, packages []string) (*Woven, error) { return impl.Find(k, packages) }

type Hunt = impl.Hunt

const Killed = impl.Killed

func Packages() []string { return impl.Packages() }

const ReachedVariable = impl.ReachedVariable

type Result = impl.Result

type Results = impl.Results

func Resume(path string, w *Woven) (*Results, error) { return impl.Resume(path, w) }

type Score = impl.Score

func Sum(results []Result) (files []Score, all Score) { return impl.Sum(results) }

const Survived = impl.Survived

const Tested = impl.Tested

const Unreached = impl.Unreached

type Woven = impl.Woven
