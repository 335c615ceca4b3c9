package triage

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/scenarios"
)

const (
	// sampleInterval is the distance between repeated runs. The sample starts with the second run, so that a single
	// long run does not take twice as long.
	sampleInterval = 64
	// maxCauses bounds the number of failures that are repeated for being the first of their group.
	maxCauses = 1000
	// traceAttempts bounds the search for the event that differs: two runs of a flaky subject may happen to agree.
	traceAttempts = 4

	runsDiffer = "two runs with the same seed differ"
)

// Sampler repeats a sample of runs, and the first failure of each cause, to detect a nondeterministic subject.
type Sampler struct {
	// Options are those of the runs being sampled.
	Options scenarios.Options
	Known   *Known

	mu   sync.Mutex
	seen map[Cause]bool
	// compared counts the failures of each cause that were repeated without lost writes.
	compared map[Cause]int
}

// Verify calls [Sampler.Repeat] if the run with the given index belongs to the sample. It is safe for concurrent use.
func (s *Sampler) Verify(ctx context.Context, index uint64, f scenarios.File, r *scenarios.Result) {
	if s.Selects(index, r) {
		s.Repeat(ctx, f, r)
	}
}

// Selects reports whether a run belongs to the sample. It remembers the run's causes, so call it once for each run.
func (s *Sampler) Selects(index uint64, r *scenarios.Result) bool {
	blames := Failed(r) && r.Code != failure.NotReproduced.Code // after a fix, every run of a minimal file has that code
	return s.firstOfCause(r) || index%sampleInterval == 1 || s.sandboxed() && blames
}

// sandboxed reports whether raftsim itself makes the subject deterministic. Every failure is then repeated, and a
// difference is not the subject's bug.
func (s *Sampler) sandboxed() bool { return s.Options.Subject.Capabilities().Has(capability.Sandboxed) }

// Repeat executes a run again. If the two runs differ, it turns r into a violation of [verdict.Determinism].
func (s *Sampler) Repeat(ctx context.Context, f scenarios.File, r *scenarios.Result) {
	// A hang or a dead worker leaves no fingerprint to compare.
	if r.Fatal || r.Verdict == scenarios.Error || ctx.Err() != nil {
		return
	}
	if r.Fields.Steps != "" { // the steps show the bug, even if it depends on map order
		return
	}
	began := time.Now().Add(-r.Wall)
	options := s.Options
	options.Canceled = ctx.Err
	second := f.Run(r.Seed, options)
	if ctx.Err() != nil || outcome(r) == outcome(&second) {
		return
	}
	if second.Fatal || second.Verdict == scenarios.Error || second.Fields.Steps != "" {
		*r = second
		return
	}
	flaky := s.difference(f, r, &second, began)
	if !Failed(r) {
		*r = second
	}
	// Accepting nondeterminism as known must not hide a failure of either run.
	if !Failed(r) || s.Known.Match(SymptomOf(&flaky)) == nil {
		*r = flaky
	}
}

// Failed reports whether a run ended with a violation, an error or an inconclusive check.
func Failed(r *scenarios.Result) bool {
	return r.Verdict == scenarios.Violation || r.Verdict == scenarios.Error || r.Verdict == scenarios.Inconclusive
}

// firstOfCause reports whether one of a run's failures has a cause that no earlier run had.
func (s *Sampler) firstOfCause(r *scenarios.Result) (first bool) {
	for _, one := range Failures(r) {
		first = s.remember(SymptomOf(&one).Cause()) || first
	}
	return first
}

// remember records a cause and reports whether it is new.
func (s *Sampler) remember(cause Cause) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.seen[cause] || len(s.seen) >= maxCauses {
		return false
	}
	if s.seen == nil {
		s.seen = map[Cause]bool{}
	}
	s.seen[cause] = true
	return true
}

// outcome summarizes what two runs must agree on. It omits the message, which may contain addresses.
func outcome(r *scenarios.Result) string {
	verdict := strings.TrimSpace(r.Property + " " + string(r.Verdict))
	for i := range r.Others {
		verdict += " and " + r.Others[i].ID
	}
	return fmt.Sprintf("%s after %d events, fingerprint %016x", verdict, r.Events, r.Fingerprint)
}

// difference returns the determinism violation for two runs that differ. began is the real time of the first.
func (s *Sampler) difference(f scenarios.File, first, second *scenarios.Result, began time.Time) scenarios.Result {
	r := *first
	r.Verdict, r.Property = scenarios.Violation, verdict.Determinism
	if s.sandboxed() {
		r.Verdict = scenarios.Inconclusive
	}
	r.Nodes, r.Roles, r.Stack = nil, nil, ""
	r.ID, r.Selector, r.After, r.Others = verdict.Determinism+"/"+runsDifferCode, "", nil, nil
	r.Code, r.Fields, r.Finding, r.Event, r.At = runsDifferCode, failure.Fields{}, nil, 0, 0
	r.Detail = fmt.Sprintf("%s: %s versus %s", runsDiffer, outcome(first), outcome(second))
	changes := capability.DescribeChanges(s.Options.Subject.Capabilities().RealFiles, began)
	for range traceAttempts {
		if d := f.CheckDeterminism(r.Seed, s.Options); d != nil && d.Event != 0 {
			const ended = "the end of the run"
			r.Event = d.Event
			r.Detail = fmt.Sprintf("%s at event %d: %s versus %s",
				runsDiffer, d.Event, cmp.Or(d.First, ended), cmp.Or(d.Second, ended))
			break
		}
	}
	if changes != "" {
		r.Detail += "; " + changes
	}
	switch under := s.Options.Subject; {
	case under.Ticks():
		r.Detail += "; look for math/rand (use Host.Draw or Host.ElectionTimeout), time.Now, and messages sent in map order"
	case under.Capabilities().Application != nil:
		r.Detail += "; look in the generator for math/rand (use Turn.Draw), time.Now (use Turn.Now), map order, and " +
			"variables that outlive a run (use NewClient)"
		verdict.NoteUnclosed(&s.Options, &r)
	}
	for _, run := range []*scenarios.Result{first, second} {
		if Failed(run) {
			r.Detail += "; one run also failed with " + run.Line()
			break
		}
	}
	return r
}
