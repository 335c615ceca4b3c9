package main

// These switches need -members. -bug and -quirk accept them, and -member-switches lists them.
var memberBugs, memberQuirks toggles

// Keeping the configuration.
var (
	notRolledBack    = memberBugs.add("members-not-rolled-back", "a truncated configuration stays in force")
	snapshotOmits    = memberBugs.add("snapshot-omits-members", "a snapshot has the initial configuration")
	snapshotTooNew   = memberBugs.add("snapshot-members-too-new", "a snapshot has the latest configuration of the log")
	snapshotPromotes = memberBugs.add("snapshot-promotes-learners", "a snapshot lists the learners as voters")
	installIgnores   = memberBugs.add("install-ignores-members", "an installed snapshot's configuration is not adopted")
	bootIgnoresLog   = memberBugs.add("boot-ignores-log-members", "a node starts with its snapshot's configuration")
	bootIgnoresSaved = memberBugs.add("boot-ignores-snapshot-members", "a node does not load its snapshot's members")
	joinerPassive    = memberBugs.add("joiner-never-campaigns", "a node that was started with -join never campaigns")
	learnerInSize    = memberBugs.add("learner-raises-majority", "learners count toward the size of the cluster")
	onlyLastEntry    = memberBugs.add("members-in-batch-missed", "a change is noticed only as an append's last entry")
)

// Changing it.
var (
	twoChanges         = memberBugs.add("two-changes", "a change begins while the previous one is uncommitted")
	earlyChange        = memberBugs.add("change-before-own-commit", "a change begins before the leader's first commit")
	staleProgress      = memberBugs.add("stale-progress", "a node that is added again keeps its matchIndex")
	removedLeaderStays = memberBugs.add("removed-leader-stays", "a leader does not step down after its removal")
	leaverAbstains     = memberBugs.add("leaving-node-abstains", "a node with its removal in its log never campaigns")
	learnerRefuses     = memberBugs.add("learner-refuses-votes", "a node that believes it is a learner grants no vote")
)

// Counting.
var (
	learnerCommits      = memberBugs.add("learner-commits", "a learner's copy counts toward a commit")
	learnerVotes        = memberBugs.add("learner-votes", "a learner's vote counts")
	learnerConfirms     = memberBugs.add("learner-confirms-lease", "a learner's reply counts toward the lease")
	learnerCampaigns    = memberBugs.add("learner-campaigns", "a learner campaigns, and votes for itself")
	removedLeaderCounts = memberBugs.add("removed-leader-counts", "a leader counts its own copy while it removes itself")
	jointCommitsByNew   = memberBugs.add("joint-commits-by-new", "a commit needs no majority of the old voters")
	jointElectsByNew    = memberBugs.add("joint-elects-by-new", "an election needs no majority of the old voters")
	quorumFixed         = memberBugs.add("quorum-size-fixed", "the size of a majority is that of the initial cluster")
)

// Transfers.
var (
	transferNeverEnds = memberBugs.add("transfer-never-ends", "a transfer does not time out")
	transferOutlives  = memberBugs.add("transfer-outlives-term", "a re-elected leader still waits for its successor")
	transferTooSoon   = memberBugs.add("transfer-before-catch-up", "TimeoutNow is sent to a successor that lags")
	transferSkipsLogs = memberBugs.add("transfer-skips-log-check", "a successor gets votes whatever its log")
	successorRefused  = memberBugs.add("successor-refused", "followers protect their leader from its own successor")
	firstNeverChosen  = memberBugs.add("transfer-skips-first", "a transfer to the first voter is always refused")
	learnerSucceeds   = memberBugs.add("transfer-to-learner", "a learner is accepted as the successor, and campaigns")
	staleTimeoutNow   = memberBugs.add("stale-timeout-now", "a TimeoutNow of an earlier term starts an election")
)

var handOverOnlyAtOnce = memberBugs.add("hand-over-only-at-once", "a successor that catches up gets no TimeoutNow")

