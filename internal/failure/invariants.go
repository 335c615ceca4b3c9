package failure

import "slices"

// Violations of the checker's invariants, except refinement.
var (
	TwoLeaders = define("election-safety", "two-leaders", Votes, RuleOneVote,
		"{node} and {peer} both lead term {term}",
		"{node} and {peer} both lead the cluster in term {term} (paper §5.2, Election Safety)")
	ElectedTwice = define("election-safety", "elected-twice", Votes, RuleOneVote,
		"{node} was elected twice in term {term}",
		"{node} was elected twice in term {term} (paper §5.2, Election Safety)")
	MinorityLeader = define("election-safety", "minority-leader", Votes, RuleMajorityVotes,
		"{node} leads term {term} with the votes of {count} of the {limit} voters [{voters}]: [{group}]",
		"{node} leads term {term} with {count} of {limit} votes, which is not a majority (paper §5.2)")

	LeaderOverwrote = define("leader-append-only", "overwrote-entry", 0, RuleAppendOnly,
		"{node}, leader of term {term}, overwrote its entry of term {entry_term} at index {index}",
		"{node}, leader of term {term}, overwrites entry {index} of its own log (paper §5.3, Leader Append-Only)")
	LeaderDeleted = define("leader-append-only", "deleted-entry", 0, RuleAppendOnly,
		"{node}, leader of term {term}, deleted its entry of term {entry_term} at index {index}",
		"{node}, leader of term {term}, deletes entry {index} of its own log (paper §5.3, Leader Append-Only)")

	EntriesDiffer = define("log-matching", "entries-differ", 0, RuleLogMatching,
		"{node} and {peer} hold an entry of term {entry_term} at index {index}, but their logs differ there",
		"{node} and {peer} have different contents for entry {index} of term {entry_term} (paper §5.3, Log Matching)")
	PrefixesDiffer = define("log-matching", "prefixes-differ", 0, RuleLogMatching,
		"{node} and {peer} hold an entry of term {entry_term} at index {index}, but their logs differ at index "+
			"{other_index}",
		"{node} and {peer} agree on entry {index} of term {entry_term} but differ at the earlier entry {other_index} "+
			"(paper §5.3, Log Matching)")
	PrefixChanged = define("log-matching", "prefix-changed", 0, RuleLogMatching,
		"{node} holds an entry of term {entry_term} at index {index}, but the preceding entries differ from those seen "+
			"with it earlier",
		"{node} has entry {index} of term {entry_term}, but the preceding entries differ from those in other logs with "+
			"that entry (paper §5.3, Log Matching)")

	LeaderLacksEntry = define("leader-completeness", "missing-entry", Votes|Disk, RuleCompleteness,
		"{node} leads term {term} without the entry of term {entry_term} at index {index}, which was committed before",
		"{node} was elected in term {term} without committed entry {index} (paper §5.4, Leader Completeness)")

	AppliedUncommitted = define("state-machine-safety", "applied-uncommitted", 0, RuleApplyCommitted,
		"{node} applied index {index}, but only index {commit} is committed",
		"{node} applies entry {index}, but the log is committed only up to index {commit} (paper §5.3)")
	AppliedBeyondLog = define("state-machine-safety", "applied-beyond-log", 0, RuleApplyCommitted,
		"{node} applied index {index}, but its log ends at {last}",
		"{node} reports entry {index} as applied, but its log ends at index {last} (paper §5.3)")
	AppliedWrongEntry = define("state-machine-safety", "applied-wrong-entry", 0, RuleSameCommands,
		"{node} applied index {applied} with an entry of term {entry_term} at index {index}; the committed entry differs "+
			"and has term {other_entry_term}",
		"{node} applies entry {index} of term {entry_term}, but the entry committed at that index has term "+
			"{other_entry_term} (paper §5.4.3, State Machine Safety)")
	AppliedOutOfOrder = define("state-machine-safety", "applied-out-of-order", 0, RuleSameCommands,
		"{node} applied index {index} after index {applied}",
		"{node} applies entry {index} out of order, after entry {applied} (paper §5.3)").summarizedBy(afterSnapshot)
	AppliedDifferent = define("state-machine-safety", "applied-different", 0, RuleSameCommands,
		"{node} and {peer} applied different entries at index {index}, of terms {entry_term} and {other_entry_term}",
		"{node} and {peer} apply different entries at index {index}, from terms {entry_term} and {other_entry_term} "+
			"(paper §5.4.3, State Machine Safety)")

	CommittedEarlierTerm = define("committed-entries", "earlier-term", 0, RuleOwnTerm,
		"{node}, leader of term {term}, committed index {index}, whose entry is of term {entry_term}, without one of its "+
			"own term",
		byCounting)
	CommittedByMinority = define("committed-entries", "no-majority", Disk, RuleMajorityCopies,
		"{node} committed index {index} of term {entry_term}, which {count} of the {limit} voters [{voters}] have on "+
			"disk: [{group}]",
		fewCopies,
	).summarizedBy(noCopies)
	CommittedByOneSide = define("committed-entries", "no-joint-majority", Disk, RuleJoint,
		"{node} committed index {index} of term {entry_term}, which {count} of the {limit} voters [{voters}] have on "+
			"disk: [{group}], the voters {text} the change in progress",
		fewJointCopies)
	CommittedConflict = define("committed-entries", "conflicting-commit", 0, RuleCommittedStays,
		"{node} committed an entry of term {entry_term} at index {index}, but a different entry of term "+
			"{other_entry_term} was committed before",
		"{node} commits an entry of term {entry_term} at index {index}, where an entry of term {other_entry_term} was "+
			"already committed (paper §5.4)")
	CommittedBeyondLog = define("committed-entries", "beyond-log", 0, RuleCommitFromLeader,
		"{node} committed index {index}, but its log ends at {last}",
		"{node} commits index {index}, but its log ends at index {last} (paper §5.3)")
	CommittedLost = define("committed-entries", "lost-in-restart", Disk, RulePersistent,
		"{node} lost the committed entry of term {entry_term} at index {index}, which was on its disk, in a restart",
		"{node} lost committed entry {index} in a restart, after reporting it as durable (paper Figure 2)")
	CommittedDropped = define("committed-entries", "dropped", 0, RuleCommittedStays,
		"{node} dropped the committed entry of term {entry_term} at index {index} in term {term}",
		"{node} deletes committed entry {index} from its log (paper §5.4)")
	SnapshotBeyondCommit = define("committed-entries", "snapshot-beyond-commit", 0, RuleSnapshots,
		"{node} has a snapshot in place of its log up to index {index}, but its commit index is {commit}",
		"{node} compacts its log up to index {index}, but its commit index is only {commit} (paper §7)")
	SnapshotUncommitted = define("committed-entries", "snapshot-uncommitted", 0, RuleSnapshots,
		"{node} has a snapshot in place of its log up to index {index}, but only index {commit} is committed",
		"{node} compacts its log up to index {index}, but the log is committed only up to index {commit} (paper §7)")
	SnapshotWrongTerm = define("committed-entries", "snapshot-wrong-term", 0, RuleSnapshots,
		"{node} has a snapshot of term {entry_term} in place of its log up to index {index}, where an entry of term "+
			"{other_entry_term} was committed",
		"{node} has a snapshot that ends at index {index} of term {entry_term}, but the entry committed at that index has "+
			"term {other_entry_term} (paper §7)")
	SnapshotDiffers = define("committed-entries", "snapshot-differs", 0, RuleSnapshots,
		"{node} has a snapshot in place of its log up to index {index}, but it differs from the committed log",
		"{node} has a snapshot up to index {index} that does not match the committed log (paper §7)")

	TwoVotes = define("durable-promises", "two-votes", Votes, RuleOneVote,
		"{node} voted for {peer} and for {other} in term {term}",
		"{node} votes for both {peer} and {other} in term {term} (paper §5.2)")
	VoteNotSynced = define("durable-promises", "vote-not-synced", Votes|Disk, RulePersistVote,
		"{node} voted for {peer} in term {term}, but its disk holds {text}",
		"{node} votes for {peer} in term {term}, with {text} reported as persisted (paper Figure 2)")
	OwnVoteNotSynced = define("durable-promises", "own-vote-not-synced", Votes|Disk, RulePersistVote,
		"{node} counts its own vote in term {term}, but its disk holds {text}",
		"{node} campaigns in term {term}, with {text} reported as persisted (paper Figure 2)")
	VoteLost = define("durable-promises", "vote-lost", Votes|Disk, RulePersistVote,
		"{node} voted for {peer} in term {term}, but found {text} on its disk",
		"{node} lost its vote for {peer} in term {term} in a restart: its disk holds {text} (paper Figure 2)")
	TermLost = define("durable-promises", "term-lost", Disk, RulePersistVote,
		"{node} acknowledged entries in term {term}, but found {text} on its disk",
		"{node} lost term {term} in a restart: its disk holds {text} (paper Figure 2)")
	AckNotSynced = define("durable-promises", "ack-not-synced", Disk, RuleSyncFirst,
		"{node} acknowledged index {index} in term {term}, but its disk holds the log up to index {last}, and {text}",
		"{node} acknowledges entry {index}, but its log is reported as persisted only up to index {last} (paper Figure 2)",
	).summarizedBy(unsyncedPart)
	AckNoLongerSynced = define("durable-promises", "ack-no-longer-synced", Disk, RuleSyncFirst,
		"{node} acknowledged index {index} before, but its disk holds the log up to index {last} only",
		"{node} has acknowledged entry {index}, but its log is reported as persisted only up to index {last} "+
			"(paper Figure 2)")
	AckMismatch = define("durable-promises", "ack-mismatch", 0, RuleAckMatching,
		"{node} acknowledged index {index} to {peer}, leader of term {term}, whose log differs up to that index",
		"{node} tells {peer}, leader of term {term}, that their logs match up to index {index}, but they differ (paper "+
			"§5.3)")
	AckLost = define("durable-promises", "ack-lost", Disk, RuleSyncFirst,
		"{node} acknowledged index {index}, but lost index {other_index} in a restart",
		"{node} lost entry {other_index} in a restart, after acknowledging entries up to {index} (paper Figure 2)")
	AckDropped = define("durable-promises", "ack-dropped", 0, RuleKeepMatching,
		"{node} dropped index {index}, which it had acknowledged in term {term}, within that term",
		"{node} deletes entry {index} after acknowledging it to the leader of term {term} (paper §5.3)")
	DurableWithoutSync = define("durable-promises", "durable-without-sync", Disk, RuleSyncFirst,
		"{node} counts entry {index} as durable, but no sync has covered it",
		"{node} counts entry {index} as written to disk, but no sync has covered it (paper Figure 2)")

	DiskTermFell = define("durable-state", "term-decreased", Disk, RulePersistent,
		"{node} had term {other_term} on its disk, and now has term {term}",
		"{node} overwrites term {other_term} on its disk with term {term} (paper Figure 2)")
	DiskVoteChanged = define("durable-state", "vote-overwritten", Votes|Disk, RuleOneVote,
		"{node} had a vote for {peer} in term {term} on its disk, and now has {text} there",
		"{node} overwrites its vote for {peer} in term {term} on disk with {text} (paper Figure 2)")
	VoteChanged = define("durable-state", "vote-changed", Votes, RuleOneVote,
		"{node} changed its vote in term {term} from {peer} to {other}",
		"{node} votes for {other} in term {term} after voting for {peer} (paper §5.2)",
	).summarizedBy(withdrawn)
	TermBehindDisk = define("durable-state", "term-behind-disk", Disk, RulePersistent,
		"{node} is in term {term}, but its disk holds term {other_term}",
		"{node} runs in term {term}, but its disk holds term {other_term} (paper Figure 2)")
	VoteDiffersFromDisk = define("durable-state", "vote-differs-from-disk", Votes|Disk, RulePersistent,
		"{node} reports a vote for {peer} in term {term}, but its disk holds one for {other}",
		"{node} has a vote for {other} in term {term} on disk, but a vote for {peer} in memory (paper Figure 2)")

	TermFell = define("monotonic", "term-decreased", 0, RuleTermsGrow,
		"{node} went back from term {other_term} to term {term}",
		termGoesBack)
	TermFellInRestart = define("monotonic", "term-decreased-in-restart", Disk, RulePersistent,
		"{node} had term {other_term} on its disk and came back in term {term}",
		"{node} had term {other_term} on disk but restarts in term {term} (paper Figure 2)")
	CommitFell = define("monotonic", "commit-decreased", 0, RuleMonotonic,
		"{node} went back from commit index {index} to {commit}",
		"{node} lowers its commit index from {index} to {commit} (paper Figure 2)")
	AppliedFell = define("monotonic", "applied-decreased", 0, RuleMonotonic,
		"{node} went back from applied index {index} to {applied}",
		"{node} lowers its applied index from {index} to {applied} (paper Figure 2)")
	AppliedBeyondCommit = define("monotonic", "applied-beyond-commit", 0, RuleApplyCommitted,
		"{node} applied index {index}, but its commit index is {commit}",
		"{node} applies entry {index}, but its commit index is only {commit} (paper §5.3)")
	CommitBeyondLog = define("monotonic", "commit-beyond-log", 0, RuleCommitFromLeader,
		"{node} has commit index {commit}, but its log ends at {last}",
		"{node} has commit index {commit}, but its log ends at index {last} (paper §5.3)")
	TermsUnordered = define("monotonic", "entry-terms-decrease", 0, RuleDropSuffix,
		"{node} has an entry of term {entry_term} at index {index} after one of term {other_entry_term}",
		"{node} has entry {index} of term {entry_term} after an entry of the later term {other_entry_term}, but a "+
			"conflict must delete all later entries (paper §5.3, Figure 13)")
	EntryFromLaterTerm = define("monotonic", "entry-from-later-term", 0, RuleTermsGrow,
		"{node} is in term {term} with an entry of term {entry_term} at index {index}",
		"{node} is in term {term} but has entry {index} from the later term {entry_term} (paper §5.1)")

	AppliedTwice = define("client-once", "applied-twice", 0, RuleOnce,
		"request {request} of session {session} took effect at index {other_index} and, on {node}, again at index {index}",
		"A client request was applied twice: as entry {other_index} and as entry {index} (paper §8)")
	AppliedAgainLater = define("client-once", "applied-again-later", 0, RuleOnce,
		"request {request} of session {session} took effect long before and, on {node}, again at index {index}",
		"A client request was applied a second time as entry {index}, long after the first (paper §8)")
	RequestsDiffer = define("client-once", "requests-differ", 0, RuleSameCommands,
		"index {index} is request {request} of session {session} on {node}, and request {other_request} of session "+
			"{other_session} on {peer}",
		"{node} and {peer} apply different client requests at index {index} (paper §5.4.3)")
	DuplicatesDiffer = define("client-once", "duplicates-differ", 0, RuleOnce,
		"request {request} of session {session}, at index {index}, took effect on {node} and was treated as a duplicate "+
			"on {peer}",
		"{node} applies the request in entry {index}, but {peer} skips it as a duplicate (paper §8)")

	ConfigUndecodable = define("configuration-changes", "undecodable", 0, RuleLatestConfig,
		"{node} has an entry at index {index} that should hold a configuration, and does not: {text}",
		"{node} has a configuration entry at index {index} that cannot be decoded (paper §6)")
	ConcurrentChange = define("configuration-changes", "concurrent-change", 0, RuleOneChange,
		"{node}, leader of term {term}, appended a configuration at index {index} while the one at index {other_index} "+
			"was not committed",
		"{node} starts a membership change (entry {index}) before the previous change (entry {other_index}) is committed "+
			"(dissertation §4.1)")
	ChangeBeforeCommit = define("configuration-changes", "change-before-first-commit", 0, RuleOwnEntryFirst,
		"{node}, leader of term {term}, appended a configuration at index {index} before an entry of its term was "+
			"committed",
		"{node}, leader of term {term}, starts a membership change (entry {index}) before committing an entry in its term "+
			"(dissertation §4.1, as corrected in 2015)")
	PartialSwap = define("configuration-changes", "partial-swap", 0, RuleWholeSwap,
		"{node}, leader of term {term}, went from {other_text} to {text} at index {index}, which is only part of the swap",
		"{node} applies only part of a member replacement: from {other_text} to {text} (paper §6)",
	).summarizedBy(halfSwap)
	DisjointChange = define("configuration-changes", "disjoint-majorities", 0, RuleOverlap,
		"{node}, leader of term {term}, went in one step from {other_text} to {text} at index {index}, whose majorities "+
			"need not overlap",
		oneStep)
	DisjointApplied = define("configuration-changes", "disjoint-majorities-applied", 0, RuleOverlap,
		"{node} went in one step from {other_text} to {text} at index {index}, whose majorities need not overlap",
		oneStep)
	ConfigOutdated = define("configuration-changes", "not-latest", 0, RuleLatestConfig,
		"{node} uses the configuration at index {other_index}, but the latest in its log is at index {index}",
		"{node} uses the configuration from entry {other_index}, but the latest configuration in its log is entry {index} "+
			"(dissertation §4.1)")
	ConfigNotInLog = define("configuration-changes", "differs-from-log", 0, RuleLatestConfig,
		"{node} uses {text}, but its log says {other_text}, by index {index}",
		"{node} uses the configuration {text}, but entry {index} of its log specifies {other_text} (dissertation §4.1)",
	).summarizedBy(miscounted)
	ConfigsDiffer = define("configuration-changes", "applied-different", 0, RuleSameCommands,
		"{node} has applied {text} at index {index}, and others {other_text}",
		"{node} has the configuration {text} after applying entry {index}, but other nodes have {other_text} (paper §6)")

	IncarnationChanged = define("incarnations", "changed", Disk, RuleNewIdentity,
		"{node} was incarnation {other_text} and came back as {text}, though its disk was not wiped",
		"{node} restarts with a new identity although its disk is intact (dissertation §3.8)")
	IncarnationReused = define("incarnations", "reused", Disk, RuleNewIdentity,
		"{node} came back from a wiped disk as incarnation {text}, reusing an earlier incarnation",
		"{node} lost its disk but restarts with its old identity (dissertation §3.8)")
)

