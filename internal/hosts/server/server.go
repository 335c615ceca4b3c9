// Package server puts a real, unmodified server under test. Its nodes are native processes that run in the
// simulator's virtual time, on its network and disks. It needs Linux on amd64 or arm64.
//
//	func TestEtcd(t *testing.T) {
//		etcd, err := server.Open("etcd")
//		if err != nil {
//			t.Fatal(err)
//		}
//		suite.Run(t, etcd)
//	}
//
// docs/server-file.md describes server files, and docs/limits.md the limits of the simulation.
package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/kernel"
	"raftsim/internal/linux/rootfs"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/template"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/scripted"
	"raftsim/scenarios/subject"
)

// ErrUnavailable is wrapped by the error of [Open] on a platform that cannot run native programs.
var ErrUnavailable = kernel.ErrUnavailable

// description is a server file whose programs have been located. It does not change once [prepare] has returned it.
type description struct {
	file     *serverfile.File
	programs *native.Programs
	// args are appended to the command line as they are.
	args []string
	// schema holds the gRPC descriptors, and protoProblem the first error in a .proto file that the file does not name.
	schema       *framing.Schema
	protoProblem error
	// importable returns the files that a .proto file may import.
	importable func() []string
	// decoders holds wire.decoder and the shipped decoders.
	decoders []*scripted.Decoder
	// plan is the workload of commands, or nil. workloadNotes describe it to the user.
	plan          *template.Plan
	workloadNotes []string
	// notes describe the images and mounts to the user.
	notes []string
	// sourceDirs may hold the server's source. An element may be "".
	sourceDirs []string
	// usesHere is set if hosts with an image need the directory of the server file.
	usesHere bool
	// methods are those of the gRPC client.
	methods serverclient.Methods
	// digestFrom names the built-in server whose digest is used, if the file has none of its own.
	digestFrom string
	// generated is nil for a file that a user has written.
	generated *Generated
}

// server is a description as corrected by findings. Nodes boot from it. Each trial has its own, and adds to its
// findings. The runs of a subject share one, which no longer changes.
type server struct {
	desc  *description
	found *findings
	// file, schema and methods replace those of desc.
	file    *serverfile.File
	schema  *framing.Schema
	methods serverclient.Methods
	// compiled holds the root of each image, by digest, with the bytecode of the start-up check.
	compiled map[string]*rootfs.File
	// surveying is set in a trial in which any host may exit, and checked once the start-up check has passed.
	surveying, checked bool
}

// with applies findings to a copy of the description.
func (s *description) with(found findings) (*server, error) {
	c := &server{desc: s, found: &found, file: new(*s.file), schema: s.schema, methods: s.methods}
	if found.SharedLocalhost {
		c.file.Localhost.Text = "shared"
	}
	c.file.Date.Time = cmp.Or(found.date, c.file.Date.Time)
	c.applyJoins()
	err := c.dropOutdatedProtos()
	for _, keys := range found.ClientKeys {
		err = errors.Join(err, c.addClientKeys(keys))
	}
	return c, errors.Join(err, c.addRefusals())
}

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
	s, err := load(ctx, name, args)
	if err != nil {
		return nil, nil, err
	}
	return s.open(ctx)
}

// open runs the start-up check, and returns the subject and the lines for the user.
func (d *description) open(ctx context.Context) (*subject.Subject, []string, error) {
	found, err := (&survey{ctx, d}).checkOnce()
	if err != nil {
		return nil, nil, err
	}
	s, err := d.with(found)
	if err != nil {
		return nil, nil, err
	}
	s.checked = true
	s.addBytecode()
	under := s.subject()
	under.Declared.Library = s.recognizeLibrary()
	notes := slices.Concat(d.notes, s.protoNotes(), s.found.Summary, libraryNotes(under.Declared.Library))
	return under, append(notes, d.workloadNotes...), under.Check()
}

func (s *server) subject() *subject.Subject {
	under := &subject.Subject{
		Name: s.file.Name.Text, Version: s.desc.programs.Version(), Boot: s.boot, Plain: s.file.Client.Raftd == nil,
		Lacks: []string{subject.LeaseReads}, Tolerates: s.operatorFaults(),
		Timing: s.found.Timing, Server: true, NoCAS: s.found.Operations&capability.CAS == 0, Declared: s.capabilities(),
	}
	s.offerActivities(under.Declared)
	for _, fault := range s.file.SkipFaults {
		under.Excludes = append(under.Excludes, subject.Fault(fault.Text))
	}
	for _, feature := range []struct {
		name    string
		present bool
	}{
		{subject.Snapshots, under.Declared.Operator.Snapshot != ""},
		{subject.NamedRPCs, s.found.Protocol != nil},
		{subject.Learners, s.file.Members.Promote != nil},
		{subject.SetTimeouts, under.Survives(subject.FaultCrash)},
		{subject.Membership, s.canAdd() || s.canRemove()},
		{subject.Transfer, s.file.Members.Transfer != nil || s.found.Joins.Transfer != nil},
		{subject.PreVote, s.file.Has(subject.PreVote)},
		{subject.CheckQuorum, s.file.Has(subject.CheckQuorum)},
	} {
		if !feature.present {
			under.Lacks = append(under.Lacks, feature.name)
		}
	}
	return under
}
