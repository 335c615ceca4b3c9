package verdict_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestLeaderDeadlineIsThatMoment(t *testing.T) {
	const crash = "duration: 2s\ncluster: {election_timeout: 500ms..600ms}\ntimeline: [{at: 1s, crash: leader}]\n"
	for by, want := range map[string]scenarios.Verdict{
		"1s": scenarios.Pass, "1000001us": scenarios.Violation, "1.3s": scenarios.Violation, "end": scenarios.Pass,
	} {
		r := scenariotest.Play(t, crash+"expect: [{by: "+by+", leader: elected}]", scenarios.Options{})
		require.Equal(t, want, r.Verdict, "by %s: %s", by, r.Line())
		require.NotContains(t, r.Exemptions, "recent-leader")
	}
}

func TestUnreachableLeaderMissesADeadline(t *testing.T) {
	for fault, want := range map[string]scenarios.Verdict{
		"at: 1s, partition: [[leader], rest]":        scenarios.Violation,
		"at: 1s, cut: {from: followers, to: leader}": scenarios.Violation,
		"at: 1s, pause: followers":                   scenarios.Violation,
		"at: 1s, partition: [[follower], rest]":      scenarios.Pass,
		"at: 1.3s, partition: [[leader], rest]":      scenarios.Pass,
	} {
		r := scenariotest.Play(t, "duration: 2s\ncluster: {election_timeout: 500ms..600ms}\ntimeline: [{"+fault+"}]\n"+
			"expect: [{by: 1.3s, leader: elected}]", scenarios.Options{})
		require.Equal(t, want, r.Verdict, "%s: %s", fault, r.Line())
	}
}

func TestLeaderWithoutAQuorumIsNoLeaderAtTheEnd(t *testing.T) {
	for groups, want := range map[string]scenarios.Verdict{
		"[[n1], [n2], [n3]]": scenarios.Violation, "[[leader], rest]": scenarios.Pass,
	} {
		r := scenariotest.Play(t, "duration: 3s\ncluster: {pre_vote: true}\ntimeline: [{at: 1s, partition: "+groups+"}]\n"+
			"expect: [{by: end, leader: elected}]", scenarios.Options{})
		require.Equal(t, want, r.Verdict, "%s: %s", groups, r.Line())
	}
}

func TestSnapshotWritesWithoutATransferAreReported(t *testing.T) {
	r := scenariotest.Play(t, "duration: 1s\nexpect: [{audit: all, snapshot_writes: 31}]", scenarios.Options{})
	require.Contains(t, strings.Join(r.NotExercised, "\n"), "audit: snapshot_writes: ")
	r = scenariotest.Play(t, "duration: 1s\nexpect: audit", scenarios.Options{})
	require.NotContains(t, strings.Join(r.NotExercised, "\n"), "snapshot_writes")
}
