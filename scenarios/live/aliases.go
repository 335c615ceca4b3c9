// Package live forwards to raftsim/internal/campaign/live.
//
// Deprecated: this package implements raftsim, and gets no new names. Use [raftsim/scenarios].
package live

import (
	context "context"
	impl "raftsim/internal/campaign/live"
	scenarios "raftsim/scenarios"
)

func Check(f scenarios.File, seed uint64) error { return impl.Check(f, seed) }

func FindRaftd(ctx context.Context, dir string) (string, error) { return impl.FindRaftd(ctx, dir) }

const Image = impl.Image

type Options = impl.Options

func Play(ctx context.Context, f scenarios.File, seed uint64, o Options) (Result, error) {
	return impl.Play(ctx, f, seed, o)
}

type Result = impl.Result

func Unwatched() []string { return impl.Unwatched() }
