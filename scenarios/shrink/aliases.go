// Package shrink forwards to raftsim/internal/campaign/shrink.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package shrink

import (
	impl "raftsim/internal/campaign/shrink"
	scenarios "raftsim/scenarios"
)

const DefaultEvents = impl.DefaultEvents

const DefaultRuns = impl.DefaultRuns

var ErrPasses = impl.ErrPasses

type Minimum = impl.Minimum

type Options = impl.Options

func Shrink(f scenarios.File, seed uint64, o Options) (*Minimum, error) {
	return impl.Shrink(f, seed, o)
}

func Sound(text []byte, seed uint64) (bool, error) { return impl.Sound(text, seed) }
