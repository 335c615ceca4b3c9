// Package server runs the nodes of a real, unmodified server. They are native processes in the simulator's virtual
// time, on its network and disks. It needs Linux on amd64 or arm64.
//
// A [Description] is a server file whose programs have been located. A [Profile] is what fault-free trials have learned
// about it. Together they give a subject, or the [TrialCluster] of a further trial. Package project opens a server in
// one call.
package server

import (
	"cmp"
	"errors"
	"slices"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/rootfs"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/template"
	"raftsim/internal/wire/framing"
	"raftsim/internal/wire/scripted"
	"raftsim/scenarios/subject"
)

// Description is a server file whose programs have been located. It does not change once [Prepare] has returned it.
type Description struct {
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
	generated *generated
}

// File returns the server file, without the corrections of a profile.
func (s *Description) File() *serverfile.File { return s.file }

// Schema returns the gRPC descriptors, including those that a profile drops.
func (s *Description) Schema() *framing.Schema { return s.schema }

// Programs returns the real files behind the server's commands.
func (s *Description) Programs() *native.Programs { return s.programs }

// HasWorkload reports whether the server has a workload of commands.
func (s *Description) HasWorkload() bool { return s.plan != nil }

// BorrowedDigest names the built-in server whose digest is used, or returns "".
func (s *Description) BorrowedDigest() string { return s.digestFrom }

// server is a description as corrected by findings. Nodes boot from it. Each trial has its own, and adds to its
// findings. The runs of a subject share one, which no longer changes.
type server struct {
	desc  *Description
	found *Profile
	// file, schema and methods replace those of desc.
	file    *serverfile.File
	schema  *framing.Schema
	methods serverclient.Methods
	// compiled holds the root of each image, by digest, with the bytecode of the start-up check.
	compiled map[string]*rootfs.File
	// surveying is set in a trial in which any host may exit, and checked once the start-up check has passed.
	surveying, checked bool
	// loggedLeader is [TrialOptions.OnLoggedLeader].
	loggedLeader func(group string)
}

// with applies findings to a copy of the description.
func (s *Description) with(found Profile) (*server, error) {
	c := &server{desc: s, found: found.clone(), file: new(*s.file), schema: s.schema, methods: s.methods}
	if found.SharedLocalhost {
		c.file.Localhost.Text = "shared"
	}
	c.file.Date.Time = cmp.Or(found.Date, c.file.Date.Time)
	c.applyJoins()
	err := c.dropOutdatedProtos()
	for _, keys := range found.ClientKeys {
		err = errors.Join(err, c.addClientKeys(keys))
	}
	c.acceptEarlyAnswer()
	return c, err
}

// Subject returns the subject for a profile, and the lines for the user. Runs only read the profile. memo may be nil.
func (s *Description) Subject(found Profile, memo capability.Memo) (*subject.Subject, []string, error) {
	c, err := s.with(found)
	if err != nil {
		return nil, nil, err
	}
	c.checked = true
	c.addBytecode()
	under := c.subject()
	under.Declared.Library, under.Declared.Memo = c.recognizeLibrary(), memo
	notes := slices.Concat(s.notes, c.protoNotes(), found.Summary, libraryNotes(under.Declared.Library),
		waiverNotes(under.Capabilities()))
	return under, append(notes, s.workloadNotes...), under.Check()
}

func (s *server) subject() *subject.Subject {
	under := &subject.Subject{
		Name: s.file.Name.Text, Version: s.desc.programs.Version(), Boot: s.boot, Plain: s.file.Client.Raftd == nil,
		Lacks: []string{subject.LeaseReads, subject.Demotion}, Tolerates: s.operatorFaults(),
		Timing: s.found.Timing, Server: true, NoCAS: s.found.Operations&capability.CAS == 0, Declared: s.capabilities(),
		Unjudged: s.file.Waived(), ExactTimers: s.file.ExactTimers,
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
