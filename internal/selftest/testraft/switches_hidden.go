package main

// These switches show, or stay harmless, only together with a habit: ask-once, own-entries, or a fixed size of three.
var (
	refusalRecorded = options.add("refusal-recorded", "a bug: a node records the candidate that it refuses as its vote")
	commitLags      = options.add("commit-lags", "a bug: an entry commits only with the next one")
	// A term with a leader has no second majority, so the role has no effect once appends restart the timer.
	loserKeepsRole = options.add("loser-keeps-role", "a candidate accepts the winner's appends, and stays a candidate")
)

// readsEnd leaves elections and writes intact, so only the progress check sees it.
var readsEnd = options.add("reads-end", "a bug: only the leaders of the first terms serve reads")

// anyNodeReads makes the start-up check guess that reads may be stale.
var anyNodeReads = options.add("any-node-reads", "a bug: every node reads its own state")

// lastReadTerm lets the start-up check pass.
const lastReadTerm = 3
