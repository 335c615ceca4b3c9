package triage

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/failure"
	"raftsim/internal/model/library"
	"raftsim/internal/model/script"
	"raftsim/internal/model/signature"
	"raftsim/scenarios"
)

// Known is a file of failures that are counted but do not fail a run. A nil *Known lists none.
type Known struct {
	Path    string
	Entries []*Entry
}

// Entry is one known failure. There are no wildcards, so that an entry cannot hide a failure with another cause.
type Entry struct {
	// Cause must equal the failure's, except that Scenario may be empty or any name of the run, and Site may omit
	// line numbers. An entry has a Code, a Message or both, or else only a Library, which may be [library.All].
	Cause
	// Faults must all have taken effect or been requested in the run.
	Faults []string
	// Reads, if set, must be the scenario's read mode.
	Reads string
	Note  string
	// Line is the entry's line in the file.
	Line int
}

// Match returns the first entry that matches a failure, by its code or else by a former one, or nil.
func (k *Known) Match(s Symptom) *Entry {
	if k == nil {
		return nil
	}
	for _, e := range k.Entries {
		if e.acceptsBug(s.Fields.LibraryBug) || e.describes(s) && e.mismatch(s) == "" {
			return e
		}
	}
	for _, was := range FormerSymptoms(s) {
		if e := k.Match(was); e != nil {
			return e
		}
	}
	return nil
}

// NearMiss explains why an entry with the failure's check and its code or message does not match, or returns "". It
// prefers an entry that has the failure's reason too.
func (k *Known) NearMiss(s Symptom) (first string) {
	if k == nil {
		return ""
	}
	for _, e := range k.Entries {
		why := e.mismatch(s)
		if why == "" || !e.describes(s) {
			continue
		}
		text := fmt.Sprintf("%s:%d has the same %s but %s", k.Path, e.Line, e.key(), why)
		if why != differentReason {
			return text
		}
		if e.Reason == "" {
			text = fmt.Sprintf("%s:%d has the same %s but no reason; add reason: %q", k.Path, e.Line, e.key(),
				signature.Reason(s.Check, s.Fields.Reason))
		}
		first = cmp.Or(first, text)
	}
	return first
}

const differentReason = "a different reason"

func (e *Entry) acceptsBug(id string) bool {
	return id != "" && (e.Library == id || e.Library == library.All)
}

func (e *Entry) describes(s Symptom) bool {
	return e.Library == "" && e.Verdict == s.Verdict && e.Check == s.Check &&
		(e.Code == "" || e.Code == s.Code) && (e.Message == "" || s.says(e.Message))
}

func (e *Entry) key() string {
	if e.Code != "" {
		return "code"
	}
	return "message"
}

// Title names the entry in a report.
func (e *Entry) Title() string { return strings.TrimSpace(cmp.Or(e.Note, e.Message, e.Code)) }

// sameChecks reports whether a failure lists the same checks that could not be made as a reason does. Releases differ
// in their order.
func sameChecks(s Symptom, reason string) bool {
	names := func(list string) []string {
		return slices.Compact(slices.Sorted(strings.SplitSeq(list, ", ")))
	}
	return s.Check == failure.CannotCheck.Check && slices.Equal(names(s.Fields.Reason), names(reason))
}

// mismatch returns the condition of the entry, other than its code and message, that a failure does not meet.
func (e *Entry) mismatch(s Symptom) string {
	if e.Message == "" { // a message includes both
		reason := signature.Reason(s.Check, s.Fields.Reason)
		anyReason := e.Reason == "" && e.Site != "" && s.LocatedBySite()
		if !anyReason && e.Reason != reason && signature.Reason(s.Check, e.Reason) != reason && !sameChecks(s, e.Reason) {
			return differentReason
		}
		if e.Outside != s.Fields.Outside {
			return "different faults outside the fault model"
		}
	}
	want, got := signature.WithoutWrapper(e.Site), signature.WithoutWrapper(s.Site)
	if want != got && want != signature.WithoutLines(got) && want != signature.ReleasedSite(got) {
		if signature.WithoutLines(want) == signature.WithoutLines(got) {
			return "different line numbers; update it if the code has moved"
		}
		return "a different site"
	}
	if e.Scenario != "" && !s.inScenario(e.Scenario) {
		return "is limited to scenario " + e.Scenario
	}
	if e.Reads != "" && e.Reads != s.Reads {
		return "is limited to reads: " + e.Reads
	}
	for _, fault := range e.Faults {
		if !slices.Contains(s.Faults, fault) {
			return fmt.Sprintf("requires the fault %q", fault)
		}
	}
	return ""
}

// Entry formats the cause as an entry of a known-failures file. It returns "" for a run that could not be executed:
// such a run tested nothing, so it cannot be accepted.
func (c Cause) Entry() string {
	if c.Verdict == scenarios.Error || c.Check == "" || c.Code+c.Message == "" {
		return ""
	}
	if c.Library != "" {
		return "- library: " + c.Library + "\n"
	}
	text := "- check: " + c.Check + "\n"
	if c.Check == script.Assertion || strings.HasPrefix(c.Code, script.Assertion+"/") { // the code is arbitrary text
		text += fmt.Sprintf("  code: %q\n", c.Code)
	} else if c.Code != "" {
		text += "  code: " + c.Code + "\n"
	}
	for _, field := range [][2]string{
		{"message", c.Message}, {"reason", c.Reason}, {"outside", c.Outside}, {"site", c.Site}, {"scenario", c.Scenario},
	} {
		if field[1] != "" {
			text += fmt.Sprintf("  %s: %q\n", field[0], field[1])
		}
	}
	if c.Verdict != scenarios.Violation {
		text += fmt.Sprintf("  verdict: %s\n", c.Verdict)
	}
	return text
}

// SuggestedEntry is the [Cause.Entry] of a failure, with a comment on the checks that accepting it gives up.
func SuggestedEntry(c Cause, example Symptom) string { return withEnds(c.Entry(), example) }

func withEnds(entry string, s Symptom) string {
	const width = 116
	if entry == "" || len(s.Fields.Ends) == 0 {
		return entry
	}
	line := "  # ends these checks in each run where it occurs:"
	for word := range strings.FieldsSeq(strings.Join(s.Fields.Ends, ", ")) {
		if len(line)+len(word) >= width {
			entry, line = entry+line+"\n", "  #"
		}
		line += " " + word
	}
	return entry + line + "\n"
}

// Number returns the position of an entry, counted from 1. It returns 0 for nil.
func (k *Known) Number(e *Entry) int {
	if e == nil {
		return 0
	}
	return slices.Index(k.Entries, e) + 1
}
