package reference

import "raftsim/internal/failure"

// guide helps to find the bug behind a failure. Its causes are places to look, not findings about a run.
type guide struct{ source, causes string }

// guides is keyed by the rule that a failure breaks.
var guides = map[string]guide{
	failure.RuleRestart: {"paper Figure 4",
		"The role is saved and restored with the term and vote."},
	failure.RulePersistVote: {"paper Figure 2",
		"The term or vote is not saved, or is saved after the message is sent. The file, or its directory after a rename, " +
			"is not synced."},
	failure.RuleTermsGrow: {"paper §5.1",
		"A term from a message is adopted without comparing it, or two threads update the term without a lock."},
	failure.RuleNextTerm: {"paper §5.2",
		"The term is incremented twice, or not at all, when an election is retried."},
	failure.RuleVotersCampaign: {"dissertation §4.2",
		"The election timer does not check that the node is a voter."},
	failure.RuleHonorLease: {"dissertation §6.4.1",
		"A restarted follower votes or campaigns before a whole lease has passed."},
	failure.RuleOneVote: {"paper §5.2",
		"The vote is cleared within a term, for example on a heartbeat or when a candidate steps down. It is checked and " +
			"set under separate locks, or it is not saved."},
	failure.RuleStaleTerm: {"paper §5.1",
		"A handler does not compare the message's term with its own, or replies with the term of the request."},
	failure.RuleUpToDate: {"paper §5.4.1",
		"Logs are compared by length alone, or by length before the last term. The last index is off by one, or ignores a " +
			"snapshot."},
	failure.RuleMajorityVotes: {"paper §5.2",
		"A vote of an earlier term or a repeated vote is counted, or half of an even cluster counts as a majority."},
	failure.RuleStickiness: {"dissertation §4.2.3",
		"The time of the leader's last message is not recorded, or not consulted."},
	failure.RuleOneLeader: {"paper §5.2",
		"A replication loop outlives its term, and reads the current term when it builds a request."},
	failure.RuleAdoptTerm: {"paper §5.1",
		"Terms are compared in the handlers of requests, but not in those of replies, or only if the reply succeeded."},
	failure.RuleResetTimer: {"paper §5.2",
		"The timer is reset only by appends that have entries or that succeed, or an expired timer is not drained."},
	failure.RuleVoteResetsTimer: {"paper Figure 2",
		"The handler of vote requests does not reset the timer, or an expired timer is not drained."},
	failure.RuleStaleKeepsTimer: {"paper Figure 2",
		"The handler resets the timer, or records the time of the message, before it compares the terms."},
	failure.RuleLeaderHasNoTimer: {"paper Figure 4",
		"The timer's handler does not check the role, and the timer is not stopped when the election is won."},
	failure.RuleDurable: {"paper Figure 2",
		"The state is not saved on every path that changes it, or a file or its directory is not synced."},
	failure.RuleAnswerCommitted: {"paper §5.3, §8",
		"The handler replies once the entry is appended, or waits for its index without checking that the entry " +
			"there is still its own. If this response is a refusal, list it under client.unknown in the server file."},
	failure.RuleFollowLeader: {"paper §5.3",
		"A follower appends a client's request, or truncates its log when the term changes."},
	failure.RuleAppendOnly: {"paper §5.3",
		"A leader handles an append of an earlier term, or drops uncommitted entries when it is elected or a request " +
			"times out. A snapshot records the current term instead of its last entry's."},
	failure.RuleConsistency: {"paper §5.3",
		"Only the previous entry's index is checked, not its term, or heartbeats skip the check."},
	failure.RuleKeepMatching: {"paper §5.3",
		"The log is always truncated after the previous index, so a late or repeated append deletes newer entries."},
	failure.RuleDropSuffix: {"paper §5.3, Figure 13",
		"Conflicting entries are overwritten in place, or the log is kept after a snapshot whose last entry it lacks."},
	failure.RuleAckMatching: {"paper §5.3",
		"The reply carries the follower's last index instead of the previous index plus the number of entries."},
	failure.RuleSendOwnLog: {"paper §5.3",
		"A request shares memory with a log that changes before it is sent, or entries are stamped with the current term."},
	failure.RuleSyncFirst: {"paper Figure 2",
		"The reply leaves before the sync, or there is no sync. A new or renamed file needs a sync of its directory too."},
	failure.RulePersistent: {"paper Figure 2",
		"The state is not saved on every path that changes it, is not synced, or is not loaded at start-up. A new " +
			"or renamed file needs a sync of its directory too."},
	failure.RuleLogMatching: {"paper §5.3",
		"The previous entry's term is not checked, conflicting entries are not removed, or one term had two leaders."},
	failure.RuleOwnTerm: {"paper §5.4.2, Figure 8",
		"The commit index advances without checking that the entry at that index has the current term."},
	failure.RuleMajorityCopies: {"paper §5.3",
		"The match index is set when a request is sent, or from the log's length when a late reply arrives. The leader " +
			"counts itself twice or before its sync, or takes half for a majority."},
	failure.RuleCommitFromLeader: {"paper Figure 2",
		"A follower commits entries as soon as it has appended them, or ignores the commit index in appends."},
	failure.RuleCommitMatching: {"paper Figure 2",
		"The leader's commit index is not limited to the last entry that the request has verified."},
	failure.RuleCommittedStays: {"paper §5.4",
		"An entry was committed too early or not synced, a late append truncated it, or a vote skipped the comparison of " +
			"logs."},
	failure.RuleCompleteness: {"paper §5.4.1",
		"Votes do not compare logs by last term and then length, or a voter lost acknowledged entries in a restart."},
	failure.RuleSameCommands: {"paper §5.4.3",
		"A follower applies entries that it has not verified against the leader's log, two threads apply entries, or a " +
			"snapshot races with the apply loop."},
	failure.RuleDeterministic: {"paper §2",
		"Apply reads the clock, draws a random number or iterates over a map. Such values belong in the entry, where " +
			"the leader puts them before it proposes."},
	failure.RuleRecoverState: {"paper §7",
		"The snapshot omits a field, or shares memory with the live state. A restore keeps old keys or a cache. A " +
			"restart takes the commit index for the applied index, or applies entries that the stored state already has."},
	failure.RuleApplyCommitted: {"paper §5.3",
		"Entries are applied when they are appended, or the apply loop runs to the end of the log."},
	failure.RuleSnapshots: {"paper §7",
		"The snapshot's index or term is read at another time than its data."},
	failure.RuleMonotonic: {"paper Figure 2",
		"A value from a late message is assigned without comparing it, or an older snapshot is installed."},
	failure.RuleOneChange: {"dissertation §4.1",
		"A change is accepted while an uncommitted configuration is in the log."},
	failure.RuleOwnEntryFirst: {"dissertation §4.1, erratum of 2015",
		"A new leader accepts a membership change before its first entry has committed."},
	failure.RuleOverlap: {"paper §6",
		"Several voters change in one step without a joint configuration."},
	failure.RuleJoint: {"paper §6",
		"Only one of the two sets of voters is counted, or their union."},
	failure.RuleWholeSwap: {"paper §6",
		"A replacement is split into an addition and a removal."},
	failure.RuleLatestConfig: {"paper §6",
		"The configuration is not recomputed after a truncation, a snapshot or a restart."},
	failure.RuleKnowMembers: {"dissertation §4.1",
		"The configuration is not recomputed after a truncation, a snapshot or a restart, or a snapshot has the wrong one."},
	failure.RuleOnlyVotersCount: {"dissertation §4.2",
		"All peers are counted, the leader always counts itself, or the configuration or its size is out of date."},
	failure.RuleVoteForAnyone: {"dissertation §4.1",
		"A node that believes it is a learner ignores vote requests, although it has been promoted."},
	failure.RuleRemovedLeader: {"dissertation §4.2.2",
		"Nothing compares a committed configuration with the leader's own ID. If that is the design, as in etcd's " +
			"raft without StepDownOnRemoval, waive promises/removed-leader."},
	failure.RuleTransfer: {"dissertation §3.10",
		"Neither TimeoutNow nor the successor waits for the last entry, or the successor is not cleared after a " +
			"timeout or in a new term."},
	failure.RuleSuccessorVotes: {"dissertation §4.2.3",
		"The successor's request lacks the transfer flag, or followers check their lease without consulting that flag."},
	failure.RuleNewIdentity: {"dissertation §3.8",
		"A node with an empty disk votes and acknowledges under its old ID."},
	failure.RuleOnce: {"paper §8",
		"Requests are deduplicated when they are proposed instead of applied, or snapshots omit the sessions."},
	failure.RuleApplyBeforeRead: {"dissertation §6.4",
		"The read is served before the applied index has reached the read index."},
	failure.RuleReadIndex: {"dissertation §6.4",
		"A follower uses its own commit index as the read index."},
	failure.RuleCommitBeforeRead: {"paper §8",
		"A new leader appends no entry of its own, or serves reads before that entry commits."},
	failure.RuleConfirmRead: {"paper §8",
		"A node serves reads whenever it believes that it leads, or counts replies to heartbeats that were sent before " +
			"the read."},
	failure.RuleLease: {"dissertation §6.4.1",
		"The lease starts when the replies arrive instead of when the heartbeats left, ignores drift, or survives a " +
			"transfer."},
	failure.RuleRounds: {"dissertation §6.4",
		"Round numbers repeat after a restart or in a new term."},
}

