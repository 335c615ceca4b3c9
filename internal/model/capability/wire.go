package capability

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
)

// WithWire returns the set with the evidence and the checks that messages in a dialect give.
func (s Set) WithWire(d *wire.Dialect) Set {
	grant := func(c Capability, ok bool) {
		if ok {
			s.Have |= c
		}
	}
	logs, commits := check.ShowsIndexes(d)
	grant(WireElections, (d.Fields[wire.Append] | d.Fields[wire.Heartbeat]).All(wire.HasTerm))
	grant(WireLogs, logs)
	grant(WireCommits, commits)
	grant(WireSnapshots, d.Fields[wire.Snapshot] != 0)
	s.WireChecks, s.WireRules = map[string]Gap{}, map[string]Gap{}
	for _, rule := range check.Coverage(d) {
		var gap Gap
		if len(rule.Missing) > 0 {
			gap = missingFields(d, rule.Missing)
		}
		if slices.Equal(rule.Missing, []string{"in_reply_to"}) {
			gap = Gap{Reason: "replies do not say which request they answer"}
		}
		s.WireRules[rule.Code] = gap
		// One rule that applies closes the gap of its invariant.
		if _, seen := s.WireChecks[rule.Check]; !seen || !gap.Open() {
			s.WireChecks[rule.Check] = gap
		}
	}
	return s
}

// missingFields returns the gap of a rule for which a dialect lacks fields.
func missingFields(d *wire.Dialect, names []string) Gap {
	for _, name := range names {
		if why := d.Untested.Ignored(name); why != "" {
			return Gap{Reason: name + " is ignored, because " + why, Remedy: "correct " + name + " in a wire.decoder"}
		}
	}
	// A reply is recognized by its term, so its other fields may well have their usual names.
	if slices.Contains(names, "success") && d.Fields[wire.AppendReply] == 0 && d.Fields[wire.Append] != 0 {
		return Gap{
			Reason: "no reply to an append was recognized",
			Remedy: "see the replies with `raftsim wire SERVER-FILE`; if their term has another name, " +
				"add `wire: {fields: {term: NAME}}`",
		}
	}
	remedy := fmt.Sprintf("if it has another name, add `wire: {fields: {%s: NAME}}`", names[0])
	if names[0] == "vote_granted" || names[0] == "success" {
		remedy += "; if other fields imply it, compute it in a wire.decoder"
	}
	return Gap{Reason: "the messages have no " + strings.Join(names, " or "), Remedy: remedy}
}
