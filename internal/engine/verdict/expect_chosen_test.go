package verdict_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestChosenNodesOperationsAndMoments(t *testing.T) {
	const (
		calm   = "clients: {count: 2}\n"
		n1Wins = calm + "timeline: [{at: 10ms, timeout: n1}, {at: 1s, partition: [[n3], rest]}]\n"
		crash  = calm + "timeline: [{at: 1s..2s, await: {name: a, nodes: leader}}, {after: a, crash: node(a)}]\n"
		leases = calm + "cluster: {reads: lease, check_quorum: true, disk_sync: 40ms}\n"
		// Only the first round's leader is lost.
		rounds = "timeline: [{repeat: 2, every: 2s, timeline: [{at: 1s, await: {name: a, nodes: leader}}]}, " +
			"{at: 1100ms, crash: leader}]\n"
		sides = calm + "timeline: [{at: 3800ms, partition: [[follower, c1], rest]}]\n"
		// The first leader, n1, is cut off and replaced.
		deposed = "timeline: [{at: 10ms, timeout: n1}, {at: 1s, await: {name: a, nodes: leader}}, " +
			"{at: 1s, partition: [[n1], rest]}]\n"
		resigns = deposed + "cluster: {check_quorum: true}\n"
		unknown = "cannot-check"
	)
	for _, c := range []struct{ scenario, expect, code string }{
		{n1Wins, "leader: [n1, n2]", ""},
		{n1Wins, "leader: [n2, n3]", "leader-outside-group"},
		{n1Wins, "by: 1ms, leader: [n2, n3]", "group-leader-missing"},
		{n1Wins, "elections: 1", ""},
		{n1Wins, "elections: 2", "too-little-progress"},
		{crash, "elections: 1", "too-many"},
		{n1Wins, `lag: "< 5", on: [leader, n2]`, ""},
		{n1Wins, `lag: "< 5", on: n3`, "lag"},
		{crash, `lag: "< 5", on: [leader, node(a)]`, unknown},
		{resigns, "by: 3s, leader: stepped-down, on: node(a)", ""},
		{resigns, "by: 3s, leader: stepped-down, on: all", "unexpected-leader"},
		{resigns, "during: 2s..4s, leader: stepped-down, on: [n2, n3]", "not-stepped-down"},
		{deposed, "after: a, by: 2s, leader: stepped-down, on: node(a)", "not-stepped-down"},
		{deposed, "by: 500ms, leader: stepped-down, on: node(a)", unknown},
		{crash, "by: 3s, leader: stepped-down, on: node(a)", unknown},
		{n1Wins, "during: 1s..4s, candidacies: 0, elections: 0, terms: 0, on: [n1, n2]", ""},
		{n1Wins, "candidacies: 0, on: n3", "too-many"},
		{n1Wins, "during: 1s..4s, terms: 0, on: [n1, n3]", "too-many"},
		{n1Wins, "terms: 1, elections: 1, on: [n1, n2]", ""},
		{n1Wins, "elections: 1, on: n2", "too-few"},
		{deposed, "by: 500ms, elections: 5, on: node(a)", unknown},
		{crash, "during: 3s..4s, candidacies: 0, on: node(a)", unknown},
		{leases, `latency: {get: {p50: "< 30ms"}}`, ""},
		{leases, `latency: {get: {p50: "< 30ms"}, put: {p50: "< 30ms"}}`, "latency"},
		{crash, "after: a, by: 1500ms, leader: elected", ""},
		{crash, "after: a, by: 50ms, leader: elected", "leader-lost"},
		{crash, "after: a, during: 0s..50ms, leader: none", ""},
		{crash, "after: a, elections: 0", "too-many"},
		{crash, "after: a, by: 3500ms, leader: elected", ""},
		{"timeline: [{at: 1s, await: {name: a, event: boot}}]\n", "after: a, by: 1s, leader: elected", unknown},
		{rounds, "after: a, by: 50ms, leader: node(a)", ""},
		{rounds, "after: a, by: 150ms, leader: node(a)", "named-leader-missing"},
		{calm, "never: [session-expired, all-down], audit: all", ""},
		{calm + "cluster: {session_ttl: 10ms}\n", "never: [all-down, session-expired]", "forbidden-state"},
		{sides, `downtime: "< 1h", latency_p50: "< 1h"`, ""},
		{sides, `latency: "< 1h"`, "never-served"},
	} {
		r := runUserFile(t, "duration: 4s\n"+c.scenario+"expect: {"+c.expect+"}")
		assert.Equal(t, c.code, r.Code, "%s%s: %s", c.scenario, c.expect, r.Line())
		assert.Equal(t, c.code == "", r.Verdict == scenarios.Pass, c.expect)
	}
	plain := runUserFile(t, "duration: 4s\n"+crash)
	timed := runUserFile(t, "duration: 4s\n"+crash+"expect: {after: a, by: 2s, leader: elected}")
	require.Equal(t, plain.Fingerprint, timed.Fingerprint)
}

