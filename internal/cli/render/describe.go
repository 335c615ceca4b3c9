package render

import (
	"fmt"
	"strings"

	"raftsim/internal/campaign/assess"
	"raftsim/internal/campaign/triage"
	"raftsim/internal/cli/console"
	"raftsim/internal/cli/load"
	"raftsim/internal/model/capability"
	"raftsim/internal/util/cmdline"
	"raftsim/internal/util/phrase"
	"raftsim/scenarios"
)

// Describe prints the verdict and size of a run. It does not repeat an expected violation that has been explained.
func Describe(s console.Streams, run *load.Run, r *scenarios.Result, explained bool) {
	decision, word := assess.DecideRun(r), r.Verdict
	if word == scenarios.Pass {
		word = scenarios.Verdict(decision.Outcome)
	}
	outcome := s.Paint(console.VerdictColor(word), string(word))
	if run.Lost() && r.Verdict == scenarios.Pass {
		outcome = s.Paint(console.Yellow, "not reproduced")
	}
	s.Printf("%s  seed %d  %s\n", r.Scenario, r.Seed, outcome)
	if r.Verdict != scenarios.Pass && r.Verdict != scenarios.Stopped {
		line := r.Line()
		if rest, ok := strings.CutPrefix(line, r.Property+": "); ok && r.Property != "" {
			line = s.Paint(console.VerdictColor(r.Verdict), r.Property) + ": " + rest
		}
		s.Printf("%s\n", line)
		if r.Stack != "" {
			s.Printf("%s\n", phrase.Indented(r.Stack))
		}
		if r.Fields.ByDesign != "" {
			s.Printf("%s\n", r.Fields.ByDesign)
		}
		describeOthers(s, r)
	} else if r.Property != "" && !explained {
		s.Printf("as expected, %s\n", r.Line())
	}
	counts := phrase.Count(r.Events, "event")
	if !r.CommitsUnknown {
		counts += ", " + phrase.Count(r.Commits, "commit")
	}
	if !r.ElectionsUnknown {
		counts += ", " + phrase.Count(r.Elections, "election")
		c := s.Subject.Capabilities()
		if c.HasAny(capability.Terms|capability.WireElections) || !c.Has(capability.Roles) {
			counts += fmt.Sprintf(", term %d", r.Term)
		}
	}
	s.Printf("  %v of virtual time, %s\n", r.Virtual, counts)
	s.Printf("  %s, %d with unknown outcome, fingerprint %016x\n", phrase.Count(r.Ops, "operation"), r.OpsUnknown,
		r.Fingerprint)
	printLegend(s, "  ", len(r.Services))
	early := printRunGaps(s, run.File, r, run.Generated())
	var account triage.Account
	account.Add(r)
	printChecks(s, &account, account.Gaps())
	printAssertions(s, &r.Assertions)
	if early > 0 {
		s.Printf("  the run ended with %s of the timeline still to come\n", phrase.Entries(early))
	}
	printRunAvailability(s, r)
	PrintUnmet(s, decision)
}

// describeOthers lists the failures that a replay does not explain.
func describeOthers(s console.Streams, r *scenarios.Result) {
	for _, other := range r.Split()[1:] {
		s.Printf("  also: %s\n", other.Line())
		s.Printf("    --failure %s explains it\n", cmdline.Quote(other.ID))
	}
}
