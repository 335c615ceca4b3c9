package main

// These bugs complete the clauses of the paper's Figures 2 and 13. -bug accepts them, and -clause-bugs lists them.
var clauseBugs toggles

// State.
var (
	bootCommitsLog = clauseBugs.add("boot-commits-log", "a node that restarts takes its whole log for committed")
	bootSkipsEntry = clauseBugs.add("boot-skips-entries", "a node that restarts does not apply its snapshot")
	followerSkips  = clauseBugs.add("follower-skips-entry", "a follower does not apply every seventh entry")
)

// Elections and terms.
var (
	claimsOwnTerm    = clauseBugs.add("claims-own-term", "a vote request has the candidate's term as its last entry's")
	staleLogKeeps    = clauseBugs.add("stale-log-keeps-term", "the term of a candidate whose log is behind is ignored")
	termReused       = clauseBugs.add("term-reused", "a candidate that times out asks again in the same term")
	campaignHurries  = clauseBugs.add("campaign-keeps-timer", "a candidate campaigns again at the next poll of its timer")
	lastVoterUnasked = clauseBugs.add("last-voter-unasked", "a candidate asks all other voters but the last")
	winnerIgnored    = clauseBugs.add("candidate-ignores-winner", "a candidate refuses the appends of its own term")
	sendsAfterCall   = clauseBugs.add("sends-after-call", "a sender does not check its role again when its call succeeds")
)

// Replication.
var (
	announcesLast    = clauseBugs.add("leader-commit-is-last-index", "an append has the last index as its commit index")
	laterTermMatches = clauseBugs.add("later-term-matches", "a previous entry of a later term counts as a match")
	idleSilent       = clauseBugs.add("idle-leader-silent", "a leader that has led before sends no heartbeats")
	newestEntryOnly  = clauseBugs.add("newest-entry-only", "an append begins at the last entry instead of nextIndex")
)

// Snapshots. The bugs about chunks switch that option on.
var (
	dataUnsent         = clauseBugs.add("snapshot-without-data", "a snapshot is sent without its data")
	staleSnapshot      = clauseBugs.add("stale-snapshot-installed", "a snapshot of an earlier term is installed")
	chunksMixed        = clauseBugs.add("chunks-of-two-snapshots", "the first chunk does not start a new snapshot")
	offsetIgnored      = clauseBugs.add("chunk-offset-ignored", "every chunk is appended, whatever its offset")
	firstChunkInstalls = clauseBugs.add("first-chunk-installed", "a snapshot is installed after its first chunk")
	conflictSurvives   = clauseBugs.add("snapshot-keeps-conflicts", "the entries after a snapshot are always kept")
	stateNotRestored   = clauseBugs.add("snapshot-not-restored", "installing a snapshot leaves the store as it is")
)
