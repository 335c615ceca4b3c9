package load

import (
	"cmp"
	"fmt"
	"strings"

	"raftsim/internal/campaign/retest"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/mutant"
	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// This file moves a selected run to a seed that shows its recorded failure, and reports a failure that is lost.

// Recovery describes the search for a recorded failure that its own seed no longer shows.
type Recovery struct {
	// Failure is "" if any violation would do.
	Failure    string `json:"failure,omitempty"`
	Seed       uint64 `json:"seed"`
	Searched   uint64 `json:"searched"`
	Reproduced bool   `json:"reproduced"`
}

// Lost reports whether no run has shown the recorded failure.
func (r *Run) Lost() bool { return r.Recovery != nil && !r.Recovery.Reproduced }

// Wanted names the recorded failure for a message.
func (r *Run) Wanted() string { return cmp.Or(r.record.Name(), "failure") }

// Find changes the run to one that shows the recorded failure, if it has to and can. It returns the result of the
// selected run, or nil if it has not needed that.
func (r *Run) Find(s console.Streams, m *mutant.Flag, o scenarios.Options) (*scenarios.Result, error) {
	if r.record == nil {
		return nil, nil
	}
	o.Mutant, o.Failure, o.Continue = mutant.Built, r.traced, r.tolerated
	if r.seeds != nil {
		if result, err := r.searchSeeds(s, o); result != nil || err != nil {
			return result, err
		}
	}
	done := s.Busy(fmt.Sprintf("running %s with seed %d", r.File.Scenario.Name, r.Seed))
	first := r.record.Try(r.File, r.Seed, o)
	done()
	if v := first.Result.Verdict; first.Shows || v == scenarios.Stopped || v == scenarios.Error {
		return r.choose(s, &first), nil
	}
	r.sayChanged(s, &first.Result)
	r.Recovery = &Recovery{Failure: r.record.Name(), Seed: r.Seed}
	if verdict.HangsHere(&o, &first.Result) {
		return r.choose(s, &first), nil
	}
	found := r.searchBriefly(s, m, r.record.File, r.record.File.Path, o)
	if found == nil && r.record.Fallback.Scenario != nil {
		found = r.searchBriefly(s, m, r.record.Fallback, r.record.FallbackName, o)
	}
	return r.choose(s, cmp.Or(found, &first)), nil
}

// choose makes an attempt the selected run.
func (r *Run) choose(s console.Streams, a *retest.Attempt) *scenarios.Result {
	r.File, r.Seed, r.failure = a.File, a.Result.Seed, a.Failure
	if a.Shows && r.record.HasAnotherCause(&a.Result) {
		s.SayVerbatimf("this failure has the recorded code but another cause, so it may be another bug\n"+
			"  recorded: %s\n", r.record.Symptom.Line)
	}
	return &a.Result
}

// searchSeeds tries the seeds of --search, or those of a file. It returns nil if a file's seeds lack the failure.
func (r *Run) searchSeeds(s console.Streams, o scenarios.Options) (*scenarios.Result, error) {
	done := s.Busy("searching the seeds of " + r.File.Scenario.Name)
	found := r.record.SearchSeeds(r.File, r.seeds, o).Found
	done()
	wanted := cmp.Or(r.record.Name(), "any property")
	switch {
	case found != nil && found.Shows:
		s.Sayf("%s: seed %d is the first of %v that violates %s\n", r.File.Path, found.Result.Seed, r.seeds,
			found.Result.Property)
	case found == nil && r.onlySeeds:
		s.Sayf("%s: no seed of %v violates %s; try a longer --search, or check a fix with raftsim retest\n",
			r.File.Path, r.seeds, wanted)
		return nil, console.Exit(console.ExitInconclusive)
	case found == nil:
		s.Sayf("%s: no seed of %v violates %s\n", r.File.Path, r.seeds, wanted)
		if !r.expectsFailure(s) {
			return new(r.File.Run(r.Seed, o)), nil
		}
		return nil, nil
	}
	return r.choose(s, found), nil
}

// sayChanged says what has become of the recorded run.
func (r *Run) sayChanged(s console.Streams, now *scenarios.Result) {
	text := fmt.Sprintf("seed %d no longer shows the recorded %s", r.Seed, r.Wanted())
	if r.record.Fingerprint == fmt.Sprintf("%016x", now.Fingerprint) {
		text += ", although its events are the same"
	}
	if ids := failuresOf(now); ids != "" {
		text += "; it has another failure: " + ids
	}
	s.SayVerbatimf("%s\n", text)
}

func failuresOf(r *scenarios.Result) string {
	var ids []string
	for _, one := range r.Split() {
		ids = append(ids, one.ID)
	}
	return strings.Join(ids, ", ")
}

// searchBriefly returns the run of a scenario that is to be shown instead of the recorded one, or nil.
func (r *Run) searchBriefly(
	s console.Streams, m *mutant.Flag, file scenarios.File, name string, o scenarios.Options,
) *retest.Attempt {
	done := s.Busy("searching the seeds of " + name)
	search := r.record.SearchBriefly(file, o)
	done()
	r.Recovery.Searched += search.Runs
	if found := search.Found; found != nil && found.Shows {
		r.Recovery.Reproduced = true
		s.SayVerbatimf("found it again with seed %d of %s\n", found.Result.Seed, name)
		return found
	}
	s.SayVerbatimf("not found in %s of %s\n", phrase.Count(search.Runs, "seed"), name)
	if other := search.Other; other != nil && other.Seed != r.Seed {
		s.SayVerbatimf("seed %d has another failure: %s\n", other.Seed, other.Line())
		if !r.Remembered { // no name loads a saved text
			s.SayVerbatimf("  replay: %s\n", s.ForUser(m.Replay(other)))
		}
	}
	return search.Found
}

// ReportLoss says if the selected run lacks the failure that was asked for, and what to do then. It reports whether a
// pass would therefore be inconclusive.
func (r *Run) ReportLoss(s console.Streams, res *scenarios.Result, m *mutant.Flag) bool {
	switch {
	case r.Lost():
		s.SayVerbatimf("the recorded %s was not reproduced, which proves no fix\n  check a fix: %s\n", r.Wanted(),
			s.ForUser(m.With(r.retestCommand())))
		return true
	case r.record != nil || res.Verdict == scenarios.Stopped:
		return false
	case r.LacksSelected(res):
		s.Sayf("seed %d does not fail %s; its failures: %s\n", r.Seed, r.failure, cmp.Or(failuresOf(res), "none"))
		return true
	case res.Property == scenarios.ExpectedViolation:
		s.Sayf("the recorded violation of %s no longer shows with seed %d; other seeds may show it\n",
			r.File.Scenario.Violates(), r.Seed)
		if res.NotReproduced() && r.File.Source != nil {
			s.Sayf("  %s\n", triage.AfterFix(r.File.Scenario))
		}
	case r.required && res.Property == "":
		s.Sayf("the saved run had no violation, and has changed\n")
	default:
		return false
	}
	s.SayVerbatimf("  search: %s\n", s.ForUser(cmdline.SearchCommand(m.Replay(res))))
	return true
}

// LacksSelected reports whether a complete run does not have the failure that --failure names.
func (r *Run) LacksSelected(res *scenarios.Result) bool {
	return r.selected != "" && !verdict.IsNamed(res, r.selected) && res.Verdict != scenarios.Stopped
}

// retestCommand returns the command that checks a fix of the recorded failure.
func (r *Run) retestCommand() cmdline.Command {
	c := cmdline.Command{Verb: "retest"}
	if r.Remembered {
		return c
	}
	c.Scenario, c.Seeds, c.Failure = r.File.Path, cmdline.Seed(r.record.Seed), r.record.Name()
	if !strings.HasPrefix(c.Failure, script.Assertion+"/") { // retest takes no occurrence, but a message may have a #
		c.Failure, _, _ = strings.Cut(c.Failure, "#")
	}
	return c
}
