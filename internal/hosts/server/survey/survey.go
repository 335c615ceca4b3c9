// Package survey learns the profile of a real server. It repeats the start-up check under other assumptions until they
// fit, adds the guesses that pass their tests, and caches the result. Nothing changes a profile after that.
package survey

import (
	"context"
	"errors"
	"slices"

	"raftsim/internal/hosts/native"
	"raftsim/internal/hosts/runcache"
	"raftsim/internal/hosts/server"
	"raftsim/internal/hosts/server/guess"
	"raftsim/internal/hosts/server/trial"
	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/model/capability"
	"raftsim/scenarios/subject"
)

// Open runs the start-up check, and returns the subject and the lines for the user.
func Open(ctx context.Context, d *server.Description) (*subject.Subject, []string, error) {
	found, memo, err := (&survey{ctx, d}).checkOnce()
	if errors.As(err, new(*trial.Error)) && ctx.Err() == nil {
		return nil, nil, &Error{err, d, found}
	}
	if err != nil {
		return nil, nil, err
	}
	return d.Subject(found, memo)
}

// survey combines trials. It repeats one under other assumptions until they fit. It has no state: each step takes the
// findings so far by value, so a step that is abandoned leaves no trace.
type survey struct {
	ctx  context.Context
	desc *server.Description
}

// Attempt runs trials. It returns the assumed findings together with its own, even after an error.
type Attempt func(assumed server.Profile) (server.Profile, error)

// declared returns the findings that follow from the server file alone.
func declared(f *serverfile.File) server.Profile {
	found := server.Profile{Timing: f.Timing(), Operations: guess.DeclaredOperations(&f.Client), Joins: declaredPlan(f)}
	if f.Client.Writes.Text == serverfile.WritesEarly {
		found.WritesOnlyAccepted = true
		found.Notef("waived: the answer to a write promises no commit (writes: early)")
	}
	return found
}

// check runs the start-up check under each assumption that its failures suggest.
func (s *survey) check(assumed server.Profile) (server.Profile, error) {
	found, err := s.withEitherLocalhost(assumed, s.untilFormed)
	if failed, ok := errors.AsType[*trial.Error](err); !ok || !failed.RejectsValues || s.ctx.Err() != nil {
		return found, err
	}
	// The second check differs only in its values, so it shows whether they are the cause.
	assumed.Learned.OnlyNumbers = true
	assumed.Notef("client: the server takes only numbers, so each value is sent as one, whatever its size (%s)",
		trial.Disproof(err))
	numeric, second := s.withEitherLocalhost(assumed, s.untilFormed)
	if failed, ok := errors.AsType[*trial.Error](second); ok && failed.RejectsValues {
		return found, err
	}
	return numeric, second
}

// checkOnce takes the findings from the cache, or else runs the start-up check and stores them. The memo is nil
// unless they are cached.
//
// The check is deterministic. Besides the files that its guests consult, it depends only on the inputs that were passed
// to [native.Programs.Hash], and on where the programs were found.
func (s *survey) checkOnce() (server.Profile, capability.Memo, error) {
	restrictions, err := native.Probe()
	if err != nil {
		return server.Profile{}, nil, err
	}
	entry := runcache.Open[server.Profile]("start-up", append(s.desc.CacheKey(), restrictions)...)
	if found, ok := entry.Load(); ok && s.ctx.Err() == nil && !s.withholds(&found) { // errors are not cached
		return found, memo{entry}, nil
	}
	var certificates certificateFiles
	s.desc.Programs().Consulted = func(path string, listed bool) {
		entry.Consult(path, listed)
		certificates.consulted(path)
	}
	found, err := s.checkWithDate(declared(s.desc.File()), &certificates)
	if found.Bug.Symptom != "" {
		found, err = s.reproduce(found, err)
	}
	if err == nil && !found.CutShort {
		found, err = s.completeClient(found)
	}
	if err == nil {
		found, err = s.completeJoins(found)
	}
	if err == nil && found.Bug.Case == "" {
		found, err = trial.GuessMove(s.ctx, s.desc, found)
	}
	if err == nil && found.Bug.Case == "" {
		found, err = trial.CheckKnobs(s.ctx, s.desc, found)
	}
	s.desc.Programs().Consulted = nil
	if found.SharedLocalhost {
		found.Notef(SharedLocalhostNote)
	}
	if err != nil || found.CutShort && found.Bug.Case == "" {
		return found, nil, err
	}
	if err := entry.Store(found); err != nil {
		found.Notef("the start-up check cannot be cached: %v", err)
	}
	return found, memo{entry}, nil
}

// Fit repeats an attempt until its assumptions about localhost and the .proto files fit.
func Fit(ctx context.Context, d *server.Description, try Attempt) (server.Profile, error) {
	return (&survey{ctx, d}).withEitherLocalhost(declared(d.File()), func(assumed server.Profile) (server.Profile, error) {
		return untilSchemaFits(assumed, try)
	})
}

// untilSchemaFits runs a trial, and repeats it whenever its traffic shows that another copy of a .proto file is the
// right one. It also repeats it once if the message of a URL has become clear only after some were missed.
func untilSchemaFits(assumed server.Profile, try Attempt) (server.Profile, error) {
	for {
		found, err := try(assumed)
		switch {
		case found.OutdatedProto != "" && !slices.Contains(assumed.OutdatedProtos, found.OutdatedProto):
			assumed.OutdatedProtos = append(assumed.OutdatedProtos, found.OutdatedProto)
		case found.Protocol == nil && found.ProtoRoutes != nil && assumed.ProtoRoutes == nil:
			assumed.ProtoRoutes = found.ProtoRoutes
		default:
			return found, err
		}
	}
}

// memo implements capability.Memo. Its entries last as long as that of the start-up check.
type memo struct {
	startUp *runcache.Entry[server.Profile]
}

func (m memo) entry(name string) *runcache.Entry[[]byte] {
	return runcache.Beside[[]byte](m.startUp, "memo", name)
}

func (m memo) Load(name string) ([]byte, bool) { return m.entry(name).Load() }

func (m memo) Store(name string, value []byte) error { return m.entry(name).Store(value) }