func TestChosenNodeThatStopsGetsAGap(t *testing.T) {
	const text = "duration: 2s\ntimeline: [{at: 1ms, timeout: n1}, {at: 1s, crash: n2}]\nexpect: {candidacies: 0, on: "
	require.Contains(t, strings.Join(runUserFile(t, text+"n2}").NotExercised, "\n"), "on n2: it was down")
	require.Empty(t, runUserFile(t, text+"n3}").NotExercised)
}

func TestHealingKeepsTheClustersDiskSpeed(t *testing.T) {
	const text = "duration: 2s\nexpect: {liveness: core}\n"
	require.Equal(t, scenarios.Pass, runUserFile(t, text+"timeline: [{at: 0s, disk: {sync: 800ms}}]").Verdict)
	require.Equal(t, scenarios.Pass, runUserFile(t, text+"cluster: {disk_sync: 800ms, election_timeout: 3s..6s}").Verdict)
	r := runUserFile(t, text+"cluster: {disk_sync: 800ms}")
	require.Equal(t, scenarios.Inconclusive, r.Verdict)
	require.Contains(t, r.Detail, "syncs of 800ms")
	require.Nil(t, r.Obligations.Find(obligation.Effect, "disk_sync"))
	r = runUserFile(t, "duration: 1s\ncluster: {disk_sync: 5ms}\ntimeline: [{at: 0s, crash: all}]")
	require.NotNil(t, r.Obligations.Find(obligation.Effect, "disk_sync"), "the setting had no effect")
}

func TestFailedChoicesAreCited(t *testing.T) {
	const text = "duration: 3s\nclients: {count: 2}\ntimeline: [{at: 10ms, timeout: n1}, " +
		"{at: 1s, await: {name: a}}, {after: a, partition: [[n3], rest]}]\n"
	for expect, want := range map[string]string{
		"after: a, by: 1s, leader: [n2, n3]": "one of n2 and n3 to lead at 1s after the await a (t=1.000s), but n1",
		`by: 3s, lag: "< 5", on: n3`:         "a lag < 5 on n3 at 3s, but n3",
		`latency: {get: {p50: "< 1ms"}}`:     "p50 get latency < 1ms, but",
		`latency: "< 1ms", on: c2`:           "max latency < 1ms on c2, but",
		"never: leader-elected":              "never to reach the state leader-elected, but",
	} {
		assert.Contains(t, runUserFile(t, text+"expect: {"+expect+"}").Detail, ": expected "+want)
	}
}

func TestOutageAfterAnAwaitCanBeExpected(t *testing.T) {
	const text = "duration: 6s\ntimeline: [{at: 1s, await: {name: a}}, {after: a, delay: 1s, crash: followers}]\n"
	for expect, intended := range map[string]bool{
		"after: a, during: 2s..5s, leader: none": true,
		"after: a, by: 500ms, leader: elected":   false,
		"never: session-expired":                 false,
	} {
		r := runUserFile(t, text+"expect: {"+expect+"}")
		assert.Equal(t, intended, r.Obligations.Find(obligation.Effect, noeffect.WorkingCluster) == nil, expect)
	}
}

func TestEveryRoundNeedsEvidence(t *testing.T) {
	const text = "duration: 5s\nexpect: {after: a, during: 100ms..200ms, elections: '< 9'}\ntimeline:\n" +
		"- {repeat: 2, every: 2s, timeline: [{at: 1s, await: {name: a}}]}\n"
	const first, second = "- {during: 1050ms..1500ms, crash: all}\n", "- {during: 3050ms..3500ms, crash: all}\n"
	for _, empty := range []string{first, second} {
		r := runUserFile(t, text+empty)
		require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
		require.Contains(t, r.Detail, "no node was running")
	}
	require.Equal(t, scenarios.Pass, runUserFile(t, text).Verdict)
}

func TestChosenNodesExpectNoOutage(t *testing.T) {
	const text = "duration: 4s\ntimeline: [{at: 0s, partition: [n1, n2, n3]}]\nexpect: {during: 0s..4s, "
	for _, expect := range []string{"leader: stepped-down", "elections: 0"} {
		for on, unexpected := range map[string]bool{"all": false, "n1": true} {
			r := runUserFile(t, text+expect+", on: "+on+"}")
			outage := r.Obligations.Find(obligation.Effect, noeffect.WorkingCluster)
			assert.Equal(t, unexpected, outage != nil && outage.IsGap(), "%s on %s", expect, on)
		}
	}
}

func TestLogLinesDoNotShowTheTermsOfChosenNodes(t *testing.T) {
	under := &subject.Subject{Name: "logged", Declared: &capability.Set{Have: capability.Roles | capability.Terms}}
	for on, want := range map[string]scenarios.Verdict{"all": scenarios.Pass, "n2": scenarios.Inconclusive} {
		r := scenariotest.Play(t, "duration: 2s\nexpect: {terms: '< 9', on: "+on+"}", scenarios.Options{Subject: under})
		assert.Equal(t, want, r.Verdict, r.Line())
	}
}
