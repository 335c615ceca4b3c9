package capability

import (
	"cmp"

	"raftsim/internal/model/rule"
)

// Rule returns the gap if the subject cannot be tested for a rule, whichever faults are allowed.
func (s Set) Rule(r *rule.Rule) Gap {
	needs := func(n rule.Need, alternatives ...Capability) Gap {
		if r.Needs&n == 0 {
			return Gap{}
		}
		return s.Need(alternatives...)
	}
	if s.Cluster.Size > 0 && s.Cluster.Size < 3 {
		return Gap{"the cluster is too small to keep a majority when one node fails", "run three nodes"}
	}
	return cmp.Or(
		needs(rule.Messages, RPCs|Roles, WireElections),
		needs(rule.Writes, Writes),
		needs(rule.Reads, Reads|LeaderReads),
		s.breach(r),
	)
}

// breach returns the gap if no check would see a breach of the rule.
func (s Set) breach(r *rule.Rule) Gap {
	byClients := r.Needs&rule.Messages == 0
	switch {
	case byClients && s.Has(Reads|LeaderReads):
		return Gap{}
	case r.Check == "" && s.Has(WireLogs): // written values may be visible in the entries
		return Gap{}
	case r.Check == "":
		return s.Need(Reads | LeaderReads)
	case s.Waives(r.Check):
		return s.waiver()
	case s.ByState(r.Check):
		return Gap{}
	case !s.HasAny(Wire):
		return s.Check(r.Check)
	}
	if gap, applies := s.WireRules[r.Code]; applies {
		return gap
	}
	if r.Needs&rule.Crashes == 0 { // a running node's loss of entries shows in the same fields as a wrong acceptance
		return s.WireRules[rule.Named(rule.LateAppends).Code]
	}
	return Gap{Reason: "the nodes are declared to keep nothing on disk"}
}
