// Package bench forwards to raftsim/internal/campaign/bench.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package bench

import (
	impl "raftsim/internal/campaign/bench"
)

type Figures = impl.Figures

type Workload = impl.Workload

func Workloads() []Workload { return impl.Workloads() }
