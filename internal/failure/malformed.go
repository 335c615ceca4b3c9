package failure

// Observations that contradict themselves. The bug is in the node or in the adapter that observes it.
var (
	UnknownNode     = malformed("unknown-node", "an observation of {node}: nodes are n1 to n{limit}")
	UnknownApplier  = malformed("unknown-node-applied", "{node} applied index {index}: nodes are n1 to n{limit}")
	AppliedFarAhead = malformed("applied-far-ahead",
		"{node} applied index {index}, but no node had applied beyond index {applied}")
	InvalidPromise = malformed("invalid-promise", "invalid Promise: kind {count}, node {node}")
	BootsUnordered = malformed("boots-unordered",
		"{node} reports boot {count} after boot {limit}: boots count up from 1")
	TwoIncarnations = malformed("two-incarnations",
		"{node} reports incarnation {other_text} and, in the same boot, incarnation {text}")
	InvalidLogRange = malformed("invalid-log-range",
		"{node} reports a log that begins after index {index}, of term {entry_term}, and ends at {last}")
	PartialFirstReport = malformed("partial-first-report",
		"{node} first reports boot {count} with changes from index {index}: changes must start at {other_index}, where "+
			"its log begins")
	UnknownRole      = malformed("unknown-role", "{node} reports the unknown {name}")
	DurableBeyondLog = malformed("durable-beyond-log",
		"{node} reports a log that ends at {last} but is durable up to {index}")
	BaseFell = malformed("base-decreased",
		"{node} reports a log that begins after index {index}, but earlier in this boot it began after {other_index}")
	UnreportedChange = malformed("unreported-change",
		"{node} reports a log that ends at {last}, with {count} entries attached, but no change since it ended at "+
			"{other_last}")
	BaseTermChanged = malformed("base-term-changed",
		"{node} reports an unchanged log, but term {entry_term} at index {index}, where it was {other_entry_term}")
	ChangeOutsideLog = malformed("change-outside-log",
		"{node} reports changes from index {index} of a log that begins after {other_index} and ends at {last}")
	ChangeAfterGap = malformed("change-after-gap",
		"{node} reports changes from index {index} of a log that ended at {other_last} and ends at {last}")
	ChangeBeforeSuffix = malformed("change-before-suffix",
		"{node} reports changes from index {other_index} only, but term {entry_term} at index {index}, where it was "+
			"{other_entry_term}")
	WrongEntryCount = malformed("wrong-entry-count",
		"{node} reports {count} entries for the indexes {index} to {last}")
	WrongEntryIndex = malformed("wrong-entry-index",
		"{node} reports an entry with index {index} at position {other_index}")
)

func malformed(code, detail string) *Kind {
	return define("malformed-observation", code, 0, "", detail, "")
}
