// Package meter forwards to raftsim/internal/hosts/wasi/meter.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package meter

import (
	impl "raftsim/internal/hosts/wasi/meter"
)

func Add(to, module []byte) (counted []byte, renewable bool, err error) { return impl.Add(to, module) }

const Fuel = impl.Fuel

func Global(k int) string { return impl.Global(k) }

const Start = impl.Start
