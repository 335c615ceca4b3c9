package check

import (
	"slices"

	"raftsim/internal/failure"
)

// This file records which rules remain valid after a violation. Most rules argue from a reconstruction of the logs,
// which assumes one leader per term, leaders that only append, and followers that check the previous entry.

// BreaksLogs reports whether a violation disproves an assumption of the reconstructed logs.
func BreaksLogs(check, code string) bool {
	return check == logMatching || check == leaderAppendOnly || failure.Lookup(check, code) == failure.TwoLeaders
}

// NeedsLogs reports whether a rule argues from the reconstructed logs. The others need only terms and votes.
func NeedsLogs(check, code string) bool {
	return !isOneOf(check, code,
		failure.TwoLeaders, failure.MinorityLeader, failure.TwoVotes, voteForgotten, termForgotten, staleTerm,
		refusedWithoutTerm, GrantedEarlierTerm)
}

// IsSecondVote reports whether a violation is a second vote in one term. That alone changes no log.
func IsSecondVote(check, code string) bool {
	return isOneOf(check, code, failure.TwoVotes, voteForgotten)
}

// NeedsElections reports whether a wrong vote or election can break a rule without a further bug. A leader counts as
// having voted for itself.
func NeedsElections(check, code string) bool {
	return IsSecondVote(check, code) || isOneOf(check, code, failure.TwoLeaders) || NeedsCommits(check, code) ||
		NeedsAnswers(check, code)
}

// BreaksCommits reports whether a violation is a premature commit, after which a committed entry may be replaced.
func BreaksCommits(check, code string) bool {
	return isOneOf(check, code, commitUnacknowledged, failure.CommittedEarlierTerm)
}

// NeedsCommits reports whether a rule assumes that every commit was justified.
func NeedsCommits(check, code string) bool {
	return isOneOf(check, code, electedShort, electedWithout, committedReplaced, committedCommandReplaced, answeredEarly)
}

// BreaksAnswers reports whether a violation is a premature commit or answer, after which an acknowledged write may be
// lost.
func BreaksAnswers(check, code string) bool {
	return BreaksCommits(check, code) || isOneOf(check, code, answeredEarly)
}

// NeedsAnswers reports whether a rule assumes that every acknowledged write was committed.
func NeedsAnswers(check, code string) bool {
	return isOneOf(check, code, writeReplaced, writeUnreplicated)
}

// NeedsVoters reports whether a rule counts a majority, which requires the voters to be known.
func NeedsVoters(check, code string) bool {
	return BreaksCommits(check, code) || isOneOf(check, code, failure.MinorityLeader)
}

// ChecksLosses reports whether a check has rules that need commits or answers.
func ChecksLosses(check string) bool { return check == committedEntries || check == leaderCompleteness }

func isOneOf(check, code string, kinds ...*failure.Kind) bool {
	return slices.Contains(kinds, failure.Lookup(check, code))
}
