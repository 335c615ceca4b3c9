// Package server puts a real, unmodified server under test. go test never reuses the result of a test that opens one.
package server

import (
	"context"

	"raftsim/internal/hosts/server/project"
	"raftsim/internal/util/testcache"
	"raftsim/scenarios/subject"
)

// Compose selects a Docker Compose project, whose images run in the simulator. Its method Open is like [OpenContext].
// `go doc raftsim/internal/hosts/server/project.Compose` lists its fields.
type Compose = project.Compose

// ErrUnavailable is wrapped by the error of [Open] on a platform that cannot run native programs.
var ErrUnavailable = project.ErrUnavailable

// Open returns the subject for a built-in server ("etcd", "nats" or "raftd"), or for the path of a server file or a
// compose file. The arguments are appended to the server's command line.
//
// Open first runs three nodes without faults, and returns an error unless they work as the file describes.
func Open(name string, args ...string) (*subject.Subject, error) {
	testcache.Disable()
	return project.Open(name, args...)
}

// OpenContext is like [Open], but stops when the context is canceled. It also returns lines to show to the user: what
// the fault-free run has learned about the server, and which checks follow from that.
func OpenContext(ctx context.Context, name string, args ...string) (*subject.Subject, []string, error) {
	testcache.Disable()
	return project.OpenContext(ctx, name, args...)
}
