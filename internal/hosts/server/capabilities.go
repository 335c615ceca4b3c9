package server

import (
	"slices"
	"strings"

	"raftsim/internal/hosts/serverfile"
	"raftsim/internal/linux/abi"
	"raftsim/internal/model/capability"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
)

// declaredOperations returns the operations that the start-up check tries.
func declaredOperations(c *serverfile.Client) capability.Capability {
	switch {
	case !c.Present():
		return 0
	case c.WriteOnly():
		return capability.Writes
	}
	return capability.Writes | capability.Reads | capability.CAS | optionalOperations(c)
}

const decodeRemedy = "see the bytes with `raftsim wire SERVER-FILE`, and describe them under wire in that file"

// capabilities returns what the server file and the start-up check have shown to be possible.
func (s *server) capabilities() *capability.Set {
	c := &capability.Set{Have: capability.Native | capability.Sizes | s.found.Operations, MaxVoters: s.file.Voters}
	c.Commands, c.RealFiles, c.Architecture = s.desc.plan, &s.desc.programs.Files, abi.Native().Name
	c.Cluster, c.Details, c.WritesOnlyAccepted = s.shape(), s.found.Details, s.found.WritesOnlyAccepted
	c.Memo, c.Meter = s.found.memo, s.desc.programs.Meter
	grant := func(have capability.Capability, condition bool) {
		if condition {
			c.Have |= have
		}
	}
	c.Have, c.Operator = c.Have|capability.Operated, s.operatorCapabilities()
	c.Options = s.file.Options()
	grant(capability.ThreadStalls, c.Architecture == "amd64")
	grant(capability.Digests, s.found.Digests)
	grant(capability.Roles, s.file.Log.Leader != nil)
	grant(capability.Candidates, s.file.Log.Candidate != nil)
	grant(capability.Terms, s.file.Log.HasTerms())

	client := &s.file.Client
	grant(capability.LeaderReads, c.Has(capability.Reads) && client.Reads.Text != serverfile.ReadsStale)
	grant(capability.FollowerReads, c.Has(capability.LeaderReads) && client.Reads.Text != serverfile.ReadsLeader)
	grant(capability.Sessions, client.Raftd != nil)

	c.Hints = []capability.Hint{
		{For: capability.Digests, Gap: capability.Gap{Remedy: "set digest in the server file"}},
		{For: capability.Roles, Gap: capability.Gap{Remedy: "set log.leader in the server file"}},
		{For: capability.Candidates, Gap: capability.Gap{Remedy: "set log.candidate in the server file"}},
		{For: capability.Terms, Gap: capability.Gap{Remedy: `capture (?P<term>\d+) in the server file's log patterns`}},
	}
	if s.found.Protocol != nil {
		return new(c.WithWire(s.found.Protocol.Dialect))
	}
	gap := capability.Gap{Reason: "messages are not decoded: " + s.found.WireOff, Remedy: decodeRemedy}
	if s.file.Wire.None {
		gap.Remedy = "remove wire: none"
	}
	c.Hints = append(c.Hints, capability.Hint{For: capability.RPCs, Gap: gap})
	c.Hints = append(c.Hints, capability.Hint{For: capability.Wire, Gap: gap})
	return new(c.WithWire(&wire.Dialect{}))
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
