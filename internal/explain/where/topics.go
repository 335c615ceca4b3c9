package where

import (
	"slices"
	"strings"

	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// topic says where to look for the code behind some rules. It only guides the choice of steps and lines.
type topic struct {
	rules []string
	// names are parts of the identifiers that such code tends to use.
	names []string
	// functions are parts of the names of the functions whose lines matter most.
	functions []string
	// decided, if set, finds the earlier step in which a node made the decision that its action reveals.
	decided func(s *steps, action *step, evidence []uint64) *step
	// between, if set, finds a step between that decision and the action in which the node may have undone it.
	between func(s *steps, decided, action *step) *step
	// files means that the operations on files matter most.
	files bool
	// revealsLater means that the earlier step matters more than the action. recovers means that a restart lies between.
	revealsLater, recovers bool
	// stalled, if set, finds the steps of a failure without a wrong action. The node may be [raft.None].
	stalled func(s *steps, node raft.NodeID, end int) []*step
}

var topics = []topic{
	{
		rules: []string{failure.RuleOneVote},
		names: []string{"voted", "vote", "candidate"}, decided: lastEvidence, between: winningVote,
	},
	{
		rules: []string{words.Grants, words.NewVote},
		names: []string{"voted", "vote", "term"}, stalled: lastRefusal(wire.Vote),
	},
	{
		rules: []string{failure.RuleMajorityVotes, failure.RuleOneLeader, words.Wins},
		names: []string{"vote", "majority", "quorum", "count", "term"}, decided: lastHandled(wire.VoteReply),
		revealsLater: true,
	},
	{
		rules: []string{failure.RuleUpToDate, failure.RuleCompleteness},
		names: []string{"uptodate", "last", "log"},
	},
	{
		rules: []string{failure.RuleResetTimer, words.Patience},
		names: []string{"timer", "reset", "heartbeat", "deadline", "timeout"}, stalled: campaignAfterHeartbeat,
		decided: lastHandled(wire.Append, wire.Heartbeat), revealsLater: true,
	},
	{
		rules: []string{words.Retries, words.Stands},
		names: []string{"timeout", "timer", "election", "candidate", "campaign"}, stalled: missedCampaign,
	},
	{
		rules: []string{failure.RuleAdoptTerm, failure.RuleTermsGrow},
		names: []string{"term", "follower", "stepdown", "leader", "leading"}, decided: highestTerm, stalled: ignoredTerm,
	},
	{rules: []string{failure.RuleStaleTerm}, names: []string{"term", "stale"}},
	{
		rules: []string{failure.RuleConsistency, failure.RuleAckMatching, failure.RuleLogMatching},
		names: []string{"prev", "match", "term", "index"}, decided: lastHandled(wire.Append),
	},
	{
		rules: []string{failure.RuleKeepMatching, words.Conflicts},
		names: []string{"truncat", "entries", "conflict", "snapshot", "compact"}, decided: lastEvidence,
		stalled: lastRefusal(wire.Append), revealsLater: true,
	},
	{
		rules: []string{words.BacksUp, words.Hint},
		names: []string{"next", "conflict", "reject", "success", "match"}, stalled: lastRefusal(wire.Append),
	},
	{
		rules: []string{failure.RuleMajorityCopies, failure.RuleOwnTerm, words.Commits},
		names: []string{"commit", "match", "majority", "quorum", "reply"}, decided: lastHandled(wire.AppendReply),
		revealsLater: true,
	},
	{
		rules: []string{failure.RuleCommitMatching, failure.RuleCommitFromLeader},
		names: []string{"commit"}, decided: lastHandled(wire.Append, wire.Heartbeat), stalled: lastAcceptedAppend,
	},
	{
		rules: []string{failure.RuleDurable, failure.RulePersistent, failure.RulePersistVote},
		names: []string{"save", "persist", "store", "write", "load"}, decided: lastEvidence, recovers: true,
	},
	{
		rules: []string{failure.RuleSyncFirst},
		names: []string{"sync", "flush", "rename", "write", "save", "persist"}, decided: lastEvidence, recovers: true,
		files: true,
	},
	{
		rules: []string{failure.RuleAnswerCommitted, failure.RuleApplyCommitted, words.Replaced},
		names: []string{"commit", "appl", "wait", "pending", "propos"},
	},
	{
		rules: []string{
			failure.RuleConfirmRead, failure.RuleReadIndex, failure.RuleApplyBeforeRead, failure.RuleCommitBeforeRead,
			failure.RuleLease,
		},
		names: []string{"read", "get", "lease", "leader", "majority"},
	},
	{
		rules: []string{failure.RuleRestore, failure.RuleRecoverState},
		names: []string{"snapshot", "restore", "applied"}, functions: []string{"restore", "snapshot", "recover"},
		decided: lastEvidence,
	},
	{
		rules: []string{failure.RuleDeterministic},
		names: []string{"now", "rand", "range"}, functions: []string{"apply"}, stalled: lastCommit,
	},
	{rules: []string{failure.RuleRetryOnce}, names: []string{"retry", "again", "forward", "leader", "request"}},
}

// namesOf returns parts of the identifiers that the code of a step tends to use, whatever the rule.
func namesOf(s *step) []string {
	switch s.message {
	case wire.Vote, wire.PreVote, wire.VoteReply, wire.PreVoteReply:
		return []string{"vote", "campaign", "elect"}
	case wire.Append, wire.Heartbeat:
		return []string{"append", "prev", "match", "commit", "heartbeat"}
	case wire.AppendReply, wire.HeartbeatReply:
		return []string{"match", "next", "commit", "reply", "response"}
	case wire.Snapshot, wire.SnapshotReply:
		return []string{"snapshot"}
	}
	return nil
}

// topicOf returns the topic of a diagnosis's rule, or a general one. Of several rules, the last is the most specific.
func topicOf(rule string) *topic {
	for i := range topics {
		isLast := func(r string) bool { return strings.HasSuffix(rule, words.Sentence(r)) }
		if slices.ContainsFunc(topics[i].rules, isLast) {
			// determinism: a topic is never modified
			return &topics[i]
		}
	}
	return &topic{names: []string{"term", "entries", "append", "leader"}, decided: lastEvidence, revealsLater: true}
}