// define is a short form of [Define].
func define(check, code string, about Topic, rule, detail, summary string) *Kind {
	return Define(Kind{Check: check, Code: code, Detail: detail, Summary: summary, Rule: rule, About: about})
}

// afterSnapshot words an entry that directly follows the snapshot of index Last.
func afterSnapshot(f *Fields) string {
	switch {
	case f.Last == 0 || f.Last != f.Applied:
		return ""
	case f.Index <= f.Last:
		return "a snapshot overtook entries: {node} applies entry {index} after the snapshot of index {last}, which " +
			"contains it (paper §5.3, §7)"
	}
	return "{node} skips entries: it applies entry {index} directly after the snapshot of index {last} (paper §5.3, §7)"
}

func (k *Kind) summarizedBy(summarize func(*Fields) string) *Kind {
	k.Summarize = summarize
	return k
}

// Summaries that several checks share.
const (
	byCounting = "{node} commits an entry of an earlier term by counting replicas: entry {index} is of term " +
		"{entry_term}, and {node} leads term {term} (paper §5.4.2)"
	fewCopies = "{node} commits entry {index}, which only {count} of the {limit} voters have on disk: {group} (paper " +
		"§5.3)"
	fewJointCopies = "{node} commits entry {index} during a membership change, but only {count} of the {limit} voters " +
		"{text} the change have it on disk (paper §6)"
	termGoesBack = "{node} goes back from term {other_term} to term {term} (paper §5.1)"
	withdraws    = "{node} withdraws its vote for {peer} in term {term} (paper §5.2)"
	oneStep      = "{node} replaces the voters {group} with {voters} in one step, at index {index} (paper §6)"
)

