package shrink_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/model/script"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

// soak returns a run of 200 s in which a follower crashes every 10 s, with further entries.
func soak(t *testing.T, entries, expect string) scenarios.File {
	text := "name: soak\nduration: 200s\ncluster: {nodes: 3, pre_vote: true}\nclients: {count: 4, rate: 25/s}\n" +
		"expect: " + expect + "\ntimeline:\n" + entries
	for second := 5; second < 190; second += 10 {
		text += fmt.Sprintf("- {at: %ds, for: 500ms, crash: follower}\n", second)
	}
	return parse(t, text)
}

// shrunk returns a minimal scenario. The budget covers only about a dozen runs of a long one.
func shrunk(t *testing.T, f scenarios.File, seed uint64) *script.Scenario {
	t.Helper()
	m, err := shrink.Shrink(f, seed, shrink.Options{Events: 3_000_000})
	require.NoError(t, err)
	minimal := parse(t, string(m.Format()))
	for seed := range minimal.Scenario.Seeds.All() {
		r := minimal.Run(seed, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, "the file must have its violation: %s", r.Line())
	}
	return minimal.Scenario
}

func verbsOf(sc *script.Scenario) (verbs []string) {
	for _, e := range sc.Timeline {
		verbs = append(verbs, e.Action.Verb())
	}
	return verbs
}

func TestLongRunIsCutDownToItsCause(t *testing.T) {
	tier.Require(t, tier.CI)
	for _, second := range []int{10, 100, 190} {
		f := soak(t, fmt.Sprintf("- {at: %ds, for: 3s, crash: all}\n", second), `{downtime: "< 2s"}`)
		require.Equal(t, "`crash` in line 7", needsOf(f))
		sc := shrunk(t, f, 1)
		require.Equal(t, []string{"crash"}, verbsOf(sc))
		require.Less(t, sc.Duration, 15*time.Second)
	}
}

func TestLongRunKeepsAnEarlyFaultAndALateOne(t *testing.T) {
	f := parse(t, `name: far-apart
duration: 400s
cluster: {nodes: 3, pre_vote: true}
clients: {count: 4, rate: 25/s}
timeline:
- {at: 3s, crash: n1}
- {repeat: 12, every: 30s, timeline: [{at: 10s, for: 500ms, network: {loss: 1%}}]}
- {at: 390s, for: 3s, pause: n2}
expect: {downtime: "< 2s"}`)
	sc := shrunk(t, f, 1)
	require.ElementsMatch(t, []string{"crash", "pause"}, verbsOf(sc))
	require.Less(t, sc.Duration, 15*time.Second)
}

func TestLongWindowOfACountIsCutDown(t *testing.T) {
	sc := shrunk(t, soak(t, "- {at: 140s, for: 1s, crash: leader}\n", "{during: 2s..200s, elections: 0}"), 1)
	require.Equal(t, []string{"crash"}, verbsOf(sc))
	require.Less(t, sc.Duration, 15*time.Second)
}

func TestSpentBudgetNamesNoEntry(t *testing.T) {
	// The experiments start with the latest entry, and the budget ends before they reach the cause.
	f := soak(t, "- {at: 1s, for: 3s, crash: all}\n", `{leaderless: "< 2s"}`)
	require.Equal(t, "`crash`", needsOf(f))
}

const twoOutages = `name: cycle
duration: 14s
cluster: {nodes: 3, pre_vote: true, check_quorum: true}
clients: {count: 2, rate: 20/s, timeout: 300ms}
timeline:
- {at: 1s, crash: n1}
- {at: 2s, join: {nodes: n4, catch_up: false, start: false}}
- {at: 5s, restart: n4}
- {at: 7s, remove: n1}
- {at: 8s, join: n5}
expect: {during: 1s..14s, downtime: "< 1500ms"}`

func TestEntriesAfterTheOutageAreNotNeeded(t *testing.T) {
	f := parse(t, twoOutages)
	require.Equal(t, "`crash` in line 6, and `join` in line 7", needsOf(f))
	require.NotContains(t, verbsOf(shrunk(t, f, 1)), "remove")
}

func TestMissedExpectationKeepsItsOptions(t *testing.T) {
	sc := shrunk(t, parse(t, `name: switch
duration: 4s
cluster: {nodes: 3, pre_vote: true, check_quorum: true}
timeline: [{at: 0s, timeout: n1}, {during: 2s..3s, cut: {from: n1, to: [n2, n3]}}]
expect: {during: 1s..4s, elections: 0}`), 1)
	require.True(t, sc.Cluster.PreVote)
	require.True(t, sc.Cluster.CheckQuorum)
}

func TestCrashesStillCostTheMajority(t *testing.T) {
	sc := shrunk(t, parse(t, `name: three-dead
duration: 8s
cluster: {nodes: 5, check_quorum: true}
clients: {count: 1}
timeline: [{at: 0s, timeout: n1}, {at: 1s, crash: [n3, n4, n5]}, {at: 2s, remove: n5}, {at: 3s, remove: n4}]
expect: {by: 7s, members: [n1, n2, n3]}`), 5)
	require.Equal(t, 3, sc.Cluster.Nodes)
	require.Regexp(t, `crash: \[n\d, n\d\]`, string(script.Format(sc)))
}

func TestFileThatTurnsInvariantsOffKeepsItsFailure(t *testing.T) {
	f, err := scenarios.Load("lease-beyond-bound")
	require.NoError(t, err)
	seed := uint64(1)
	for f.Run(seed, scenarios.Options{}).Verdict != scenarios.Pass {
		seed++
	}
	require.Equal(t, script.Linearizability, shrunk(t, f, seed).Violates())
}

func TestLastFaultStillEndsBeforeTheRun(t *testing.T) {
	f := parse(t, `name: late-partition
duration: 60s
cluster: {nodes: 3}
clients: {count: 2, rate: 20/s}
timeline: [{during: 10s..20s, crash: follower}, {during: 50s..55s, partition: [[leader], rest]}]
expect: {during: 2s..60s, failover: "< 100ms"}`)
	require.Equal(t, 1, entriesOfFirstCut(t, f, 1))
}

// entriesOfFirstCut shrinks a failure until its duration has been halved, and returns the number of entries then.
func entriesOfFirstCut(t *testing.T, f scenarios.File, seed uint64) (entries int) {
	_, err := shrink.Shrink(f, seed, shrink.Options{
		Stop: func() bool { return entries > 0 },
		Improved: func(m *shrink.Minimum) {
			if entries == 0 && m.Scenario.Duration < f.Scenario.Duration/2 {
				entries = len(m.Scenario.Timeline)
				require.Less(t, m.Runs, uint64(300), "the first pass has made the cut")
			}
		},
	})
	require.NoError(t, err)
	return entries
}

// Few seeds miss the deadline. A cut changes the draws, so it needs another seed.
func TestRareFailureIsCutDownToItsLastFault(t *testing.T) {
	tier.Require(t, tier.CI)
	f := parse(t, `name: slow-failover
duration: 62s
cluster: {nodes: 5, election_timeout: 300ms..600ms, heartbeat: 60ms}
network: {latency: 2ms..20ms}
clients: {count: 2, rate: 10/s}
timeline: [{during: 10s..20s, crash: follower}, {during: 30s..40s, pause: leader}, {at: 60s, crash: leader}]
expect: [{by: 60650ms, leader: elected}]`)
	seed := uint64(1)
	for f.Run(seed, scenarios.Options{}).Verdict == scenarios.Pass {
		seed++
		require.Less(t, seed, uint64(1000))
	}
	require.Equal(t, 1, entriesOfFirstCut(t, f, seed))
}
