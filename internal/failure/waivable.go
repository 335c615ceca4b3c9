package failure

import "slices"

// commitConditions lists the clauses of committed-entries that say when a node may treat an entry as committed.
var commitConditions = []string{
	"answered-before-commit", "change-too-early", "changes-overlap", "earlier-term", "no-joint-majority", "no-majority",
	"not-acknowledged", "old-voters-ignored", "removal-without-majority", "snapshot-beyond-commit",
	"snapshot-uncommitted", "wrong-voters",
}

// WaivableChecks lists the checks that say how the paper reaches its guarantees. A variant may waive their clauses.
var WaivableChecks = []string{
	"client-once", "committed-entries", "configuration-changes", "durable-promises", "durable-state", "incarnations",
	"monotonic", "promises", "refinement",
}

// Waivable reports whether a variant may waive a clause. No design allows committed data to be lost or changed.
func Waivable(check, code string) bool {
	losesCommitted := check == CommittedLost.Check && !slices.Contains(commitConditions, code)
	return slices.Contains(WaivableChecks, check) && !losesCommitted
}
