// Package project opens what a user wants to test, a server file or a compose project, as a subject. A compose project
// first becomes a server file, for which a trial of all its containers finds the nodes.
//
//	func TestEtcd(t *testing.T) {
//		etcd, err := project.Open("etcd")
//		if err != nil {
//			t.Fatal(err)
//		}
//		suite.Run(t, etcd)
//	}
//
// docs/reference/server-file.md describes server files, and docs/reference/limits.md the limits of the simulation.
package project

import (
	"context"
	"fmt"
	"strings"

	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/survey"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/scenarios/subject"
)

// ErrUnavailable is wrapped by the error of [Open] on a platform that cannot run native programs.
var ErrUnavailable = kernel.ErrUnavailable

// Open returns the subject for a built-in server ("etcd", "nats" or "raftd") or for the path of a server file. The
// arguments are appended to the server's command line. The path may also be that of a compose file; see [Compose].
//
// Open first runs three nodes without faults, and returns an error unless they work as the file describes. A check
// that has passed is not repeated until one of its inputs changes.
func Open(name string, args ...string) (*subject.Subject, error) {
	under, _, err := OpenContext(context.Background(), name, args...)
	return under, err
}

// OpenContext is like [Open], but stops when the context is canceled. It also returns lines to show to the user: what
// the fault-free run has learned about the server, and which checks follow from that.
//
// If that run fails, the error has a method Log() string, which returns the output of all nodes.
func OpenContext(ctx context.Context, name string, args ...string) (*subject.Subject, []string, error) {
	if isComposeProject(name) {
		if len(args) > 0 {
			return nil, nil, fmt.Errorf("%s is a compose project, so its arguments belong under x-raftsim", name)
		}
		return Compose{Files: []string{name}}.Open(ctx)
	}
	s, err := server.Load(ctx, name, args)
	if err != nil {
		return nil, nil, err
	}
	return survey.Open(ctx, s)
}

// Generated is a server file that another host has written for a program of its own.
type Generated struct {
	// Name appears in errors.
	Name string
	Text []byte
	// Dir is where the file's relative paths start.
	Dir        string
	NewMonitor func() server.Monitor
	// DefersSnapshots is that field of [server.Source].
	DefersSnapshots bool
}

// Open is like [OpenContext].
func (g Generated) Open(ctx context.Context) (*subject.Subject, []string, error) {
	file, err := serverfile.Parse(g.Name, g.Text)
	if err != nil {
		return nil, nil, err
	}
	d, err := server.Prepare(ctx, server.Source{
		Name: g.Name, File: file, Text: g.Text, Dir: g.Dir, SourceDirs: []string{g.Dir}, NewMonitor: g.NewMonitor,
		DefersSnapshots: g.DefersSnapshots,
	})
	if err != nil {
		return nil, nil, err
	}
	under, notes, err := survey.Open(ctx, d)
	if _, early := d.Monitored(); err != nil && early != nil {
		err = fmt.Errorf("%w\nbefore that, %s", err, strings.TrimSpace(early.Error()+"\n"+early.Stack()))
	}
	return under, notes, err
}
