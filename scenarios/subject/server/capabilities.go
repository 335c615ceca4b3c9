package server

import (
	"fmt"
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/scenarios/internal/engine/capability"
	"raftsim/scenarios/internal/hosts/serverfile"
)

// declaredOperations returns the operations that the start-up check tries.
func declaredOperations(c *serverfile.Client) capability.Capability {
	switch {
	case !c.Present():
		return 0
	case c.WriteOnly():
		return capability.Writes
	}
	return capability.Writes | capability.Reads | capability.CAS
}

// capabilities returns what the server file and the start-up check have shown to be possible.
func (s *server) capabilities() *capability.Set {
	c := &capability.Set{Have: capability.Native | capability.Sizes | s.operations, MaxVoters: s.Voters}
	grant := func(have capability.Capability, condition bool) {
		if condition {
			c.Have |= have
		}
	}
	grant(capability.Roles, s.Log.Leader != nil)
	grant(capability.Candidates, s.Log.Candidate != nil)
	grant(capability.Terms, s.Log.HasTerms())

	client := &s.Client
	grant(capability.LeaderReads, c.Has(capability.Reads) && client.Reads.Text != serverfile.ReadsStale)
	grant(capability.FollowerReads, c.Has(capability.LeaderReads) && client.Reads.Text != serverfile.ReadsLeader)
	grant(capability.Sessions, client.Raftd != nil)

	c.Hints = []capability.Hint{
		{For: capability.Roles, Gap: capability.Gap{Remedy: "set log.leader in the server file"}},
		{For: capability.Candidates, Gap: capability.Gap{Remedy: "set log.candidate in the server file"}},
		{For: capability.Terms, Gap: capability.Gap{Remedy: `capture (?P<term>\d+) in the server file's log patterns`}},
	}
	if s.protocol == nil {
		gap := capability.Gap{Reason: "messages are not decoded: " + s.wireOff.Error()}
		c.Hints = append(c.Hints, capability.Hint{For: capability.Wire, Gap: gap})
		c.WireChecks = wireChecks(&wire.Dialect{})
		return c
	}
	d := s.protocol.dialect
	appends := d.Fields[wire.Append]
	grant(capability.WireElections, (appends | d.Fields[wire.Heartbeat]).All(wire.HasTerm))
	positions := (appends | d.EntryFields).All(wire.HasIndex) || d.WholeLog
	grant(capability.WireLogs, appends.All(wire.HasEntries) && positions)
	grant(capability.WireCommits, (appends | d.Fields[wire.Heartbeat]).All(wire.HasCommit))
	grant(capability.WireSnapshots, d.Fields[wire.Snapshot] != 0)
	c.WireChecks = wireChecks(d)
	return c
}

// wireChecks returns the gap of each invariant that messages can verify. One rule that applies closes the gap.
func wireChecks(d *wire.Dialect) map[string]capability.Gap {
	gaps := map[string]capability.Gap{}
	for _, rule := range check.Coverage(d) {
		if _, seen := gaps[rule.Check]; len(rule.Missing) == 0 {
			gaps[rule.Check] = capability.Gap{}
		} else if !seen {
			gaps[rule.Check] = capability.Gap{
				Reason: "the messages have no " + strings.Join(rule.Missing, " or "),
				Remedy: fmt.Sprintf("if it has another name, add `wire.fields: {%s: NAME}`", rule.Missing[0]),
			}
		}
	}
	return gaps
}

// describeChecks lists the invariants that follow from a dialect, and the rules that do not.
func describeChecks(d *wire.Dialect) []string {
	var checked, skipped []string
	for _, rule := range check.Coverage(d) {
		if len(rule.Missing) > 0 {
			skipped = append(skipped, "not checked without "+strings.Join(rule.Missing, ", ")+": "+rule.Text)
		} else if !slices.Contains(checked, rule.Check) {
			checked = append(checked, rule.Check)
		}
	}
	if len(checked) == 0 {
		return skipped
	}
	return append([]string{"checked on the wire: " + strings.Join(checked, ", ")}, skipped...)
}
