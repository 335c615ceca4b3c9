package words

// inRaft introduces a rule of Raft.
const inRaft = "in Raft, "

// The rules of Raft and their reasons, as sentence fragments.
const (
	// Elections
	restarts = "a node restarts as a follower, because another leader may have been elected in the " +
		"meantime"
	savedTerm = "a node persists its term and vote before sending them; otherwise it could vote twice " +
		"after a crash"
	termsGrow   = "terms only increase, either when a node campaigns or when it receives a higher term"
	nextTerm    = "a candidate increments its term by one for each election"
	votersStand = "only voters start elections"
	leased      = "a leader with a lease serves reads locally, so a follower must not vote for another node " +
		"until the lease expires, even after a restart"
	oneVote   = "a node votes at most once per term, and only on request, so that no term has two leaders"
	olderTerm = "messages from an earlier term are rejected, because their sender may have been deposed"
	newerLog  = "a node rejects a candidate whose log is less up to date than its own (by last term, then " +
		"by length), so that every leader has all committed entries"
	majorityVotes = "a candidate needs votes from more than half of the voters. Any two majorities share a " +
		"node, which votes only once per term"
	successor = "followers that still hear from their leader ignore candidates, except during a " +
		"leadership transfer"
	oneLeader = "a term has at most one leader, and only the leader sends entries"
	// Logs
	followsLeader = "a follower's log changes only in response to its leader's messages"
	appendOnly    = "a leader only appends to its log, and only entries of its own term"
	consistency   = "a follower rejects entries unless its log has the preceding entry with the same term"
	keepsWhatFits = "a follower deletes only entries that conflict with the leader's log. Matching entries " +
		"may already be committed"
	acknowledges = "a follower acknowledges only the prefix that is known to match the leader's log, because " +
		"the leader commits on these acknowledgements"
	sendsOwn = "a leader sends the entries of its own log unchanged"
	saved    = "a node syncs its state to disk before acknowledging it, because a crash loses unsynced " +
		"writes"
	remembered = "the term, the vote and the log must survive a restart"
	sameLogs   = "two logs that have an entry with the same index and term are identical up to that entry"
	// Commits
	ownTerm = "a leader commits by counting replicas only for entries of its own term. Until then, a " +
		"later leader may still overwrite earlier entries"
	majorityCopies = "an entry is committed once more than half of the voters have it on disk. With fewer " +
		"copies, a node without the entry can be elected"
	byLeader = "a follower takes its commit index from the leader, and the leader from a majority's " +
		"acknowledgements"
	toldVerified   = "a follower commits only entries that are known to match the leader's log"
	committedStays = "a committed entry is never removed, and every later leader has it"
	electedHasAll  = "every leader has all committed entries, because nodes do not vote for a log that is less " +
		"up to date than their own"
	sameCommands  = "all nodes apply the same entries, once each, in log order"
	onlyCommitted = "only committed entries are applied, because other entries may still be overwritten"
	snapshots     = "a snapshot covers only committed entries, which are the same on all nodes"
	forward       = "the term, the commit index and the applied index never decrease"
	// Members
	oneChange = "a leader starts a membership change only after the previous change is committed. " +
		"Concurrent changes can produce disjoint majorities"
	ownEntry = "a new leader first commits an entry in its own term. Until then, an earlier leader's " +
		"membership change may still be in progress"
	overlap = "membership changes one node at a time or through a joint configuration, so that the old " +
		"and new majorities overlap"
	jointly = "commits and elections during a joint configuration need a majority of both the old and " +
		"the new voters"
	wholeSwap    = "a member replacement adds and removes its voters in one step"
	latestConfig = "a node uses the latest configuration in its log, committed or not, and reverts to the " +
		"previous one if that entry is truncated"
	newName = "a node that lost its disk has lost its votes and its log, so it must rejoin as a new " +
		"member"
	// Clients
	onceOnly = "clients retry unanswered requests, so nodes record each client's latest request and skip " +
		"duplicates"
	appliedFirst = "a node serves a read only after applying every entry that was committed when the read " +
		"arrived"
	readIndex = "the read index comes from the leader, because only the leader knows the latest commit " +
		"index"
	termEntry = "a new leader serves reads only after committing an entry in its own term. Until then its " +
		"commit index may be stale"
	confirms = "a leader confirms its leadership with a majority before serving a read. Otherwise a " +
		"newer leader may have committed later writes"
	leases = "a leader serves reads locally only while it holds a lease from a majority, allowing for " +
		"clock drift"
	rounds = "a leader numbers its heartbeat rounds, and a reply confirms only a round from the same " +
		"term"

	// Expired is for a request that takes effect again once its session has expired.
	Expired = inRaft + "a session detects a client's retries. After it expires, duplicates cannot be detected, " +
		"so its requests must be rejected (dissertation §6.3)"

	// Hint, NoOp and Replaced apply to causes inferred from the recording.
	Hint = inRaft + "a follower that rejects entries can return a conflict hint, so that the leader finds the " +
		"matching prefix in a few round trips (paper §5.3)"
	NoOp = inRaft + "a new leader immediately appends a no-op entry, which also commits the entries of " +
		"earlier terms (paper §8)"
	NewVote = inRaft + "a node clears its vote when it enters a new term"
	Random  = inRaft + "a split vote costs another election timeout. A wider timeout range makes split votes " +
		"rarer (paper §5.2)"
	Stands = inRaft + "a follower starts an election when it has not heard from a leader for an election " +
		"timeout (paper §5.2)"
	Asks = "with pre_vote, a node increments its term only after a majority grants it a pre-vote, so " +
		"a node that cannot win does not disrupt the cluster (dissertation §9.6)"
	UpToDate   = inRaft + newerLog
	OlderTerm  = inRaft + olderTerm
	AppendOnly = inRaft + appendOnly
	Follows    = inRaft + consistency
	Patience   = inRaft + "every message from the leader resets a follower's election timer (paper §5.2)"
	Replaced   = inRaft + "a deposed leader abandons its uncommitted requests, because other entries may take their " +
		"indexes"
)
