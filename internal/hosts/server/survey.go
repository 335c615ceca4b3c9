package server

import (
	"context"
	"fmt"
	"time"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/runcache"
	"raftsim/internal/hosts/server/tap"
	"raftsim/internal/hosts/serverclient"
	"raftsim/internal/model/capability"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

// findings is everything that the start-up check learns. It is cached as JSON, so whatever later runs need must be
// exported data.
type findings struct {
	// Operations are those that the client supports.
	Operations capability.Capability
	// ClientKeys holds the guesses that have passed their tests, as JSON objects that are added to the client in order.
	ClientKeys []string
	// Missing is [serverclient.Interpreter.Missing].
	Missing string
	// Refusals are added to client.unknown.
	Refusals []serverclient.Refusal
	// WritesOnlyAccepted is that of [capability.Set].
	WritesOnlyAccepted bool
	Timing             subject.Timing
	// Protocol is nil if messages are not decoded, and WireOff then gives the reason.
	Protocol *tap.Protocol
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
	Joins           joinPlan
	Bytecode        bytecode
	// Apart is set for nodes that are not expected to join each other.
	Apart bool
	// Soloists lists the nodes that have led a cluster of their own before joining.
	Soloists []raft.NodeID
	// Summary describes the findings to the user.
	Summary []string
	// Details lists the lines of Summary that call for no action.
	Details []string
	// CutShort is set if the simulation stopped during the measurements. The cause may be a passing shortage on the real
	// machine, so such findings are not cached.
	CutShort bool

	// date, if set, replaces that of the server file. outdatedProto is a .proto file that the trial has disproved.
	date          time.Time
	outdatedProto string
	// nodes, unless it is 0, replaces the size of a trial's cluster.
	nodes int
	// groups is set in a trial that has no plans for groups yet.
	groups *groupSurvey
	// memo is set if the findings have been cached.
	memo capability.Memo
}

func (f *findings) notef(format string, args ...any) {
	f.Summary = append(f.Summary, fmt.Sprintf(format, args...))
}

// detailf is like notef, for a line that is printed only on request.
func (f *findings) detailf(format string, args ...any) {
	f.notef(format, args...)
	f.Details = append(f.Details, fmt.Sprintf(format, args...))
}

// survey combines trials. It repeats one under other assumptions until they fit. It has no state: each step takes the
// findings so far by value, so a step that is abandoned leaves no trace.
type survey struct {
	ctx  context.Context
	desc *description
}

// attempt runs trials. It returns the assumed findings together with its own, even after an error.
type attempt func(assumed findings) (findings, error)

// declared returns the findings that follow from the server file alone.
func (d *description) declared() findings {
	return findings{Timing: d.file.Timing(), Operations: declaredOperations(&d.file.Client), Joins: declaredPlan(d.file)}
}

// check runs the start-up check under each assumption that its failures suggest.
func (s *survey) check(assumed findings) (findings, error) {
	return s.withEitherLocalhost(assumed, s.untilFormed)
}

// checkOnce takes the findings from the cache, or else runs the start-up check and stores them.
//
// The check is deterministic. Besides the files that its guests consult, it depends only on the inputs that were passed
// to [native.Programs.Hash], and on where the programs were found.
func (s *survey) checkOnce() (findings, error) {
	restrictions, err := native.Probe()
	if err != nil {
		return findings{}, err
	}
	key := []string{s.desc.programs.Identity(), restrictions, fmt.Sprint(s.desc.protoProblem)}
	for _, command := range s.desc.allCommands() {
		for _, word := range *command {
			key = append(key, word.Text)
		}
	}
	entry := runcache.Open[findings]("start-up", key...)
	if found, ok := entry.Load(); ok && s.ctx.Err() == nil {
		found.memo = memo{entry}
		return found, nil
	}
	var certificates certificateFiles
	s.desc.programs.Consulted = func(path string, listed bool) {
		entry.Consult(path, listed)
		certificates.consulted(path)
	}
	found, err := s.checkWithDate(s.desc.declared(), &certificates)
	if err == nil && !found.CutShort {
		found, err = s.completeClient(found)
	}
	if err == nil {
		found, err = s.completeJoins(found)
	}
	s.desc.programs.Consulted = nil
	if found.SharedLocalhost {
		found.notef(sharedLocalhostNote)
	}
	if err != nil || found.CutShort {
		return found, err
	}
	if err := entry.Store(found); err != nil {
		found.notef("the start-up check cannot be cached: %v", err)
	}
	found.memo = memo{entry}
	return found, nil
}

// fit repeats an attempt until its assumptions about localhost and the .proto files fit.
func fit(ctx context.Context, d *description, try attempt) (findings, error) {
	return (&survey{ctx, d}).withEitherLocalhost(d.declared(), func(assumed findings) (findings, error) {
		return untilSchemaFits(assumed, try)
	})
}
