package verdict_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// A leader within the window is a violation, whether it was there before or comes to be.
func TestNoLeaderIsExpected(t *testing.T) {
	const from, splits = "duration: 6s\ncluster: {nodes: 4, check_quorum: true}\n", "timeline: [{during: 1s..4s, partition: [[n1, n2], rest]}]\n"
	r := scenariotest.Play(t, from+splits+"expect: {during: 2s..4s, leader: none}", scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	r = scenariotest.Play(t, from+"expect: {during: 2s..4s, leader: none}", scenarios.Options{})
	scenariotest.RequireViolation(t, r, "leader-elected", "expected no leader from 2s to 4s")
	require.Equal(t, 2*time.Second, r.At)
	r = scenariotest.Play(t, from+splits+"expect: {during: 2s..6s, leader: none}", scenarios.Options{})
	scenariotest.RequireViolation(t, r, "leader-elected", "expected no leader from 2s to 6s")
	require.Greater(t, r.At, 4*time.Second, "when it heals")
}

// A follower that does not get into step is behind; one that is down is not asked.
func TestLagIsExpected(t *testing.T) {
	const from = "duration: 4s" + scenariotest.Writers + "\nexpect: {by: 3s, lag: \"< 20\"}\n"
	r := scenariotest.Play(t, from, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	r = scenariotest.Play(t, from+"timeline: [{at: 1s, partition: [[follower], rest]}]", scenarios.Options{})
	scenariotest.RequireViolation(t, r, "counts", "expected a lag < 20 at 3s, but n3 has not applied")
	r = scenariotest.Play(t, from+"timeline: [{at: 1s, crash: follower}]", scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

// A member whose disk was erased and that nobody has joined again holds nothing; a run that compares replicas says that it was passed over.
func TestWhoWasWipedIsNotJudged(t *testing.T) {
	r := scenariotest.Play(t, "duration: 3s\ntimeline: [{at: 1s, wipe: n3}]\nexpect: {replicas: identical}"+scenariotest.Writers, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Contains(t, r.NotExercised, "n3: wiped and never added again, so its state was not checked")
}

// Nodes that were removed and go on running are no part of the cluster's terms.
func TestTermsAreThoseOfMembers(t *testing.T) {
	r := scenariotest.Play(t, "duration: 10s\ncluster: {nodes: 5}\ntimeline: [{at: 1s, transfer: n1}, {at: 2s, remove: [n4, n5]}]\n"+
		"expect: [{members: [n1, n2, n3]}, {during: 3s..10s, terms: \"== 0\"}]"+scenariotest.Writers, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Greater(t, r.Term, uint64(5), "the removed ones stand for election in vain")
}

func TestBootIsNoLag(t *testing.T) {
	run := func(faults string, limit uint64) scenarios.Result {
		text := fmt.Sprintf("duration: 7s\ntimeline: [%s]\nexpect: {during: 1s..7s, lag: '<= %d'}", faults, limit)
		return scenariotest.Play(t, text+"\nclients: {count: 2, rate: 50/s}", scenarios.Options{})
	}
	const restart = "{at: 4s, for: 500ms, crash: follower}"
	for _, faults := range []string{restart, "{during: 2s..3s, apply: 50ms, on: follower}"} {
		r := run(faults, 300)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		figure := verdict.Availability(&r).Worst.Behind.Value
		require.Equal(t, scenarios.Pass, run(faults, figure).Verdict, faults)
		require.Equal(t, scenarios.Violation, run(faults, figure-1).Verdict, faults)
	}
	require.Equal(t, scenarios.Pass, run("{at: 4s, for: 100ms, crash: all}", 300).Verdict)
	for _, neverRecovers := range []string{
		"{at: 6s, for: 100ms, crash: n3}, {at: 6s, partition: [[n3], rest]}",
		"{at: 4s, crash: all}, {at: 4100ms, restart: n3}",
	} {
		scenariotest.RequireViolation(t, run(neverRecovers, 300), "counts", "n3 has not applied")
	}
}
