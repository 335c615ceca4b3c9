// Package server puts a real, unmodified server under test. Its nodes are native processes that run in the
// simulator's virtual time, on its network and disks. It needs Linux on x86-64.
//
//	func TestEtcd(t *testing.T) {
//		etcd, err := server.Open("etcd")
//		if err != nil {
//			t.Fatal(err)
//		}
//		suite.Run(t, etcd)
//	}
//
// docs/servers.md describes server files and the limits of the simulation.
package server

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/internal/kernel"
	"raftsim/scenarios/internal/hosts/native"
	"raftsim/scenarios/internal/hosts/serverfile"
	"raftsim/scenarios/subject"
)

// ErrUnavailable is wrapped by the error of [Open] on a platform that cannot run native programs.
var ErrUnavailable = kernel.ErrUnavailable

// server is a server file whose programs have been located. Runs share it and do not modify it.
type server struct {
	*serverfile.File
	programs *native.Programs
	// args are appended to the command line as they are.
	args []string
}

// Open returns the subject for a built-in server ("etcd", "nats" or "raftd") or for the path of a server file. The
// arguments are appended to the server's command line.
//
// Open first runs three nodes without faults, and returns an error unless they serve requests as the file describes.
func Open(name string, args ...string) (*subject.Subject, error) {
	s, err := load(name, args)
	if err != nil {
		return nil, err
	}
	hasCAS, err := s.smokeTest()
	if err != nil {
		return nil, err
	}
	under := s.subject(hasCAS)
	return under, under.Check()
}

func load(name string, args []string) (*server, error) {
	src, dir, err := source(name)
	if err != nil {
		return nil, err
	}
	s := &server{args: slices.Clone(args)}
	if s.File, err = serverfile.Parse(name, src); err != nil {
		return nil, err
	}
	if _, err := native.Probe(); err != nil {
		return nil, err
	}
	if s.programs, err = native.NewPrograms(dir); err != nil {
		return nil, err
	}
	for _, command := range s.Commands() {
		if err := s.resolve(command); err != nil {
			if dir == "" {
				return nil, err
			}
			return nil, fmt.Errorf("%s:%d: %w", name, (*command)[0].Line, err)
		}
	}
	s.programs.Hash(fmt.Appendf(src, "%q", args))
	return s, nil
}

// source returns the text of a server file and its directory, which is empty for a built-in file.
func source(name string) (src []byte, dir string, err error) {
	if src, ok := serverfile.Builtin(name); ok {
		return src, "", nil
	}
	f, err := os.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		builtin := strings.Join(serverfile.BuiltinNames(), ", ")
		return nil, "", fmt.Errorf("%q is neither a server file nor a built-in server (%s)", name, builtin)
	}
	if err != nil {
		return nil, "", err
	}
	src, err = io.ReadAll(io.LimitReader(f, serverfile.MaxSize+1))
	return src, filepath.Dir(name), errors.Join(err, f.Close())
}

// resolve replaces the paths in a command line by the paths that the guest sees.
func (s *server) resolve(command *[]serverfile.Template) error {
	var args []string
	for _, t := range *command {
		args = append(args, t.Text)
	}
	args, err := s.programs.Resolve(args)
	if err != nil {
		return err
	}
	*command = nil
	for _, arg := range args {
		*command = append(*command, serverfile.Template{Text: arg})
	}
	return nil
}

func (s *server) subject(hasCAS bool) *subject.Subject {
	under := &subject.Subject{
		Name: s.Name.Text, Version: s.programs.Version(), Boot: s.boot, Plain: s.Client.Raftd == nil,
		// Log lines say nothing about what is durable, which even the check that terms only grow would need.
		Unjudged: checker.Properties(),
		Lacks:    []string{subject.LeaseReads, subject.Snapshots, subject.NamedRPCs},
		Timing:   s.Timing(), Server: true, NoCAS: !hasCAS,
	}
	for _, fault := range s.SkipFaults {
		under.Excludes = append(under.Excludes, subject.Fault(fault.Text))
	}
	if s.Log.HasTerms() {
		under.Unjudged = slices.DeleteFunc(under.Unjudged, func(name string) bool { return name == "election-safety" })
	}
	for _, feature := range []struct {
		name    string
		present bool
	}{
		{subject.Learners, s.Members.Promote != nil},
		{subject.SetTimeouts, under.Survives(subject.FaultCrash)},
		{subject.Membership, s.Members.Add != nil},
		{subject.Transfer, s.Members.Transfer != nil},
		{subject.PreVote, s.Has(subject.PreVote)},
		{subject.CheckQuorum, s.Has(subject.CheckQuorum)},
	} {
		if !feature.present {
			under.Lacks = append(under.Lacks, feature.name)
		}
	}
	return under
}
