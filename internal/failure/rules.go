package failure

// The rules of Raft and their reasons, for [Kind].Rule.
const (
	// Elections

	RuleRestart = "in Raft, a node restarts as a follower, because another leader may have been elected " +
		"in the meantime"
	RulePersistVote = "in Raft, a node persists its term and vote before sending them; otherwise it could " +
		"vote twice after a crash"
	RuleTermsGrow = "in Raft, terms only increase, either when a node campaigns or when it receives a " +
		"higher term"
	RuleNextTerm       = "in Raft, a candidate increments its term by one for each election"
	RuleVotersCampaign = "in Raft, only voters start elections"
	RuleHonorLease     = "in Raft, a leader with a lease serves reads locally, so a follower must not vote for " +
		"another node until the lease expires, even after a restart"
	RuleOneVote = "in Raft, a node votes at most once per term, and only on request, so that no term has " +
		"two leaders"
	RuleStaleTerm = "in Raft, messages from an earlier term are rejected, because their sender may have " +
		"been deposed"
	RuleUpToDate = "in Raft, a node rejects a candidate whose log is less up to date than its own (by last " +
		"term, then by length), so that every leader has all committed entries"
	RuleMajorityVotes = "in Raft, a candidate needs votes from more than half of the voters. Any two majorities " +
		"share a node, which votes only once per term"
	RuleStickiness = "in Raft, followers that still hear from their leader ignore candidates, except during " +
		"a leadership transfer"
	RuleOneLeader = "in Raft, a term has at most one leader, and only the leader sends entries"

	// Logs

	RuleFollowLeader = "in Raft, a follower's log changes only in response to its leader's messages"
	RuleAppendOnly   = "in Raft, a leader only appends to its log, and only entries of its own term"
	RuleConsistency  = "in Raft, a follower rejects entries unless its log has the preceding entry with the " +
		"same term"
	RuleKeepMatching = "in Raft, a follower deletes only entries that conflict with the leader's log. Matching " +
		"entries may already be committed"
	RuleDropSuffix = "in Raft, a follower that finds a conflict with its leader's entry or snapshot also deletes " +
		"all later entries, so terms never decrease along a log"
	RuleAckMatching = "in Raft, a follower acknowledges only the prefix that is known to match the leader's " +
		"log, because the leader commits on these acknowledgements"
	RuleSendOwnLog = "in Raft, a leader sends the entries of its own log unchanged"
	RuleSyncFirst  = "in Raft, a node syncs its state to disk before acknowledging it, because a crash loses " +
		"unsynced writes"
	RuleDurable = "in Raft, a node saves its term, its vote and its log before it replies, and recovers them when " +
		"it restarts"
	RuleStartable   = "a node must start from whatever a power failure leaves of its files, including a torn or empty one"
	RulePersistent  = "in Raft, the term, the vote and the log must survive a restart"
	RuleLogMatching = "in Raft, two logs that have an entry with the same index and term are identical up to " +
		"that entry"

	// Commits

	RuleOwnTerm = "in Raft, a leader commits by counting replicas only for entries of its own term. Until " +
		"then, a later leader may still overwrite earlier entries"
	RuleMajorityCopies = "in Raft, an entry is committed once more than half of the voters have it on disk. With " +
		"fewer copies, a node without the entry can be elected"
	RuleCommitFromLeader = "in Raft, a follower takes its commit index from the leader, and the leader from a " +
		"majority's acknowledgements"
	RuleCommitMatching = "in Raft, a follower commits only entries that are known to match the leader's log"
	RuleCommittedStays = "in Raft, a committed entry is never removed, and every later leader has it"
	RuleCompleteness   = "in Raft, every leader has all committed entries, because nodes do not vote for a log " +
		"that is less up to date than their own"
	RuleSameCommands   = "in Raft, all nodes apply the same entries, once each, in log order"
	RuleApplyCommitted = "in Raft, only committed entries are applied, because other entries may still be " +
		"overwritten"
	RuleSnapshots = "in Raft, a snapshot covers only committed entries, which are the same on all nodes"
	RuleRestore   = "in Raft, a snapshot holds the whole state as of its last entry, and restoring it replaces the " +
		"node's state"
	RuleDiscardLog = "in Raft, a snapshot replaces the whole log, unless the log has the snapshot's last entry"
	RuleMonotonic  = "in Raft, the term, the commit index and the applied index never decrease"

	// Members

	RuleOneChange = "in Raft, a leader starts a membership change only after the previous change is " +
		"committed. Concurrent changes can produce disjoint majorities"
	RuleOwnEntryFirst = "in Raft, a new leader first commits an entry in its own term. Until then, an earlier " +
		"leader's membership change may still be in progress"
	RuleOverlap = "in Raft, membership changes one node at a time or through a joint configuration, so " +
		"that the old and new majorities overlap"
	RuleJoint = "in Raft, commits and elections during a joint configuration need a majority of both " +
		"the old and the new voters"
	RuleWholeSwap    = "in Raft, a member replacement adds and removes its voters in one step"
	RuleLatestConfig = "in Raft, a node uses the latest configuration in its log, committed or not, and " +
		"reverts to the previous one if that entry is truncated"
	RuleKnowMembers = "in Raft, a node derives its configuration from its snapshot and its log, also after a " +
		"restart or a truncation, and a leader replicates to all of its members"
	RuleOnlyVotersCount = "in Raft, only the voters of the current configuration count toward a majority; learners " +
		"and removed nodes do not"
	RuleVoteForAnyone = "in Raft, a node answers vote requests without consulting its own configuration, which may be " +
		"out of date"
	RuleLeavingCampaigns = "in Raft, a node campaigns until its removal is committed, because the others may need its log"
	RuleRemovedLeader    = "in Raft, a leader steps down once its own removal is committed"
	RuleTransfer         = "in Raft, a leader brings its successor up to date before it sends TimeoutNow, and serves " +
		"writes again if the transfer takes longer than an election timeout"
	RuleSuccessorVotes = "in Raft, a node considers the vote request of a leader's chosen successor even while it " +
		"hears from that leader"
	RuleNewIdentity = "in Raft, a node that lost its disk has lost its votes and its log, so it must rejoin " +
		"as a new member"

	// Clients

	RuleOnce = "in Raft, clients retry unanswered requests, so nodes record each client's latest " +
		"request and skip duplicates"
	RuleApplyBeforeRead = "in Raft, a node serves a read only after applying every entry that was committed when " +
		"the read arrived"
	RuleReadIndex = "in Raft, the read index comes from the leader, because only the leader knows the " +
		"latest commit index"
	RuleCommitBeforeRead = "in Raft, a new leader serves reads only after committing an entry in its own term. " +
		"Until then its commit index may be stale"
	RuleConfirmRead = "in Raft, a leader confirms its leadership with a majority before serving a read. " +
		"Otherwise a newer leader may have committed later writes"
	RuleLease = "in Raft, a leader serves reads locally only while it holds a lease from a majority, " +
		"allowing for clock drift"
	RuleRounds = "in Raft, a leader numbers its heartbeat rounds, and a reply confirms only a round from " +
		"the same term"
	RuleAnswerCommitted = "in Raft, a client is answered only after its own entry is committed, because any other " +
		"entry may still be replaced"

	// Terms and timers

	RuleAdoptTerm = "in Raft, a node that sees a higher term in any request or reply adopts it and becomes a " +
		"follower"
	RuleResetTimer      = "in Raft, a follower restarts its election timer whenever it hears from the current leader"
	RuleVoteResetsTimer = "in Raft, a node restarts its election timer when it grants a vote, so that the winner has " +
		"time to announce itself"
	RuleSendHeartbeats = "in Raft, a node sends heartbeats from each election that it wins until it steps down, also " +
		"while no client writes"
	RuleStaleKeepsTimer = "in Raft, a message of an earlier term does not restart the election timer, because its " +
		"sender can no longer lead"
	RuleRandomTimeouts = "in Raft, a node draws a random timeout for each election, so that one candidate usually " +
		"asks first"
	RuleLeaderHasNoTimer = "in Raft, only followers and candidates time out and start an election"
)
