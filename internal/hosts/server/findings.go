package server

import (
	"context"
	"errors"
	"fmt"
	"time"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/runcache"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/capability"
	"raftsim/scenarios/subject"
)

// findings is everything that the start-up check learns. It is cached as JSON, so all fields must be exported data, and
// the check must change nothing else in the server.
type findings struct {
	// Operations are those that the client supports.
	Operations capability.Capability
	// Missing is [serverclient.Interpreter.Missing].
	Missing string
	// Refusals are added to client.unknown.
	Refusals []serverclient.Refusal
	// WritesOnlyAccepted is that of [capability.Set].
	WritesOnlyAccepted bool
	Timing             subject.Timing
	// Protocol is nil if messages are not decoded, and WireOff then gives the reason.
	Protocol *protocol
	WireOff  string
	Groups   groupPlans
	// OutdatedProtos lists the .proto files that do not match the traffic, although a copy does.
	OutdatedProtos []string
	// Digests is set if replicas can be compared.
	Digests   bool
	Landmarks []capability.Landmark
	// UnknownSettings lists the environment variables that etcd has said it does not know.
	UnknownSettings []string
	// Ready is when the cluster first worked, and MaxLatency is [capability.Cluster].MaxLatency.
	Ready, MaxLatency time.Duration
	// BootCalls and CallsPerSecond are those of [capability.Cluster].
	BootCalls, CallsPerSecond int64
	// PollsClock is set if a program has polled the clock in the start-up check.
	PollsClock bool
	// SharedLocalhost is set if the nodes have found each other only with localhost: shared.
	SharedLocalhost bool
	Bytecode        bytecode
	// Summary describes the findings to the user.
	Summary []string
	// Details lists the lines of Summary that call for no action.
	Details []string
	// CutShort is set if the simulation stopped during the measurements. The cause may be a passing shortage on the real
	// machine, so such findings are not cached.
	CutShort bool
}

func (s *server) notef(format string, args ...any) {
	s.found.Summary = append(s.found.Summary, fmt.Sprintf(format, args...))
}

// detailf is like notef, for a line that is printed only on request.
func (s *server) detailf(format string, args ...any) {
	s.notef(format, args...)
	s.found.Details = append(s.found.Details, fmt.Sprintf(format, args...))
}

// checkOnce takes the findings from the cache, or else runs the start-up check and stores them.
//
// The check is deterministic. Besides the files that its guests consult, it depends only on the inputs that were passed
// to [native.Programs.Hash], and on where the programs were found.
func (s *server) checkOnce(ctx context.Context) error {
	restrictions, err := native.Probe()
	if err != nil {
		return err
	}
	key := []string{s.programs.Identity(), restrictions, fmt.Sprint(s.protoProblem)}
	for _, command := range s.allCommands() {
		for _, word := range *command {
			key = append(key, word.Text)
		}
	}
	entry := runcache.Open[findings]("start-up", key...)
	if found, ok := entry.Load(); ok && ctx.Err() == nil {
		s.found = found
		if found.SharedLocalhost {
			s.shareLocalhost()
		}
		return errors.Join(s.addRefusals(), s.dropOutdatedProtos())
	}
	var certificates certificateFiles
	s.programs.Consulted = func(path string, listed bool) {
		entry.Consult(path, listed)
		certificates.consulted(path)
	}
	var shared bool
	err = s.checkWithDate(func() (err error) {
		shared, err = s.withEitherLocalhost(ctx, func() error {
			return s.untilSchemaFits(func() error { return s.checkGroups(ctx) })
		})
		return err
	}, &certificates)
	s.programs.Consulted = nil
	if err != nil {
		return err
	}
	if shared {
		s.found.SharedLocalhost = true
		s.notef(sharedLocalhostNote)
	}
	if err := s.addRefusals(); err != nil || s.found.CutShort {
		return err
	}
	if err := entry.Store(s.found); err != nil {
		s.notef("the start-up check cannot be cached: %v", err)
	}
	return nil
}