// when returns a template if it applies, or else "".
func when(applies bool, template string) string {
	if applies {
		return template
	}
	return ""
}

func noCopies(f *Fields) string {
	return when(f.Count == 0, "{node} commits entry {index}, which none of the {limit} voters has on disk (paper §5.3)")
}

func noAcknowledgements(f *Fields) string {
	return when(f.Count == 0, "{node} commits entry {index}, which no voter has acknowledged in term {term} (paper §5.3)")
}

func unsyncedPart(f *Fields) string {
	if f.Last >= f.Index {
		return "{node} acknowledges entry {index} in term {term}, with {text} reported as persisted (paper Figure 2)"
	}
	return when(f.Last == 0, "{node} acknowledges entry {index}, with no entry reported as persisted (paper Figure 2)")
}

func withdrawn(f *Fields) string { return when(f.Other == 0, withdraws) }

// halfSwap expects the learners that the swap promotes in Group, and the voters that it removes in Voters.
func halfSwap(f *Fields) string {
	if len(f.Removed) == 0 {
		return when(len(f.Added) > 0, "{node} promotes {added} without removing {voters} in the same step (paper §6)")
	}
	return when(len(f.Added) == 0, "{node} removes {removed} without promoting {group} in the same step (paper §6)")
}

func miscounted(f *Fields) string {
	nodes, ids := "{added}{removed}", slices.Concat(f.Added, f.Removed)
	if len(ids) == 1 && ids[0] == f.Node {
		nodes = "itself"
	}
	if len(f.Removed) == 0 {
		return when(len(f.Added) > 0,
			"{node} counts "+nodes+" as voting, but entry {index} of its log does not (dissertation §4.1)")
	}
	return when(len(f.Added) == 0,
		"{node} does not count "+nodes+" as voting, but entry {index} of its log does (dissertation §4.1)")
}
