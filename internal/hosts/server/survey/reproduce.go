package survey

import (
	"cmp"
	"context"
	"fmt"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/generate/cases"
	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/hosts/server"
	"raftsim/scenarios/subject"
)

// reproductionSeeds is the number of seeds of each case that may repeat a failure of the start-up check.
const reproductionSeeds = 2

type reportsBugsKey struct{}

// ReportingBugs returns a context for a caller that reports the run of [server.StartupBug] as a failure. Only such a
// caller gets a subject from a check that has failed, because other runs of that subject may pass.
func ReportingBugs(ctx context.Context) context.Context {
	return context.WithValue(ctx, reportsBugsKey{}, true)
}

// withholds reports whether the caller must get an error instead of a subject with this profile.
func (s *survey) withholds(found *server.Profile) bool {
	return found.Bug.Fatal && s.ctx.Value(reportsBugsKey{}) == nil
}

// Error is a failed start-up check that the server file may have caused.
type Error struct {
	error
	desc  *server.Description
	found server.Profile
}

func (e *Error) Unwrap() error { return e.error }

// Subject returns the server as far as the check has come to know it. Its runs show the problem, but prove no bug.
func (e *Error) Subject() (*subject.Subject, error) {
	under, _, err := e.desc.Subject(e.found, nil)
	return under, err
}

// reproduce looks for a run that fails, after the start-up check has met a bug. Only such a run can be replayed,
// explained and retested, so the check's own outcome stands unless there is one.
func (s *survey) reproduce(found server.Profile, outcome error) (server.Profile, error) {
	under, _, err := s.desc.Subject(found, nil)
	if err != nil {
		return found, cmp.Or(outcome, err)
	}
	meter := s.desc.Programs().Meter
	meter.SetPhase("repeating a failure")
	defer meter.SetPhase("")
	found.Bug.Case, found.Bug.Seed = s.firstFailure(under)
	found.Notef("in the start-up check: %.300s", found.Bug.Symptom)
	if found.Bug.Case == "" {
		return found, cmp.Or(outcome, s.ctx.Err())
	}
	found.Bug.Fatal = outcome != nil
	if s.withholds(&found) {
		return found, fmt.Errorf("%w\nfor an explanation, run raftsim replay %s --seed %d with --server, --compose or --lab",
			outcome, found.Bug.Case, found.Bug.Seed)
	}
	return found, nil
}

// firstFailure returns the first run of the basic cases that has a violation, or "".
func (s *survey) firstFailure(under *subject.Subject) (name string, seed uint64) {
	o := verdict.Options{Subject: under, Canceled: s.ctx.Err}
	for seed = 1; seed <= reproductionSeeds; seed++ {
		for _, c := range cases.All() {
			switch r := verdict.Scenario(c.Path(), c.Scenario(under, seed, faultmodel.Selection{}), seed, o, nil); r.Verdict {
			case verdict.Violation:
				return c.Path(), seed
			case verdict.Error, verdict.Stopped:
				return "", 0
			}
		}
	}
	return "", 0
}
