package invariants

// invariant registers a property with the checker.
type invariant struct {
	name string
	// check verifies one observation. It is nil for a property that only other calls can violate.
	check func(*Checker, *step) *Violation
	// after holds the changes that can break the property. Without any, every change is checked.
	after change
}

// invariants are checked in this order. A new one goes at the end.
var invariants = [...]invariant{
	{"election-safety", (*Checker).electionSafety, roleChanged | termChanged},
	{"leader-append-only", (*Checker).leaderAppendOnly, truncated},
	{"log-matching", (*Checker).logMatching, diverged},
	{"leader-completeness", (*Checker).leaderCompleteness, roleChanged | termChanged | firstCommit},
	{"state-machine-safety", (*Checker).stateMachineSafety, appliedMoved},
	{"committed-entries", (*Checker).committedEntries, commitMoved | truncated | compacted},
	{"durable-promises", (*Checker).durablePromises, truncated},
	{"durable-state", (*Checker).durableState, termChanged},
	{"monotonic", (*Checker).monotonic, termChanged | appended | commitMoved | appliedMoved},
	{name: "client-once"}, // see Applied
	{"configuration-changes", (*Checker).configurationChanges, anyChange &^ progress},
	{"incarnations", (*Checker).incarnations, booted},
	{"refinement", (*Checker).refinement, anyChange &^ (synced | appliedMoved)},
}

// concerned holds the properties to check after each set of changes.
var concerned = func() (all [anyChange + 1]properties) {
	for i, p := range invariants {
		for changes := range anyChange + 1 {
			if p.check != nil && (p.after == 0 || p.after&changes != 0) {
				all[changes] |= 1 << i
			}
		}
	}
	return all
}()

// properties is a set of indexes into invariants.
type properties uint32

// The properties that are also needed outside the table, in the order of invariants.
const (
	_ properties = 1 << iota
	_
	logMatching
	_
	stateMachineSafety
	_
	durablePromises
	_
	_
	clientOnce
	_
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
