// Package triage identifies failures by cause, matches them against a file of known failures, and detects
// nondeterministic subjects by repeating a sample of runs.
package triage

import (
	"cmp"
	"slices"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/model/signature"
	"raftsim/internal/util/exception"
	"raftsim/internal/util/lists"
	"raftsim/scenarios"
)

// Cause identifies a group of failures. It omits everything that varies between runs that hit the same bug.
type Cause struct {
	Verdict scenarios.Verdict
	// Check is the property that failed. It is empty if the run could not be executed.
	Check string
	// Code names the way in which it failed. Reason and Outside refine it; see [failure.Fields].
	Code, Reason, Outside string
	// Library is the ID of the library's known bug that the failure is, or "".
	Library string
	// Storage tells apart the ways in which a node has come to forget its state.
	Storage failure.StorageClass
	// Site and Handler locate a crash; see [signature.Site] and [signature.Handler].
	Site, Handler string
	// Message is the normalized message of a failure without a code.
	Message string
	// Scenario is set for expectations such as counts, which mean something different in every scenario.
	Scenario string
}

// Symptom is the part of a failed run that triage examines.
type Symptom struct {
	Verdict scenarios.Verdict
	// Line is the run's [scenarios.Result.Line].
	Check, Code, Site, Line string
	Fields                  failure.Fields
	// Detail is the line without its check and time, or "" if an earlier release saved only the line.
	Detail string
	// Scenario is the scenario's name, without the seed if the scenario is generated.
	Scenario string
	// Path is the scenario's name in the run's replay command, or "" if it is unknown. Seed is the run's seed.
	Path string
	Seed uint64
	// Faults are the kinds of fault that took effect or were requested.
	Faults []string
	// Reads is the scenario's read mode, or "" if it is unknown.
	Reads string
	// Handler only separates the bugs of one result. Known entries and saved failures match without it.
	Handler string `json:"-"`
}

// scenarioOf returns the name of a run's scenario, without the seed that a generator appended to its own name.
func scenarioOf(r *scenarios.Result) string {
	if r.Generator != "" && strings.TrimRight(r.Scenario, "0123456789") == r.Generator+"-" {
		return r.Generator
	}
	return r.Scenario
}

// SymptomOf extracts the symptom of a failed run.
func SymptomOf(r *scenarios.Result) Symptom {
	s := Symptom{
		Verdict: r.Verdict, Check: r.Property, Code: r.Code, Fields: r.Fields, Site: signature.Site(r.Stack, r.Fatal),
		Line: r.Line(), Scenario: scenarioOf(r), Reads: r.Reads, Path: verdict.ReplayCommand(r).Scenario, Seed: r.Seed,
		Detail: r.Detail, Handler: signature.Handler(r.Stack),
	}
	for _, f := range r.Faults {
		if f.Fired > 0 {
			s.Faults = append(s.Faults, f.Kind)
		}
	}
	s.Faults = lists.AppendNew(s.Faults, r.Requested...)
	return s
}

// FormerSymptoms returns a symptom under each code that earlier releases gave to it. Only a halt had a reason.
func FormerSymptoms(s Symptom) (former []Symptom) {
	for _, id := range s.Fields.CodesWas {
		was := s
		was.Check, was.Code, _ = strings.Cut(id, "/")
		was.Fields.Reason, was.Fields.CodesWas = "", nil
		now, then := failure.Lookup(s.Check, s.Code), failure.Lookup(was.Check, was.Code)
		if then == failure.Halt {
			was.Fields.Reason = s.Fields.ReasonWas
		}
		if now != nil && then != nil {
			was.Fields.Other = cmp.Or(s.Fields.Other, s.Fields.Peer) // any node will do, since known entries mask them
			was.Detail = strings.Replace(s.Detail, now.Message(s.Fields), then.Message(was.Fields), 1)
		}
		former = append(append(former, was), releasedLoops(s, was)...)
	}
	return former
}

// Cause returns the group that the symptom belongs to.
func (s Symptom) Cause() Cause {
	c := s.ExactCause()
	if s.LocatedBySite() {
		c.Reason, c.Handler = "", s.Handler
	}
	return c
}

// LocatedBySite reports whether the failure is a panic or an exception with a site. Its message may quote any state.
func (s Symptom) LocatedBySite() bool {
	k := failure.Lookup(s.Check, s.Code)
	panicked := k == failure.Panic || k == failure.Halt && strings.Contains(s.Fields.Reason, "panic")
	// An exception inside a Python library has the same site for every caller, so it identifies no bug.
	e := exception.Parse(s.Fields.Traceback)
	return s.Site != "" && (panicked || e != nil && strings.HasPrefix(s.Site, e.Own()[0].Function+" "))
}

// ExactCause is like [Symptom.Cause], but always has the reason, and never the handler.
func (s Symptom) ExactCause() Cause {
	c := Cause{
		Verdict: s.Verdict, Check: s.Check, Code: s.Code, Reason: signature.Reason(s.Check, s.Fields.Reason),
		Outside: s.Fields.Outside, Site: s.Site, Library: s.Fields.LibraryBug,
	}
	if c.Library == "" {
		c.Storage = s.Fields.Storage.Class
	}
	if s.Code == "" {
		c.Message = s.Message()
	}
	if slices.Contains(scenarioChecks, s.Check) {
		c.Scenario = s.Scenario
	}
	return c
}

// scenarioChecks mean something different in every scenario.
var scenarioChecks = []string{
	script.LeaderPresent, script.MembersAgree, script.CountsHold, script.TimingHolds, verdict.ExpectedViolation,
}

// CompareCauses orders causes for a report: the subject's own before a library's, and then the most severe and direct.
func CompareCauses(a, b *Cause) int {
	return cmp.Or(cmp.Compare(min(len(a.Library), 1), min(len(b.Library), 1)),
		cmp.Compare(Severity(b.Verdict), Severity(a.Verdict)), cmp.Compare(Remoteness(a.Check), Remoteness(b.Check)))
}

// Remoteness orders checks by how little their failure says about a bug. A scenario's own count or deadline is usually
// a consequence of another failure, and an expected violation that has not occurred is no bug at all.
func Remoteness(check string) int {
	switch {
	case check == verdict.ExpectedViolation:
		return 2
	case slices.Contains(scenarioChecks, check):
		return 1
	}
	return 0
}
