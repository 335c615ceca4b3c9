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
	return !slices.Contains([]*failure.Kind{
		failure.TwoLeaders, failure.MinorityLeader, failure.TwoVotes, voteForgotten, termForgotten, staleTerm,
	}, failure.Lookup(check, code))
}
