// Package guest forwards to raftsim/internal/hosts/wasi/guest.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package guest

import (
	wasi "raftsim/internal/hosts/wasi"
	impl "raftsim/internal/hosts/wasi/guest"
	testing "testing"
)

func Build(t testing.TB, dir string, flags ...string) string { return impl.Build(t, dir, flags...) }

func BuildTest(t testing.TB, dir string) string { return impl.BuildTest(t, dir) }

func Open(t testing.TB, dir string, memory uint64) *wasi.Program { return impl.Open(t, dir, memory) }
