package subject_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

// What a core cannot do is no violation, and neither is what fails because of it. What fails without it is one.
func TestWhatACoreCannotDoIsNotJudged(t *testing.T) {
	loud := subject.Stepped[*small.Message]{Name: "small", New: small.New}.Subject()
	mute := subject.Stepped[*small.Message]{Name: "silent", New: newSilent}.Subject()
	for _, c := range []struct {
		under     *subject.Subject
		file, why string
	}{
		{loud, "duration: 3s\ntimeline: [{at: 1s, join: n4}]\nexpect: [{by: 2s, members: [n1, n2, n3, n4]}, {by: end, members: [n1, n2, n3, n4]}]",
			"members: its core has no ChangeMembers"},
		{loud, "duration: 3s\ntimeline: [{at: 1s, transfer: n2}, {at: 1s, transfer: n3}]\nexpect: {during: 1s..2s, elections: '>= 1'}",
			"counts: its core has no TransferLeader"},
		{loud, "duration: 3s\ncluster: {snapshot_every: 10}\nexpect: {log_entries: <= 20}" + scenariotest.Writers, "counts: its nodes take no snapshots"},
		{mute, "duration: 3s\ntimeline: [{during: 0s..3s, network: {loss: 100%, messages: [RequestVote]}}]\nexpect: {during: 0s..3s, leader: none}",
			"leader-elected: its messages do not identify their RPC"},
		{mute, "duration: 3s\nexpect: {bytes: '>= 1000000'}" + scenariotest.Writers, "counts: its nodes do not report bytes"},
	} {
		r := scenariotest.Play(t, c.file, scenarios.Options{Subject: c.under})
		require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
		require.Contains(t, r.NotJudged, c.why)
	}
	// A node that was cut off comes back with a higher term, and the leader steps down.
	const rejoins = "duration: 4s\ncluster: {pre_vote: true}\ntimeline: [{during: 1s..3s, partition: [[follower], rest]}]\nexpect: {during: 2s..4s, terms: == 0}"
	loud.Lacks = []string{subject.PreVote}
	r := scenariotest.Play(t, rejoins, scenarios.Options{Subject: loud})
	require.Equal(t, scenarios.Violation, r.Verdict, "a user's goal holds for the Raft as it is")
	r = scenariotest.Play(t, rejoins+"\norigin: fuzz", scenarios.Options{Subject: loud})
	require.Contains(t, r.NotJudged, "counts: it has no pre_vote", r.Line())
	const idle = "duration: 1s\norigin: fuzz\ncluster: {pre_vote: true}\nexpect: {commits: '>= 1000'}"
	r = scenariotest.Play(t, idle, scenarios.Options{Subject: loud})
	require.NotContains(t, r.NotJudged, "counts: it has no pre_vote", "commits do not depend on it")
	loud.Lacks = nil
	require.Equal(t, scenarios.Violation, scenariotest.Play(t, rejoins, scenarios.Options{Subject: loud}).Verdict)

	r = scenariotest.Play(t, "duration: 3s\ntimeline: [{at: 2s, join: n4}]\nexpect: {during: 0s..1s, commits: == 0}"+scenariotest.Writers, scenarios.Options{Subject: loud})
	require.Equal(t, scenarios.Violation, r.Verdict, "the members were not to change yet")
}
