package failure

import "slices"

// WaivableChecks lists the checks that say how the paper reaches its guarantees. A variant may waive their clauses.
var WaivableChecks = []string{
	"client-once", "configuration-changes", "durable-promises", "durable-state", "incarnations", "monotonic",
	"promises", "refinement",
}

// guardsData lists the clauses of those checks that cannot be waived. A Raft that breaks one can lose committed data
// or serve a stale read, but so rarely that the tests may not see it happen.
// TestWaiversHideNoLossOfData in package mutation requires that the other waivers together hide no such mutant.
var guardsData = []string{
	"configuration-changes/change-before-first-commit",
	"configuration-changes/concurrent-change",
	"configuration-changes/disjoint-majorities", "configuration-changes/disjoint-majorities-applied",
	"durable-promises/ack-not-synced", "durable-promises/ack-mismatch",
	"durable-promises/vote-lost",
	"incarnations/reused",
	"promises/accepted-request-rejected", "promises/rejected-write-applied",
	"refinement/commit-of-earlier-term",
	"refinement/commit-without-majority", "refinement/commit-without-joint-majority",
	"refinement/lease-read-without-lease", "refinement/lease-read-after-election",
	"refinement/read-without-index",
	"refinement/unsent-round-confirmed",
	"refinement/vote-for-other-term", "monotonic/vote-for-earlier-term",
	"refinement/wrong-log-claimed",
}

// promptness lists the clauses of progress that Raft does not require: an activity may be slow or fail by design.
var promptness = []string{
	"progress/catch-up-keeps-failing", "progress/catch-up-slow", "progress/election-slow",
	"progress/membership-change-slow", "progress/transfer-fails",
}

// Waivable reports whether a variant may waive a clause.
func Waivable(check, code string) bool {
	clause := check + "/" + code
	return slices.Contains(promptness, clause) ||
		(slices.Contains(WaivableChecks, check) && !slices.Contains(guardsData, clause))
}

// SafeDesign describes a known safe design that breaks a waivable clause, or returns "". A failure of any other clause
// is most likely a bug, and gets no advice to waive it.
func SafeDesign(k *Kind) string {
	switch k {
	case ReadBeforeCommit:
		return "your leader skips its no-op when its whole log is committed"
	case SendsAsNonLeader:
		return "your followers relay their leader's entries"
	}
	return ""
}
