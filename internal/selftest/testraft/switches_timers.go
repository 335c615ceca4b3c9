package main

// These switches restart the election timer for the wrong messages. The one about chunks needs that option.
var (
	staleAppendResets   = clauseBugs.add("stale-append-resets-timer", "an append of an earlier term restarts the timer")
	staleSnapshotResets = clauseBugs.add("stale-snapshot-resets-timer", "a snapshot of an earlier term restarts the timer")
	chunkKeepsTimer     = clauseBugs.add("chunk-keeps-timer", "only the last chunk of a snapshot restarts the timer")

	preVoteResets = options.add("pre-vote-resets-timer", "every pre-vote request restarts the election timer")
)

var (
	wallDeadline  = options.add("wall-clock-deadline", "a bug: the election deadline is a time on the wall clock")
	pollsDeadline = options.add("polls-deadline", "a loop also checks the election deadline every 10 ms")
	founderLeads  = options.add("founder-leads", "a new n1 leads term 0 without an election")
)