// causes is keyed by failure ID, and takes precedence over the causes of the rule and the check.
var causes = map[string]string{
	"linearizability/wrong-result": "Apply or the model is wrong, or the model's Step modifies its state.",
	"replicas-identical/different-after-restore": "Snapshot omits a field, such as an unexported one in JSON, or " +
		"Restore merges into the old state. If equal states have different snapshots, add a Digest method.",
	"replicas-identical/different-machine":    "Snapshot changes the state, or the machines share memory.",
	"replicas-identical/snapshot-overwritten": "Snapshot returns a buffer that it reuses, or the state itself.",
	"replicas-identical/query-changes-state": "ReadOnly selects a command that writes, or a query deletes expired " +
		"items, creates a missing one, or updates a counter that the snapshot includes.",

	"leader-completeness/claimed-unreceived-entry": "Entries are appended at the end of the log instead of after the " +
		"previous index, or the last index is computed wrongly after a snapshot.",
	"monotonic/sent-entry-from-later-term": "A replication loop outlives its term and reads the current log, or an " +
		"append shares the memory of its entries with the log.",

	"progress/never-worked": "The nodes cannot reach each other, or the scenario's network is too slow for their " +
		"deadlines. Look at the start-up, not at the recovery.",
	"progress/no-campaign": "The election timer is not restarted after a step-down or a failed election, or it waits " +
		"for a lock that an RPC holds.",
	"promises/election-late": "The timeout is drawn from another range than the configured one, as after a backoff, " +
		"or the timer is not set again after it has fired. Declare a deliberate range; see docs/reference/variants.md.",
	"progress/no-winner": "Timeouts are not randomized for each election, votes are requested one peer at a time, " +
		"the vote is not cleared in a new term, or the winner sends no heartbeats.",
	"progress/leaders-step-down": "Heartbeats wait for an unreachable peer or for the disk, or do not reset the " +
		"follower's timer.",
	"progress/not-committed": "The match index is not updated, or the leader does not count itself.",
	"progress/follower-rejects": "The leader does not lower the next index after a rejection, or the first index of " +
		"the log is mishandled.",
	"progress/follower-needs-snapshot": "The leader compacts its log but sends no snapshot.",
	"no-panic/boot-refused": "A file is rewritten in place, or renamed without a sync, so a power failure leaves it " +
		"empty or torn. A torn end of the log is treated as corruption.",
	"linearizability/budget-exhausted": "Many concurrent operations on one key repeat the same values. The run is " +
		"inconclusive, not wrong.",
}