// Leases.
var (
	transferKeepsLease = memberBugs.add("transfer-keeps-lease", "the lease is used during a transfer")
	leaseAfterTransfer = memberBugs.add("lease-after-failed-transfer", "the lease is used once a transfer has timed out")
	leaseFromReply     = memberBugs.add("lease-from-reply", "the lease counts from a reply instead of its request")
	bootForgetsLease   = memberBugs.add("boot-forgets-lease", "a node votes right after its boot")
	leaseBeforeCommit  = memberBugs.add("lease-before-own-commit", "the lease is used before the leader's first commit")
)

// Bugs that depend on the load.
var (
	idleNotResent   = memberBugs.add("idle-not-resent", "entries that were lost are sent again only with a new one")
	readNeedsWrite  = memberBugs.add("read-needs-write", "a new leader serves reads only after a client's write")
	batchCommitsAll = memberBugs.add("batch-commits-all", "a full batch commits the entries behind it too")
	batchAcksAll    = memberBugs.add("batch-acks-all", "the reply to a full batch acknowledges the whole log")
	applySkips      = memberBugs.add("apply-skips-backlog", "a full batch of commits loses its last write")
)

// Requests that are never completed, or completed by the wrong reply.
var (
	promotionNeedsWrite  = memberBugs.add("promotion-needs-write", "a promotion waits for the next commit")
	removalRefused       = memberBugs.add("removal-refused", "every removal is refused")
	changeStaysPending   = memberBugs.add("change-stays-pending", "a leader deposed during a change accepts no other")
	forwardedReadHangs   = memberBugs.add("forwarded-read-hangs", "a follower never answers a read")
	forwardedReadShared  = memberBugs.add("forwarded-read-shared", "a follower's read joins one that is in flight")
	compactionStaysBusy  = memberBugs.add("compaction-stays-busy", "no compaction follows a disk error")
	proposalsStayBlocked = memberBugs.add("proposals-stay-blocked", "requests hang after a disk error")
	appendsStayRefused   = memberBugs.add("appends-stay-refused", "a follower rejects entries after a disk error")
	timeoutEndsAppends   = memberBugs.add("timeout-ends-appends", "a follower whose call timed out gets no entries")
	resetEndsAppends     = memberBugs.add("reset-ends-appends", "a follower whose connection is reset gets no entries")
	loserIgnoresClients  = memberBugs.add("loser-ignores-clients", "after a long candidacy, a node ignores clients")
	joinerStaysDown      = memberBugs.add("joiner-stays-down", "a joiner that restarts before it is a member never serves")
	writeNeedsAll        = memberBugs.add("write-needs-all", "a commit waits for every follower")
)

// Bugs that the start-up check meets.
var (
	applyPanics = memberBugs.add("apply-panics", "the store is a nil map")
	applyDrops  = memberBugs.add("apply-drops-writes", "the store forgets each write at once")
)

var bootDropsVote = memberBugs.add("boot-drops-vote", "a node rewrites its term at boot, without its vote")

// Correct variations.
var (
	jointChanges    = memberQuirks.add("joint", "every change of the voters goes through a joint configuration")
	membersOnApply  = memberQuirks.add("members-on-apply", "a configuration takes effect when it is applied")
	unmarkedChanges = memberQuirks.add("unmarked-changes", "a configuration entry looks like any other")
	queuedChanges   = memberQuirks.add("queued-changes", "a change waits for its turn instead of being refused")
	noLeases        = memberQuirks.add("no-leases", "reads go through the log")
	forwardsReads   = memberQuirks.add("forwards-reads", "a follower passes reads on to the leader")
	successorWaits  = memberQuirks.add("successor-waits", "TimeoutNow is sent at once, and names the entry to wait for")
	leavesLater     = memberQuirks.add("leaves-later", "a leader that is to leave steps down, and asks its successors")
	probesJoiner    = memberQuirks.add("probes-joiner", "a leader adds only a node that has answered some heartbeats")
	savesAgain      = memberQuirks.add("saves-again", "a file is written again after an error")
)
