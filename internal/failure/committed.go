package failure

import "slices"

// commitConditions lists the clauses of committed-entries that say when a node may treat an entry as committed.
var commitConditions = []string{
	"answered-before-commit", "change-too-early", "changes-overlap", "earlier-term", "no-joint-majority", "no-majority",
	"not-acknowledged", "old-voters-ignored", "removal-without-majority", "snapshot-beyond-commit",
	"snapshot-uncommitted", "wrong-voters",
}

// LosesCommitted reports whether a clause shows that committed data is missing or has changed. No design allows that.
func LosesCommitted(check, code string) bool {
	return check == CommittedLost.Check && !slices.Contains(commitConditions, code)
}
