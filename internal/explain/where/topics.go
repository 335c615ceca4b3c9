package where

import (
	"slices"
	"strings"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/internal/explain/words"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// topic says where to look for the code behind some rules. It only guides the choice of steps and lines.
type topic struct {
	// rules are the constants by which a diagnosis names its rules. codes identify failures with a rule of their own.
	rules, codes []string

	// The following are parts of the identifiers that such code tends to use. state names the fields that the node has
	// set wrongly or failed to set, functions those whose every line matters, and names the inputs of the decision.
	state, functions, names []string
	// watched lists the variables whose last assignments matter, in whichever step they ran. Each repetition of a
	// variable adds the assignment before. inputs adds the fields that the act has read.
	watched []variable
	inputs  bool
	// contents means that the message itself is wrong, rather than the sender's state.
	contents bool
	// answers means that the act is an answer to a client, and retries that it is the request of a client in the node.
	answers, retries bool
	// applies means that the act is a send on the apply channel.
	applies bool
	// files means that the operations on files matter most, and crash that the end of the path does.
	files, crash bool
	// application means that the rules bind the code on top of a Raft library.
	application bool
	// restarts means that only the diagnosis's earlier step matters, because the act is just the firing of a timer.
	restarts bool
	// catchesUp means that a follower does not get its leader's entries.
	catchesUp bool
	// general marks the topic of the rules that have none of their own.
	general bool
	// symptom is the topic of the failure's own rule, if this is the topic of its cause.
	symptom *topic

	// decided, if set, finds the earlier step in which a node made the decision that its action reveals.
	decided func(s *steps, action *step, evidence []uint64) *step
	// revealsLater means that the earlier step matters more than the action. recovers means that a restart lies between.
	revealsLater, recovers bool
	// stalled, if set, finds the steps of a failure without a wrong action. The node may be [raftdef.None].
	stalled func(s *steps, node raftdef.NodeID, end int) []*step
}

// The usual names of a node's fields.
var (
	voteFields   = []string{"voted", "votefor"}
	roleFields   = []string{"role", "state", "status"}
	logFields    = []string{"entries", "log"}
	memberFields = []string{"member", "voter", "learner", "config", "peers"}
	timerFields  = []string{"timer", "timeout", "deadline", "heard", "heartbeat", "elapsed", "contact"}
)

var topics = []topic{
	{
		rules: []string{failure.RuleOneVote},
		state: voteFields, watched: []variable{voteState, voteState}, names: []string{"voted", "candidate"},
		decided: lastEvidence,
	},
	{
		rules: []string{words.Grants, words.NewVote},
		state: []string{"voted", "term"}, names: []string{"voted"}, stalled: lastRefusal(wire.Vote),
		watched: []variable{voteState, termState},
	},
	{
		rules: []string{failure.RuleMajorityVotes, failure.RuleOneLeader, words.Wins},
		state: slices.Concat(roleFields, []string{"votes"}), names: []string{"vote", "majority", "quorum", "count"},
		decided: lastHandled(wire.VoteReply), revealsLater: true, watched: []variable{roleState, termState},
		stalled: lastWin,
	},
	{
		rules:     []string{failure.RuleUpToDate, failure.RuleCompleteness},
		functions: []string{"uptodate", "lastterm", "lastlog"}, names: []string{"uptodate", "last", "log"},
		inputs: true,
	},
	{
		rules: []string{failure.RuleResetTimer, words.Patience},
		state: timerFields, names: timerFields, stalled: campaignAfter(wire.Append, wire.Heartbeat),
		decided: lastHandled(wire.Append, wire.Heartbeat), revealsLater: true, watched: []variable{timerState},
	},
	{
		// The diagnosis cites the step that should, or should not, have restarted the timer.
		codes: []string{
			"election-early", "election-late", "timer-restarted-without-leader", "timer-restarted-by-refused-vote",
		},
		state: timerFields, names: timerFields, watched: []variable{timerState}, restarts: true,
	},
	{
		rules: []string{failure.RuleStaleKeepsTimer},
		state: timerFields, names: []string{"term"}, watched: []variable{timerState}, stalled: lastOutdated,
	},
	{
		rules: []string{failure.RuleVoteResetsTimer},
		state: timerFields, names: timerFields, stalled: campaignAfter(wire.Vote),
	},
	{
		rules: []string{failure.RuleLeaderHasNoTimer, words.Random},
		codes: []string{"timeouts-not-random", "votes-keep-splitting", "campaigns-without-waiting"},
		state: timerFields, names: slices.Concat(timerFields, []string{"rand"}), stalled: campaignAfter(),
		watched: []variable{termState}, revealsLater: true,
	},
	{
		rules: []string{words.Retries, words.Stands}, codes: []string{"no-failover"},
		names: slices.Concat(timerFields, []string{"election", "candidate", "campaign"}), stalled: missedCampaign,
		watched: []variable{timerState, roleState},
	},
	{
		rules: []string{failure.RuleAdoptTerm, failure.RuleTermsGrow},
		state: slices.Concat(roleFields, []string{"term"}), names: []string{"term", "follower", "stepdown", "lead"},
		decided: highestTerm, stalled: ignoredTerm, watched: []variable{termState, roleState}, revealsLater: true,
	},
	{
		// Either the sender has kept an old term, or the entries have changed since it chose them.
		codes: []string{"sent-entry-from-later-term"}, contents: true,
		state: []string{"term", "entries"}, names: []string{"term", "entries", "lead"},
		watched: []variable{termState, logState, previousIndex},
	},
	{rules: []string{failure.RuleStaleTerm}, state: []string{"term"}, names: []string{".term", "currentterm", "stale"}},
	{
		rules: []string{failure.RuleConsistency, failure.RuleAckMatching, failure.RuleLogMatching},
		names: []string{"prev", "match"}, decided: lastHandled(wire.Append),
	},
	{
		rules: []string{
			failure.RuleKeepMatching, failure.RuleDropSuffix, failure.RuleCommittedStays, failure.RuleAppendOnly,
			words.Conflicts,
		},
		codes: []string{"claimed-unreceived-entry"},
		state: logFields, watched: []variable{logState, logState},
		names:   []string{"truncat", "entries", "conflict", "compact"},
		decided: lastEvidence, stalled: lastRefusal(wire.Append), revealsLater: true,
	},
	{
		rules: []string{failure.RuleDiscardLog}, codes: []string{"conflict-kept-after-snapshot"},
		state: logFields, watched: []variable{logState, snapshotState}, names: []string{"included", "snapshot", "term"},
		decided: lastHandled(wire.Snapshot), revealsLater: true,
	},
	{
		rules: []string{failure.RuleSendHeartbeats},
		state: timerFields, names: []string{"heartbeat", "leader"}, watched: []variable{roleState},
		decided: lastHandled(wire.VoteReply), stalled: lastWin, revealsLater: true,
	},
	{
		rules:   []string{words.BacksUp, words.Replicates},
		state:   []string{"next", "conflict", "hint", "xterm", "xindex", "xlen"},
		names:   []string{"next", "conflict", "reject", "success", "match", "error"},
		stalled: lastRefusal(wire.Append), watched: []variable{nextState}, inputs: true, catchesUp: true,
	},
	{
		rules: []string{failure.RuleMajorityCopies, failure.RuleOwnTerm, words.Commits},
		state: []string{"commit", "match"}, watched: []variable{commitState, matchState, matchState},
		names:   []string{"majority", "quorum", "term"},
		decided: lastAcknowledgement, revealsLater: true, stalled: lastProgress,
	},
	{
		rules: []string{failure.RuleCommitMatching, failure.RuleCommitFromLeader},
		state: []string{"commit"}, names: []string{"leadercommit"}, watched: []variable{commitState},
		decided: lastHandled(wire.Append, wire.Heartbeat), stalled: lastAcceptedAppend,
	},
	{
		rules: []string{failure.RuleDurable, failure.RulePersistent, failure.RulePersistVote},
		state: slices.Concat(voteFields, logFields, []string{"term"}), functions: []string{"save", "persist"},
		names: []string{"save", "persist", "store", "write", "load"}, decided: lastEvidence, recovers: true,
	},
	{
		rules: []string{failure.RuleSyncFirst},
		files: true, names: []string{"sync", "flush"}, decided: lastEvidence, recovers: true,
	},
	{
		rules: []string{failure.RuleAnswerCommitted, failure.RuleApplyCommitted, words.Replaced},
		names: []string{"commit", "appl", "wait", "pending", "propos", "<-"}, application: true, answers: true,
	},
	{
		rules: []string{
			failure.RuleConfirmRead, failure.RuleReadIndex, failure.RuleApplyBeforeRead, failure.RuleCommitBeforeRead,
			failure.RuleLease,
		},
		names: []string{"read", "get", "lease", "leader", "majority", "quorum"}, application: true, answers: true,
	},
	{
		rules:     []string{failure.RuleRestore, failure.RuleRecoverState},
		functions: []string{"restore", "snapshot", "recover"}, names: []string{"snapshot", "restore", "applied"},
		decided: lastEvidence, applies: true, watched: []variable{snapshotState}, application: true,
	},
	{
		rules: []string{failure.RuleSameCommands, failure.RuleMonotonic},
		state: []string{"applied", "commit"}, names: []string{"applied", "commit", "included"}, application: true,
		applies: true, watched: []variable{appliedState, appliedState, logState, commitState}, stalled: lastCommit,
	},
	{
		rules: []string{failure.RuleSendOwnLog}, contents: true,
		codes: []string{"sent-entries-with-gap", "sent-no-previous-term"},
		state: []string{"prev", "entries"}, names: []string{"prev", "entries", "next"}, inputs: true,
		watched: []variable{previousIndex},
	},
	{
		rules:     []string{failure.RuleDeterministic},
		functions: []string{"apply"}, names: []string{"now", "rand", "range"}, stalled: lastCommit, application: true,
	},
	{
		rules: []string{
			failure.RuleKnowMembers, failure.RuleOnlyVotersCount, failure.RuleLatestConfig, failure.RuleOneChange,
			failure.RuleVoteForAnyone, failure.RuleLeavingCampaigns, failure.RuleRemovedLeader,
		},
		state: memberFields, watched: []variable{memberState}, names: memberFields, decided: lastEvidence,
	},
	{
		rules: []string{failure.RuleRetryOnce},
		names: []string{"retry", "again", "forward", "leader", "request"}, application: true, answers: true,
	},
	{
		rules: []string{failure.RuleOnce}, watched: []variable{sessionState, sessionState}, retries: true,
		names: []string{"seq", "dup", "client", "request"}, application: true,
	},
}

// isEffect reports whether a statement is one of those from which the topic's slice starts.
func (t *topic) isEffect(s *statement) bool {
	durability := fileOperation.MatchString(s.code) || s.branch && mentions(s.code, t.names) > 0
	field := s.assigned(t.state)
	fillsMessage := s.continues && !slices.Contains(s.stored, field) && !t.contents && !t.catchesUp
	changesState := field != "" && !fillsMessage
	return changesState || mentions(s.in.name, t.functions) > 0 || (t.files && durability)
}

// skipsEffect reports whether a branch has kept such a statement from running.
func (t *topic) skipsEffect(s *statement) bool {
	return slices.ContainsFunc(s.skipped(), func(line syntax) bool {
		callee, _, _ := strings.Cut(line.code, "(")
		callsSetter := len(line.calls) > 0 && !strings.Contains(callee, " ") &&
			(mentions(line.calls[0], t.state) > 0 ||
				setterName.MatchString(line.calls[0]) && mentions(line.calls[0], t.names) > 0)
		return callsSetter || line.assigned(t.state) != "" || t.files && fileOperation.MatchString(line.code) ||
			mentions(strings.Join(line.calls, " "), t.functions) > 0
	})
}

// handlerNames returns parts of the names that the function behind a step tends to have, whatever the rule.
func handlerNames(s *step) []string {
	if s.activity == waiting || s.isCampaign() {
		return []string{"timeout", "tick", "elect", "campaign"}
	}
	return messageNames(s.message)
}

// stallRules gives each class of stall the rule whose topic applies if the diagnosis names none.
var stallRules = map[failure.StallClass]string{
	failure.StallNoCampaign: words.Stands, failure.StallNoWinner: words.Grants, failure.StallUnstable: words.Patience,
	failure.StallTermIgnored: failure.RuleAdoptTerm, failure.StallBehind: words.BacksUp,
	failure.StallUncommitted: words.Commits, failure.StallUnderLeader: words.Commits,
	failure.StallUnserved: words.Commits,
}

// topicOfFailure falls back on the failure's own rule, and then on its stall, if its cause has no topic.
func topicOfFailure(r *verdict.Result, d *narrative.Diagnosis) *topic {
	about := topicOf(r.Property, r.Code, d.Statements)
	if k := failure.Lookup(r.Property, r.Code); k != nil && about.general {
		about = topicOf(r.Property, r.Code, []string{k.Rule})
	}
	if about.general {
		about = topicOf(r.Property, r.Code, []string{stallRules[r.Fields.Stall]})
	}
	return about
}

// topicOf returns the topic of a failure, or a general one. Of several rules, the last is the most specific.
func topicOf(property, code string, rules []string) *topic {
	if property == script.NoPanic {
		return &topic{crash: true, inputs: true}
	}
	var found *topic
	for _, rule := range rules {
		i := slices.IndexFunc(topics, func(t topic) bool { return slices.Contains(t.rules, rule) })
		if i >= 0 && (found == nil || !slices.Contains(found.rules, rule)) {
			next := topics[i]
			next.symptom, found = found, &next
		}
	}
	if found != nil {
		return found
	}
	if i := slices.IndexFunc(topics, func(t topic) bool { return slices.Contains(t.codes, code) }); i >= 0 {
		return new(topics[i])
	}
	return &topic{
		names: []string{"term", "entries", "append", "leader"}, decided: lastEvidence, revealsLater: true, inputs: true,
		general: true, application: property != script.Progress, answers: property == script.Linearizability,
	}
}
