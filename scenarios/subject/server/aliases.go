// Package server puts a real, unmodified server under test.
// For details, run `go doc raftsim/internal/hosts/server/project`.
package server

import (
	context "context"
	impl "raftsim/internal/hosts/server/project"
	subject "raftsim/scenarios/subject"
)

type Compose = impl.Compose

var ErrUnavailable = impl.ErrUnavailable

func Open(name string, args ...string) (*subject.Subject, error) { return impl.Open(name, args...) }

func OpenContext(ctx context.Context, name string, args ...string) (*subject.Subject, []string, error) {
	return impl.OpenContext(ctx, name, args...)
}
