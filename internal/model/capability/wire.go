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
			gap = Gap{
				Reason: "the messages have no " + strings.Join(rule.Missing, " or "),
				Remedy: fmt.Sprintf("if it has another name, add `wire.fields: {%s: NAME}`", rule.Missing[0]),
			}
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
