// Package seen forwards to raftsim/internal/campaign/fuzz/coverage.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package seen

import (
	impl "raftsim/internal/campaign/fuzz/coverage"
)

const Cases = impl.Cases

type Judge = impl.Judge

type Memory = impl.Memory

const MostStates = impl.MostStates

type Set = impl.Set

func Show(state uint64) { impl.Show(state) }
