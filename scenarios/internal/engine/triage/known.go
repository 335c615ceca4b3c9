package triage

import (
	"fmt"
	"slices"

	"raftsim/scenarios"
)

// Known is a file of failures that are counted but do not fail a run. A nil *Known lists none.
type Known struct {
	Path    string
	Entries []*Entry
}

// Entry is one known failure. There are no wildcards, so that an entry cannot hide a failure with another cause.
type Entry struct {
	// Cause must equal the failure's, except that an empty Scenario matches any, and Site may omit line numbers.
	Cause
	// Faults must all have taken effect in the run.
	Faults []string
	// Reads, if set, must be the scenario's read mode.
	Reads string
	Note  string
	// Line is the entry's line in the file.
	Line int
}

// Match returns the first entry that matches a failure, or nil.
func (k *Known) Match(s Symptom) *Entry {
	if k == nil {
		return nil
	}
	c := s.Cause()
	for _, e := range k.Entries {
		if e.sameMessage(c) && e.mismatch(s) == "" {
			return e
		}
	}
	return nil
}

// NearMiss explains why an entry with the failure's check and message does not match. It returns "" if there is none.
func (k *Known) NearMiss(s Symptom) string {
	if k == nil {
		return ""
	}
	c := s.Cause()
	for _, e := range k.Entries {
		if why := e.mismatch(s); e.sameMessage(c) && why != "" {
			return fmt.Sprintf("%s:%d has the same message but %s", k.Path, e.Line, why)
		}
	}
	return ""
}

func (e *Entry) sameMessage(c Cause) bool {
	return e.Verdict == c.Verdict && e.Check == c.Check && (e.Message == c.Message || Normalize(e.Message) == c.Message)
}

// mismatch returns the condition of the entry, other than its message, that a failure does not meet.
func (e *Entry) mismatch(s Symptom) string {
	if e.Site != s.Site && e.Site != withoutLines(s.Site) {
		if withoutLines(e.Site) == withoutLines(s.Site) {
			return "different line numbers; update it if the code has moved"
		}
		return "a different site"
	}
	if e.Scenario != "" && e.Scenario != s.Scenario {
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
	if c.Verdict == scenarios.Error || c.Check == "" || c.Message == "" {
		return ""
	}
	text := fmt.Sprintf("- check: %s\n  message: %q\n", c.Check, c.Message)
	if c.Site != "" {
		text += fmt.Sprintf("  site: %q\n", c.Site)
	}
	if c.Scenario != "" {
		text += fmt.Sprintf("  scenario: %q\n", c.Scenario)
	}
	if c.Verdict != scenarios.Violation {
		text += fmt.Sprintf("  verdict: %s\n", c.Verdict)
	}
	return text
}
