package progress_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/noeffect"
	"raftsim/internal/model/obligation"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

const askProgress = "\nexpect: {liveness: core}"

func TestOnlyRelevantLinksHinderAQuorum(t *testing.T) {
	const remote = "cluster: {pre_vote: true, check_quorum: true}\n" +
		"network: {regions: {a: [n1], b: [n2, n3]}, links: [{between: [a, b], "
	for text, want := range map[string]scenarios.Verdict{
		remote + "latency: 160ms}]}" + askProgress:    scenarios.Pass,
		remote + "bandwidth: 1KiB/s}]}" + askProgress: scenarios.Pass,

		"timeline: [{at: 1s, network: {bandwidth: 100B/s}}, {at: 1s, partition: [[leader], rest]}]": scenarios.Pass,
		"network: {tail: {share: 1%, delay: 600ms}}\nexpect: {liveness: {within: 1ms}}":             scenarios.Violation,
	} {
		f, err := scenarios.Parse("a.yaml", []byte("name: a\nduration: 3s\nclients: {count: 2}\n"+text))
		require.NoError(t, err)
		for seed := range uint64(10) {
			r := f.Run(seed+1, scenarios.Options{})
			require.Equal(t, want, r.Verdict, "%s: %s", text, r.Line())
		}
	}
}

func TestHealingKeepsTheSettings(t *testing.T) {
	const text = `duration: 1s
cluster: {nodes: 2}
network:
  latency: 20ms..30ms
  tail: {share: 1%, delay: 5ms}
  links: [{from: n1, to: n2, latency: 35ms, bandwidth: 1MiB/s}]
timeline: [{at: 500ms, network: {latency: 1s, loss: 90%, bandwidth: 9MiB/s}}]`
	var before, after [2]sim.Link
	links := func(w *sim.World) [2]sim.Link { return [2]sim.Link{w.Link(1, 2), w.Link(2, 1)} }
	r := scenariotest.Play(t, text+askProgress, scenarios.Options{
		Start: func(w *sim.World) { before = links(w) },
		AtEnd: func(r *scenarios.Run) { after = links(r.World()) },
	})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Equal(t, 35*time.Millisecond, after[0].Latency.Max)
	require.Equal(t, before, after)
}

func TestHarshSettingsExcuseOnlyElections(t *testing.T) {
	for _, expect := range []string{"", askProgress} {
		text := "duration: 3s\nnetwork: {latency: 60ms}" + scenariotest.Writers + expect
		for _, r := range scenariotest.Healed(t, 5, text, scenarios.Options{}) {
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.Contains(t, r.Checked, script.Progress)
		}
		scenariotest.RequireViolation(t, scenariotest.Play(t, text, scenariotest.Deaf), "progress", "has committed 0 of")
		requireStall(t, scenariotest.Play(t, text, stopsServing(kv.Put, true)), "write-rejected")
	}
}

func TestSettingsThatOnlyLookImpossiblePass(t *testing.T) {
	for _, text := range []string{
		"cluster: {election_timeout: 51ms..100ms, heartbeat: 50ms}" + scenariotest.Writers,
		// The new client repeats requests that take longer than any timeout.
		"network: {latency: 100ms}\nclients: {count: 2, timeout: 200ms}\n" +
			"timeline: [{at: 0s, timeout: n1}, {at: 700ms, crash: all}]",
	} {
		scenariotest.RequireAllPass(t, scenariotest.Healed(t, 5, "duration: 2s\n"+text+askProgress, scenarios.Options{}))
	}
}

func TestSlowElectionsGetMoreTime(t *testing.T) {
	const crashed = "duration: 1s\ntimeline: [{at: 500ms, crash: all}]" + askProgress
	const rare = "\ncluster: {nodes: 7, election_timeout: 150ms..158ms, pre_vote: true}\nnetwork: {latency: 15ms}"
	results := scenariotest.Healed(t, 10, crashed+rare, scenarios.Options{})
	scenariotest.RequireAllPass(t, results)
	require.True(t, slices.ContainsFunc(results, func(r scenarios.Result) bool {
		return slices.Contains(r.Exemptions, "slow-elections")
	}))

	r := scenariotest.Play(t, crashed+"\nnetwork: {latency: 30ms}", droppingKind(raftdef.MsgVoteReply))
	requireStall(t, r, "no-winner")
	require.Contains(t, r.Exemptions, "slow-elections")
}

func TestClusterThatNeverWorksIsAGapUnlessExpected(t *testing.T) {
	const (
		fixed = "cluster: {election_timeout: 200ms}\nnetwork: {latency: 9ms}\n"
		crash = "timeline: [{at: 1s, crash: [n1, n2]}]\n"
	)
	for text, gap := range map[string]bool{
		fixed + "expect: {during: 1s..2s, elections: 0}":         true,
		fixed + crash + "expect: {during: 1s..2s, leader: none}": true,
		fixed + "expect: {by: 100ms, leader: none}":              true,
		"network: {loss: 100%}":                                  true,
		"network: {loss: 100%}" + askProgress:                    true,
		"timeline: [{at: 0s, network: {latency: 1s}}]":           true,

		fixed + "expect: {elections: 0}":                 false,
		fixed + "expect: {during: 0s..2s, leader: none}": false,
		fixed + "timeline: [{at: 0s, timeout: n1}]":      false,
		"timeline: [{at: 0s, crash: all}]" + askProgress: true,
		crash: true,
		"timeline: [{at: 1600ms, crash: [n1, n2]}]": false,
	} {
		r := scenariotest.Play(t, "duration: 2s\n"+text, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Equal(t, gap, r.Obligations.Find(obligation.Effect, noeffect.WorkingCluster) != nil, text)
	}
}
