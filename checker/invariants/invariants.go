package invariants

// invariant registers a property with the checker.
type invariant struct {
	name string
	// check verifies one observation. It is nil for a property that only other calls can violate.
	check func(*Checker, *step) *Violation
	// needed, if set, reports whether an observation can have violated the property.
	needed func(*step) bool
	// fast reports that judgeUsual covers the property. Otherwise every observation takes the slow path.
	fast bool
}

// invariants are checked in this order. A new one goes at the end.
var invariants = [...]invariant{
	{name: "election-safety", fast: true}, // see judge
	{"leader-append-only", (*Checker).leaderAppendOnly, func(s *step) bool { return s.fork != 0 }, true},
	{"log-matching", (*Checker).logMatching, func(s *step) bool { return s.mismatch != 0 }, true},
	{"leader-completeness", (*Checker).leaderCompleteness, func(s *step) bool { return s.elected || s.claim != 0 }, true},
	{"state-machine-safety", (*Checker).stateMachineSafety, (*step).appliesEntries, true},
	{"committed-entries", (*Checker).committedEntries, (*step).touchesCommitted, true},
	{"durable-promises", (*Checker).durablePromises, nil, true},
	{"durable-state", (*Checker).durableState, nil, true},
	{"monotonic", (*Checker).monotonic, nil, true},
	{name: "client-once", fast: true}, // see Applied
	{"configuration-changes", (*Checker).configurationChanges, nil, true},
	{"incarnations", (*Checker).incarnations, func(s *step) bool { return s.boot }, true},
	{"refinement", (*Checker).refinement, nil, true},
}

func (s *step) appliesEntries() bool { return s.o.Applied > s.was.applied }

func (s *step) touchesCommitted() bool {
	return s.o.Commit > s.was.commit || s.fork != 0 || s.o.Base != s.was.base || s.boot
}

// properties is a set of indexes into invariants.
type properties uint32

// The properties that are also checked outside of judge, in the order of invariants.
const (
	electionSafety properties = 1 << iota
	_
	logMatching
	leaderCompleteness
	stateMachineSafety
	committedEntries
	durablePromises
	durableState
	monotonic
	clientOnce
	configurationChanges
	_
	refinement
)

func names() []string {
	all := make([]string, len(invariants))
	for i := range invariants {
		all[i] = invariants[i].name
	}
	return all
}

// judge checks an observation against every enabled invariant.
func (c *Checker) judge(s *step) *Violation {
	if s.elected { // other checks need the leaders, so they are recorded even if election-safety is disabled
		if v := c.electionSafety(s); v != nil {
			return v
		}
	}
	for i, p := range invariants {
		if p.check != nil && c.checks(1<<i) && (p.needed == nil || p.needed(s)) {
			if v := c.unwaived(p.check(c, s)); v != nil {
				return v
			}
		}
	}
	return nil
}
