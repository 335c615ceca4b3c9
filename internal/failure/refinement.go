package failure

import "strings"

// Violations of refinement: a node took an action of the specification that was not enabled.
var (
	RestartsInRole = refine("Restart", "restart-in-role", 0, RuleRestart,
		"{node} starts as {name} of term {term}",
		"{node} restarts as {name} instead of follower (paper Figure 4)")
	RestartsInLaterTerm = refine("Restart", "restart-in-later-term", Disk, RulePersistVote,
		"{node} went down in term {other_term} and starts in term {term}",
		"{node} loses its term in a restart: it stopped in term {other_term} and starts in term {term} (paper Figure 2)")

	TermGoesBack = refine("UpdateTerm", "term-decreased", 0, RuleTermsGrow,
		"{node} goes from term {other_term} back to term {term}",
		termGoesBack)
	TermWithoutMessage = refine("UpdateTerm", "term-without-message", 0, RuleTermsGrow,
		"{node} goes from term {other_term} to term {term} without a message from that term",
		"{node} moves to term {term} without having received a message from that term (paper §5.1)")
	VoteWithdrawn = refine("UpdateTerm", "vote-withdrawn", Votes, RuleOneVote,
		"{node} withdraws its vote for {peer} in term {term}",
		withdraws)

	CampaignSkipsTerm = refine("Timeout", "campaign-skips-term", Votes, RuleNextTerm,
		"{node} campaigns in term {term}, but was in term {other_term}",
		"{node} campaigns in term {term}, which does not directly follow its previous term {other_term} (paper §5.2)")
	CampaignByNonVoter = refine("Timeout", "campaign-by-non-voter", Votes, RuleVotersCampaign,
		"{node} campaigns in term {term}, but is not a voter",
		"{node} campaigns in term {term} although it is not a voter (dissertation §4.2)")
	CampaignDuringLease = refine("Timeout", "campaign-during-lease", Votes, RuleHonorLease,
		"{node} campaigns in term {term}, but is bound by a lease for another {duration}: it has confirmed round "+
			"{request} of {other}",
		"{node} campaigns in term {term} while the lease it granted to {other} has {duration} left (dissertation §6.4.1)")
	CampaignWithoutVote = refine("Timeout", "campaign-without-own-vote", Votes, RuleOneVote,
		"{node} campaigns in term {term}, but has not voted for itself",
		"{node} campaigns in term {term} without recording a vote for itself (paper §5.2)")
	CampaignInSameTerm = refine("Timeout", "campaign-in-same-term", Votes, RuleNextTerm,
		"{node} campaigns in term {term}, which it had already entered",
		"{node} campaigns in term {term} without incrementing its term (paper §5.2)")

	WrongLogClaimed = refine("RequestVote", "wrong-log-claimed", Votes, RuleUpToDate,
		"{node} asks {peer} for a vote in term {term} with a log that ends at index {other_last} of term "+
			"{other_entry_term}, and its own ends at index {last} of term {entry_term}",
		"{node} requests a vote from {peer} claiming that its log ends at index {other_last} of term {other_entry_term}, "+
			"but it ends at index {last} of term {entry_term} (paper §5.4.1)")
	TransferClaimed = refine("RequestVote", "transfer-claimed", Votes, RuleStickiness,
		"{node} asks {peer} for a vote in term {term} as a transfer target, but the leader of term {other_term} sent it "+
			"no TimeoutNow",
		"{node} requests a vote from {peer} for a leadership transfer that the leader did not start (dissertation §3.10)")
	TransferWithoutTerm = refine("Timeout", "timeout-now-without-term", Votes, RuleStaleTerm,
		"{node} sends {peer} a TimeoutNow without a term, so {peer} cannot tell whether its sender still leads",
		"{node} sends {peer} a TimeoutNow without its current term, which every message must carry (paper §5.1)")

	VoteUnrequested = refine("HandleRequestVoteRequest", "vote-without-request", Votes, RuleOneVote,
		"{node} votes for {peer} in term {term} without a vote request",
		"{node} votes for {peer} in term {term} without a RequestVote from {peer} (paper §5.2)")
	VoteForOldRequest = refine("HandleRequestVoteRequest", "vote-for-other-term", Votes, RuleStaleTerm,
		"{node} votes for {peer}, who asked in term {other_term}, in term {term}, with a vote for none before",
		"{node} votes for {peer} in term {term} in response to a request from term {other_term} (paper §5.1)")
	SecondVote = refine("HandleRequestVoteRequest", "second-vote", Votes, RuleOneVote,
		"{node} votes for {peer}, who asked in term {other_term}, in term {term}, with a vote for {other} before",
		"{node} votes for {peer} in term {term} after voting for {other} (paper §5.2)")
	VoteForStaleLog = refine("HandleRequestVoteRequest", "vote-for-stale-log", Votes, RuleUpToDate,
		"{node}, whose log ends at index {last} of term {entry_term}, votes in term {term} for {peer}, whose log ends at "+
			"index {other_last} of term {other_entry_term}",
		"{node} votes for {peer}, whose log is out of date: it ends at index {other_last} of term {other_entry_term}, and "+
			"{node}'s ends at index {last} of term {entry_term} (paper §5.4.1)")
	VoteDuringLease = refine("HandleRequestVoteRequest", "vote-during-lease", Votes, RuleHonorLease,
		"{node} votes for {peer} in term {term}, but is bound by a lease for another {duration}: it has confirmed round "+
			"{request} of {other}",
		"{node} votes for {peer} in term {term} while the lease it granted to {other} has {duration} left (dissertation "+
			"§6.4.1)")

	LeadsWithoutCampaign = refine("BecomeLeader", "leader-without-campaign", Votes, RuleMajorityVotes,
		"{node} becomes leader of term {term}, in which it was {name}",
		"{node} becomes leader of term {term} without having been a candidate (paper §5.2)")
	LeadsByMinority = refine("BecomeLeader", "leader-without-majority", Votes, RuleMajorityVotes,
		"{node} becomes leader of term {term} with {count} votes of {limit}, from [{group}] of [{voters}]",
		"{node} becomes leader of term {term} with {count} of {limit} votes, which is not a majority (paper §5.2)")
	LeadsByOneSide = refine("BecomeLeader", "leader-without-joint-majority", Votes, RuleJoint,
		"{node} becomes leader of term {term} with {count} votes of {limit}, from [{group}] of [{voters}], the voters "+
			"{text} the change in progress",
		"{node} becomes leader of term {term} during a membership change, with votes from only {count} of the {limit} "+
			"voters {text} the change (paper §6)")

	LeaderLosesEntry = refine("ClientRequest", "leader-loses-entry", 0, RuleAppendOnly,
		"{node}, leader of term {term}, loses its entry of index {index}",
		"{node}, leader of term {term}, deletes entry {index} of its own log (paper §5.3, Leader Append-Only)")
	LeaderAppendsOtherTerm = refine("ClientRequest", "leader-appends-other-term", 0, RuleAppendOnly,
		"{node}, leader of term {term}, appends an entry of term {entry_term} at index {index}",
		"{node}, leader of term {term}, appends entry {index} with term {entry_term} (paper §5.3)")

	SendsAsNonLeader = refine("AppendEntries", "append-from-non-leader", 0, RuleOneLeader,
		"{node} acts as leader of term {term} without being elected",
		"{node} sends a leader's message in term {term} but is not the leader of that term (paper §5.2)")
	SendsOtherEntry = refine("AppendEntries", "wrong-entry-sent", 0, RuleSendOwnLog,
		"{node} sends {peer} an entry of term {entry_term} at index {index} in term {term}, and has one of term "+
			"{other_entry_term} there",
		"{node} sends {peer} entry {index} with term {entry_term}, but that entry has term {other_entry_term} in its own "+
			"log (paper §5.3)")
	AnnouncesUncommitted = refine("AppendEntries", "uncommitted-announced", 0, RuleCommitFromLeader,
		"{node} tells others that index {index} is committed, but its commit index is {commit}",
		"{node} announces commit index {index}, but its own commit index is only {commit} (paper §5.3)")
	AnnouncesUnsynced = refine("AppendEntries", "unsynced-commit-announced", 0, RuleMajorityCopies,
		"{node}, the only voter, tells others that index {index} is committed before it has synced that entry",
		"{node}, the only voter, announces commit index {index} before it has synced that entry (dissertation §10.2.1)")

	LogChangesUnprompted = refine("HandleAppendEntriesRequest", "log-change-without-append", 0, RuleFollowLeader,
		"{node} changes its log from index {index} on in term {term} without receiving entries",
		"{node} changes its log from index {index} without having received entries from a leader (paper §5.3)")
	AcceptsOtherTerm = refine("HandleAppendEntriesRequest", "append-from-other-term", 0, RuleStaleTerm,
		"{node} changes its log from index {index} on in term {term} on a message from {peer}, leader of term {other_term}",
		"{node} is in term {term} but accepts entries from {peer}, leader of term {other_term} (paper §5.1)")
	ChangesOtherRange = refine("HandleAppendEntriesRequest", "wrong-range-written", 0, RuleFollowLeader,
		"{node} changes its log from index {index} to {last} in term {term}, but received the entries from {other_index} "+
			"to {other_last}",
		"{node} changes entries {index} to {last} of its log, but received entries {other_index} to {other_last} (paper "+
			"§5.3)")
	AcceptsMismatch = refine("HandleAppendEntriesRequest", "previous-entry-unchecked", 0, RuleConsistency,
		"{node} takes entries in term {term} that come after one of term {other_entry_term} at index {index}, where it "+
			"has one of term {entry_term}",
		"{node} accepts entries that fail the consistency check: its entry {index} has term {entry_term}, and the "+
			"leader's has term {other_entry_term} (paper §5.3)")
	DropsMatching = refine("HandleAppendEntriesRequest", "matching-entry-dropped", 0, RuleKeepMatching,
		"{node} drops its entry of term {entry_term} at index {index}, which the leader of term {term} has as well",
		"{node} deletes entry {index} although it matches the leader's (paper §5.3)")
	DropsWithoutConflict = refine("HandleAppendEntriesRequest", "truncation-without-conflict", 0, RuleKeepMatching,
		"{node} deletes its entries from index {index} on in term {term}, but no append conflicts with that entry",
		"{node} deletes entry {index} although no append from its leader conflicts with it (paper §5.3)")
	StoresOtherEntry = refine("HandleAppendEntriesRequest", "wrong-entry-stored", 0, RuleFollowLeader,
		"{node} takes an entry of term {entry_term} at index {index}, but received a different one of term "+
			"{other_entry_term}",
		"{node} stores an entry at index {index} that differs from the entry it received (paper §5.3)")
	AcksUnverified = refine("HandleAppendEntriesRequest", "unverified-ack", 0, RuleAckMatching,
		"{node} acknowledges index {index} in term {term}, but is only known to match the leader up to {last}",
		"{node} acknowledges index {index}, but its log is known to match the leader's only up to index {last} (paper "+
			"§5.3)")
	CommitsUnprompted = refine("HandleAppendEntriesRequest", "commit-without-message", 0, RuleCommitFromLeader,
		"{node} commits index {index} in term {term} without a message from its leader",
		"{node} commits entry {index} without a commit index from its leader (paper §5.3)")
	CommitsBeyondLeader = refine("HandleAppendEntriesRequest", "commit-beyond-leader", 0, RuleCommitFromLeader,
		"{node} commits index {index} in term {term}, but its leader announced only {commit}",
		"{node} commits entry {index}, but its leader announced only commit index {commit} (paper §5.3)")
	CommitsUnverified = refine("HandleAppendEntriesRequest", "unverified-commit", 0, RuleCommitMatching,
		"{node} commits index {index} in term {term}, but is only known to match the leader up to {last}",
		"{node} commits entry {index}, but its log is known to match the leader's only up to index {last} (paper §5.3)")

	CommitsEarlierTerm = refine("AdvanceCommitIndex", "commit-of-earlier-term", 0, RuleOwnTerm,
		"{node}, leader of term {term}, commits index {index}, of term {entry_term}",
		byCounting)
	CommitsByMinority = refine("AdvanceCommitIndex", "commit-without-majority", Disk, RuleMajorityCopies,
		"{node}, leader of term {term}, commits index {index} with {count} copies of {limit}, on [{group}] of [{voters}]",
		"{node} commits entry {index}, which only {count} of the {limit} voters have acknowledged in term {term}: "+
			"{group} (paper §5.3)",
	).summarizedBy(noAcknowledgements)
	CommitsByOneSide = refine("AdvanceCommitIndex", "commit-without-joint-majority", Disk, RuleJoint,
		"{node}, leader of term {term}, commits index {index} with {count} copies of {limit}, on [{group}] of [{voters}], "+
			"the voters {text} the change in progress",
		"{node} commits entry {index} during a membership change, but only {count} of the {limit} voters {text} the "+
			"change have acknowledged it in term {term} (paper §6)")

	SendsWrongSnapshot = refine("InstallSnapshot", "wrong-snapshot-sent", 0, RuleSnapshots,
		"{node} sends {peer} a snapshot of an entry of term {entry_term} at index {index}, where one of term "+
			"{other_entry_term} is committed",
		"{node} sends {peer} a snapshot up to index {index} that does not match the committed log (paper §7)")

	InstallsUnsent = refine("HandleInstallSnapshotRequest", "snapshot-not-received", 0, RuleFollowLeader,
		"{node} installs a snapshot at index {index} in term {term} that it never received",
		"{node} installs a snapshot up to index {index} that no node sent it (paper §7)")

	ConfirmsUnsentRound = refine("ConfirmLeader", "unsent-round-confirmed", 0, RuleRounds,
		"{node} confirms round {request} of {peer} in term {term}, and was asked for round {other_request} of that term "+
			"at most",
		"{node} acknowledges a heartbeat round that {peer} has not sent in this term (dissertation §6.4)")

	ReadBeforeApply = refine("ServeRead", "read-before-apply", Read, RuleApplyBeforeRead,
		"{node} {text} with read index {index}, but has only applied index {applied}",
		"{node} serves a read with read index {index}, but has applied only up to index {applied} (dissertation §6.4)")
	LeaderReadBeforeApply = refine("ServeRead", "leader-read-before-apply", Read, RuleApplyBeforeRead,
		"{node} {text} as leader of term {term}, and has applied index {applied}, while index {index} was committed",
		"{node} serves a read at applied index {applied}, although entry {index} was already committed (dissertation §6.4)")

	ReadWithoutIndex = refine("HandleReadIndexResponse", "read-without-index", Read, RuleReadIndex,
		"{node} {text} in term {term} without a read index",
		"{node} serves a read without a read index from a leader (dissertation §6.4)")

	ReadBeforeCommit = refine("ReadIndex", "read-before-first-commit", Read, RuleCommitBeforeRead,
		"{node} {text} as leader of term {term} before committing an entry in that term",
		"{node}, leader of term {term}, serves a read before committing an entry in its term (dissertation §6.4)")

	ReadUnconfirmed = refine("ConfirmRead", "read-unconfirmed", Read, RuleConfirmRead,
		"{node} {text} as leader of term {term}, confirmed by {count} of {limit} since it was asked, by [{group}] of "+
			"[{voters}]",
		"{node}, leader of term {term}, serves a read without confirming its leadership with a majority (dissertation "+
			"§6.4)")

	LeaseReadDeposed = refine("LeaseRead", "lease-read-after-election", Votes|Read, RuleLease,
		"{node} {text} by its lease as leader of term {term}, and {other} was elected in term {other_term} before it was "+
			"asked",
		"{node} serves a lease read as leader of term {term}, after {other} was elected in term {other_term} "+
			"(dissertation §6.4.1)")
	LeaseReadUngranted = refine("LeaseRead", "lease-read-without-lease", Read, RuleLease,
		"{node} {text} by its lease as leader of term {term}, but no quorum had granted the lease",
		"{node} serves a lease read as leader of term {term} without holding a lease from a majority (dissertation §6.4.1)")

	WrongReadIndex = refine("HandleReadIndexRequest", "wrong-read-index", 0, RuleReadIndex,
		"{node} tells {peer} to read at index {other_index} as leader of term {term}, which had committed index {index} "+
			"when it was asked, and index {commit} now",
		"{node} gives {peer} read index {other_index}, although entry {index} was already committed (dissertation §6.4)")
)

// refine defines a violation of refinement, and adds the action to its message and to its summary's citation.
func refine(action, code string, about Topic, rule, detail, summary string) *Kind {
	detail += ": " + action + " is not enabled"
	return define("refinement", code, about, rule, detail, strings.TrimSuffix(summary, ")")+"; "+action+")")
}
