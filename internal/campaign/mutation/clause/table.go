package clause

import "raftsim/internal/model/rule"

const failover, randomTimeouts = "failover", "random-timeouts"

// All returns the clauses in the order of the figures. A step or an item with two conditions has a clause for each.
func All() []Clause {
	return []Clause{
		{Box: "State", Name: "currentTerm", Breaches: []Breach{
			{Rule: rule.DurableVotes, Mutant: "clauses/term-from-log", Bug: "term-not-saved"},
		}},
		{Box: "State", Name: "votedFor", Breaches: []Breach{
			{Rule: rule.DurableVotes, Mutant: "vote-not-restored", Bug: "vote-not-saved"},
			{Rule: rule.DurableVotes, Mutant: "vote-before-fsync", Bug: "own-vote-not-saved"},
		}},
		{Box: "State", Name: "log", Breaches: []Breach{
			{Rule: rule.DurableEntries, Mutant: "ack-before-fsync", Bug: "entries-not-saved"},
			{Rule: rule.DurableEntries, Bug: "truncation-not-saved"},
		}},
		{Box: "State", Name: "commitIndex", Breaches: []Breach{
			{Rule: rule.FollowerCommits, Mutant: "clauses/boot-commits-log", Bug: "boot-commits-log"},
		}},
		{Box: "State", Name: "lastApplied", Breaches: []Breach{
			{Rule: rule.IdenticalReplicas, Mutant: "clauses/boot-skips-entries", Bug: "boot-skips-entries"},
		}},
		{
			Box: "State", Name: "nextIndex",
			Harmless: "nextIndex is only a guess. The consistency check corrects any initial value that lies within the log",
		},
		{Box: "State", Name: "matchIndex", Breaches: []Breach{
			{Rule: rule.LateReplies, Mutant: "clauses/match-kept-over-terms", Bug: "match-not-reset"},
		}},

		{Box: "RequestVote", Name: "arguments", Breaches: []Breach{
			{Rule: rule.UpToDate, Mutant: "candidate-claims-more", Bug: "claims-own-term"},
			{Rule: rule.OneVote, Bug: "same-candidate-id"},
		}},
		{Box: "RequestVote", Name: "results", Breaches: []Breach{
			{Rule: rule.MajorityElects, Mutant: "clauses/refusal-counted", Bug: "refusal-counted"},
		}},
		{Box: "RequestVote", Name: "1", Breaches: []Breach{
			{Rule: rule.EarlierTerm, Mutant: "clauses/stale-vote-granted", Bug: "stale-vote-granted"},
		}},
		{Box: "RequestVote", Name: "2, votedFor", Breaches: []Breach{
			{Rule: rule.OneVote, Mutant: "clauses/second-vote-granted", Bug: "vote-cleared"},
		}},
		{Box: "RequestVote", Name: "2, up-to-date log", Breaches: []Breach{
			{Rule: rule.UpToDate, Mutant: "vote-without-log-check", Bug: "no-log-comparison"},
			{Rule: rule.UpToDate, Mutant: "longer-log-wins", Bug: "length-before-term"},
		}},

		{Box: "AppendEntries", Name: "arguments", Breaches: []Breach{
			{Rule: rule.MajorityCommits, Mutant: "clauses/leader-commit-is-last-index", Bug: "leader-commit-is-last-index"},
		}},
		{Box: "AppendEntries", Name: "results", Breaches: []Breach{
			{Rule: rule.PreviousEntry, Mutant: "own-last-index-acknowledged", Bug: "prev-index-unchecked"},
		}},
		{Box: "AppendEntries", Name: "1", Breaches: []Breach{
			{Rule: rule.EarlierTerm, Mutant: "clauses/stale-append-accepted", Bug: "stale-append-accepted"},
			{Rule: rule.EarlierTerm, Mutant: "stale-append-taken"},
		}},
		{Box: "AppendEntries", Name: "2", Breaches: []Breach{
			{Rule: rule.PreviousEntry, Mutant: "prev-term-unchecked", Bug: "prev-term-unchecked"},
			{Rule: rule.PreviousEntry, Bug: "later-term-matches"},
		}},
		{Box: "AppendEntries", Name: "3", Breaches: []Breach{
			{Rule: rule.PreviousEntry, Mutant: "clauses/conflict-kept", Bug: "conflict-kept"},
			{Rule: rule.PreviousEntry, Bug: "suffix-kept"},
		}},
		{Box: "AppendEntries", Name: "4", Breaches: []Breach{
			{Rule: rule.LateAppends, Mutant: "suffix-truncated", Bug: "late-append-truncates"},
			{Rule: rule.LateAppends, Bug: "append-duplicates"},
		}},
		{Box: "AppendEntries", Name: "5", Breaches: []Breach{
			{Rule: rule.FollowerCommits, Mutant: "clauses/commit-beyond-append", Bug: "commit-beyond-checked"},
			{Rule: rule.FollowerCommits, Mutant: "clauses/commit-not-learned", Bug: "commit-not-learned"},
		}},

		{Box: "All Servers", Name: "apply committed entries", Breaches: []Breach{
			{Rule: rule.IdenticalReplicas, Mutant: "clauses/follower-skips-entry", Bug: "follower-skips-entry"},
		}},
		{Box: "All Servers", Name: "adopt a higher term", Breaches: []Breach{
			{Rule: rule.HigherTerm, Mutant: "clauses/reply-term-ignored", Bug: "append-reply-term-ignored"},
			{Rule: rule.HigherTerm, Mutant: "clauses/stale-log-keeps-term", Bug: "stale-log-keeps-term"},
			{Rule: rule.HigherTerm, Bug: "append-term-ignored"},
			{Rule: rule.HigherTerm, Bug: "sends-after-call"},
			{
				Rule: rule.HigherTerm, Mutant: "clauses/vote-reply-term-ignored", Bug: "vote-reply-term-ignored",
				Unless: PreVote, Because: "the next round of pre-votes brings the term, and disturbs no node",
			},
			{
				Rule: rule.HigherTerm, Bug: "leader-keeps-role",
				Unless: Loyal, Because: "a loyal leader ignores the request",
			},
		}},

		{Box: "Followers", Name: "respond to RPCs", Breaches: []Breach{
			{Rule: rule.PreviousEntry, Mutant: "clauses/rejection-unsent", Bug: "reject-by-error"},
		}},
		{Box: "Followers", Name: "campaign after a timeout", Breaches: []Breach{
			{Rule: failover, Mutant: "clauses/no-failover", Bug: "no-failover"},
			{Rule: rule.Heartbeats, Mutant: "heartbeat-ignored", Bug: "heartbeat-no-reset"},
			{Rule: rule.Heartbeats, Mutant: "clauses/vote-keeps-timer", Bug: "vote-keeps-timer"},
			{
				Rule: rule.Heartbeats, Mutant: "clauses/stale-append-resets-timer", Bug: "stale-append-resets-timer",
				Unless: Loyal, Because: "a leader with CheckQuorum steps down when it gets no replies",
			},
		}},

		{Box: "Candidates", Name: "increment currentTerm", Breaches: []Breach{
			{Rule: failover, Mutant: "clauses/term-reused", Bug: "term-reused"},
		}},
		{Box: "Candidates", Name: "vote for self", Breaches: []Breach{
			{Rule: rule.OneVote, Mutant: "clauses/own-vote-unrecorded", Bug: "own-vote-unrecorded"},
		}},
		{Box: "Candidates", Name: "reset the election timer", Breaches: []Breach{
			{Rule: randomTimeouts, Mutant: "clauses/campaign-keeps-timer", Bug: "campaign-keeps-timer"},
			{Rule: randomTimeouts, Bug: "fixed-timeout"},
		}},
		{Box: "Candidates", Name: "ask all other servers", Breaches: []Breach{
			{Rule: failover, Mutant: "clauses/last-voter-unasked", Bug: "last-voter-unasked"},
		}},
		{Box: "Candidates", Name: "lead with a majority", Breaches: []Breach{
			{Rule: rule.MajorityElects, Mutant: "clauses/half-wins", Bug: "half-wins"},
			{Rule: rule.LateVotes, Mutant: "stale-vote-counted", Bug: "old-vote-counted"},
			{Rule: failover, Bug: "all-votes-awaited"},
		}},
		{Box: "Candidates", Name: "follow a new leader", Breaches: []Breach{
			{Rule: rule.Heartbeats, Mutant: "clauses/candidate-ignores-winner", Bug: "candidate-ignores-winner"},
		}},
		{Box: "Candidates", Name: "campaign again after a timeout", Breaches: []Breach{
			{Rule: failover, Mutant: "clauses/no-second-election", Bug: "no-second-election"},
		}},

		{Box: "Leaders", Name: "send heartbeats", Breaches: []Breach{
			{Rule: rule.Heartbeats, Mutant: "clauses/idle-leader-silent", Bug: "idle-leader-silent", BugSurvives: Loyal},
		}},
		{Box: "Leaders", Name: "answer after applying", Breaches: []Breach{
			{Rule: rule.AnswerAfterCommit, Mutant: "clauses/answered-before-commit", Bug: "answer-before-commit"},
			{Rule: rule.AnswerAfterCommit, Mutant: "answered-by-index", Bug: "answer-by-index"},
		}},
		{Box: "Leaders", Name: "send entries from nextIndex", Breaches: []Breach{
			{Rule: rule.PreviousEntry, Mutant: "clauses/newest-entry-only", Bug: "newest-entry-only"},
		}},
		{Box: "Leaders", Name: "update nextIndex and matchIndex", Breaches: []Breach{
			{Rule: rule.LateReplies, Mutant: "clauses/reply-acknowledges-whole-log", Bug: "late-reply-moves-match"},
			{Rule: rule.LateReplies, Mutant: "clauses/stale-reply-counted", Bug: "old-reply-counted"},
		}},
		{Box: "Leaders", Name: "back up after a rejection", Breaches: []Breach{
			{Rule: rule.PreviousEntry, Mutant: "clauses/no-backtracking", Bug: "no-backtracking"},
		}},
		{Box: "Leaders", Name: "commit on a majority", Breaches: []Breach{
			{Rule: rule.MajorityCommits, Mutant: "clauses/half-commits", Bug: "commit-without-majority"},
		}},
		{Box: "Leaders", Name: "commit only the current term's entries", Breaches: []Breach{
			{Rule: rule.OwnTermCommits, Mutant: "figure-8", Bug: "commit-old-term"},
		}},

		{Box: "InstallSnapshot", Name: "arguments and results", Breaches: []Breach{
			{Rule: rule.SnapshotRecovery, Mutant: "clauses/snapshot-has-current-term", Bug: "snapshot-without-data"},
		}},
		{Box: "InstallSnapshot", Name: "1", Breaches: []Breach{
			{Rule: rule.Snapshots, Mutant: "clauses/stale-snapshot-installed", Bug: "stale-snapshot-installed"},
		}},
		{Box: "InstallSnapshot", Name: "2", Breaches: []Breach{
			{Rule: rule.SnapshotRecovery, Mutant: "clauses/chunks-of-two-snapshots", Bug: "chunks-of-two-snapshots"},
		}},
		{Box: "InstallSnapshot", Name: "3", Breaches: []Breach{
			{Rule: rule.SnapshotRecovery, Mutant: "clauses/chunk-offset-ignored", Bug: "chunk-offset-ignored"},
		}},
		{Box: "InstallSnapshot", Name: "4", Breaches: []Breach{
			{Rule: rule.SnapshotRecovery, Mutant: "clauses/first-chunk-installed", Bug: "first-chunk-installed"},
		}},
		{Box: "InstallSnapshot", Name: "5", Breaches: []Breach{
			{Rule: rule.SnapshotRecovery, Mutant: "clauses/snapshot-not-saved"},
			{Rule: rule.Snapshots, Bug: "old-snapshot-installed"},
		}},
		{Box: "InstallSnapshot", Name: "6", Breaches: []Breach{
			{Rule: rule.Snapshots, Mutant: "snapshot-drops-longer-log", Bug: "snapshot-drops-suffix"},
		}},
		{Box: "InstallSnapshot", Name: "7", Breaches: []Breach{
			{Rule: rule.Snapshots, Mutant: "clauses/snapshot-keeps-conflicts", Bug: "snapshot-keeps-conflicts"},
		}},
		{Box: "InstallSnapshot", Name: "8", Breaches: []Breach{
			{Rule: rule.SnapshotRecovery, Mutant: "clauses/snapshot-not-restored", Bug: "snapshot-not-restored"},
		}},
	}
}
