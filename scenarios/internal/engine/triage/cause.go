// Package triage identifies failures by cause, matches them against a file of known failures, and detects
// nondeterministic subjects by repeating a sample of runs.
package triage

import (
	"regexp"
	"slices"
	"strings"

	"raftsim/checker"
	"raftsim/scenarios"
	"raftsim/scenarios/judge"
	"raftsim/scenarios/script"
)

// Cause identifies a group of failures. It omits everything that varies between runs that hit the same bug.
type Cause struct {
	Verdict scenarios.Verdict
	// Check is the property that failed. It is empty if the run could not be executed.
	Check string
	// Site locates a crash; see [Site].
	Site string
	// Message is the normalized failure message.
	Message string
	// Scenario is set for expectations such as counts, which mean something different in every scenario.
	Scenario string
}

// Symptom is the part of a failed run that triage examines.
type Symptom struct {
	Verdict scenarios.Verdict
	// Line is the run's [scenarios.Result.Line].
	Check, Site, Line string
	// Scenario is the scenario's name, without the seed if the scenario is generated.
	Scenario string
	// Faults are the kinds of fault that took effect.
	Faults []string
	// Reads is the scenario's read mode, or "" if it is unknown.
	Reads string
}

var generatedName = regexp.MustCompile(`^((?:fuzz|guided|swarm|priority|timeouts)\b.*?)-\d+$`)

// SymptomOf extracts the symptom of a failed run.
func SymptomOf(r *scenarios.Result) Symptom {
	s := Symptom{
		Verdict: r.Verdict, Check: r.Property, Site: Site(r.Stack, r.Fatal), Line: r.Line(),
		Scenario: generatedName.ReplaceAllString(r.Scenario, "$1"), Reads: r.Reads,
	}
	for _, f := range r.Faults {
		if f.Fired > 0 {
			s.Faults = append(s.Faults, f.Kind)
		}
	}
	return s
}

var moment = regexp.MustCompile(` \(t=[\d.]+s(, event \d+)?\)$`)

// Cause returns the group that the symptom belongs to.
func (s Symptom) Cause() Cause {
	if s.Check == judge.Determinism { // the event that differs is arbitrary
		return Cause{Verdict: s.Verdict, Check: s.Check, Message: runsDiffer}
	}
	detail := moment.ReplaceAllString(strings.TrimPrefix(s.Line, s.Check+": "), "")
	c := Cause{Verdict: s.Verdict, Check: s.Check, Site: s.Site, Message: Normalize(detail)}
	if !slices.Contains(universalChecks, s.Check) {
		c.Scenario = s.Scenario
	}
	return c
}

// universalChecks mean the same in every scenario.
var universalChecks = append(checker.Properties(), "", script.Linearizability, script.ReplicasAgree, script.Progress,
	script.NoPanic, script.Promises, script.Contradiction)
