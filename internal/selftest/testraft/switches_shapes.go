package main

// termAsIndex shows only if the term exceeds the length of the log.
var termAsIndex = options.add("term-as-index", "a bug: after a rejection, a leader reads the entry at its term")

// These bugs show only if one node differs from the others.
var (
	compactedRefused = options.add("compacted-append-refused",
		"a bug: an append that starts inside the follower's snapshot is refused")
	snapshotRewinds = options.add("snapshot-rewinds", "a bug: a snapshot newer than a node's own replaces its log")
	pairNeedsNoVote = options.add("pair-needs-no-vote", "a bug: in a cluster of two, one node is a majority")
)

// These bugs leave a wrong state behind a snapshot, which the next entry repairs or hides.
var (
	installClearsVote = options.add("install-clears-vote", "a bug: installing a snapshot erases the node's vote")
	emptyLogAbstains  = options.add("empty-log-abstains",
		"a bug: a node that boots without an entry behind its snapshot does not campaign until it gets one")
)
