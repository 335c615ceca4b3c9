package failure

// Failures at the interface between a Raft and its service, which raftsim sees if it supplies the service.
var (
	CommandsDiffer = define("state-machine-safety", "commands-differ", 0, RuleSameCommands,
		"{node} applied {text:q} at index {index}, where {peer} had applied {other_text:q}", "")
	SnapshotOutdated = define("state-machine-safety", "snapshot-outdated", 0, RuleMonotonic,
		"{node} applied a snapshot of index {index} after index {applied}", "")
	SnapshotMislabeled = define("state-machine-safety", "snapshot-mislabeled", 0, RuleRestore,
		"{node} applied a snapshot as index {other_index}, but its data is that of index {index}", "")
	SnapshotUnreadable = define("state-machine-safety", "snapshot-unreadable", 0, RuleRestore,
		"{node} gave its service a snapshot of {bytes} bytes that no service has written", "")
	SnapshotErased = define("state-machine-safety", "snapshot-erased", 0, RuleRestore,
		"{node} saved an empty snapshot over its earlier one, restarted, and began to apply at index {index}", "")
	SnapshotLost = define("state-machine-safety", "snapshot-lost", 0, RuleRestore,
		"{node} installed the snapshot of index {last}, restarted without it, and applied index {index} after index "+
			"{applied}", "")
	WrongStartIndex = define("state-machine-safety", "wrong-start-index", 0, RuleSameCommands,
		"{node} applied a command at index {index}, for which Start had returned index {other_index}", "")
	TwoClaimLeadership = define("election-safety", "two-claim-leadership", 0, RuleOneLeader,
		"GetState on both {peer} and {node} reported the leader of term {term}", "")
	LeadershipDenied = define("election-safety", "leadership-denied", 0,
		"GetState and Start report the same term and role",
		"Start on {node} reported the leader of term {term} before and after a call of GetState that returned {text}", "")
	CallBlocked = define("no-panic", "call-blocked", 0, "",
		"{node} is blocked: {name} has not returned for {duration}", "")
)

// AtService reports whether a host's failure of this kind has the origin [FromService].
func AtService(k *Kind) bool {
	return k.Check == CommandsDiffer.Check || k == TwoClaimLeadership || k == LeadershipDenied
}

// Error is a failure that a host has found in a node.
type Error struct {
	Kind   *Kind
	Fields Fields
	// Goroutines lists where the node's goroutines wait, or is empty.
	Goroutines string
}

func (e *Error) Error() string { return e.Kind.Message(e.Fields) }

// Stack returns the text that results show below the message.
func (e *Error) Stack() string { return e.Goroutines }
