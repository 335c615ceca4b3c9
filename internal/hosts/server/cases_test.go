package server_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/cases"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/scenarios"
)

func runCase(t *testing.T, path string, o scenarios.Options) scenarios.Result {
	t.Helper()
	f, err := scenarios.LoadFor(o.Subject, path)
	require.NoError(t, err)
	return f.Run(1, o)
}

func TestCases(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	file := build(t, "elector")
	const named = electorFile + "size: 3\nservice: \"db{id}\"\n"
	t.Run("without a client or member commands, and with fixed timeouts", func(t *testing.T) {
		o := open(t, file(named))
		require.Zero(t, o.Subject.Capabilities().Cluster.Warmup)
		require.Zero(t, o.Subject.Capabilities().Cluster.SplitLatency)
		var missed []string
		for _, path := range cases.Paths() {
			r := runCase(t, path, o)
			requireVerdict(t, scenarios.Pass, r)
			require.Equal(t, []string{"db1", "db2", "db3"}, r.Services)
			if r.Missed != nil {
				require.Contains(t, r.Missed.Reason, "no entry was committed")
				missed = append(missed, r.Missed.Check)
			}
		}
		require.Equal(t, []string{"late joiner", "log inconsistency"}, missed)
	})
	t.Run("a short RPC deadline limits the latency", func(t *testing.T) {
		cluster := open(t, file(named), "-bug=impatient").Subject.Capabilities().Cluster
		require.Positive(t, cluster.MaxLatency)
		require.Less(t, cluster.MaxLatency, 10*time.Millisecond)
		require.Zero(t, cluster.SplitLatency)
	})
	t.Run("split votes are reported instead of avoided", func(t *testing.T) {
		o := open(t, file(named), "-bug=seeded-by-second")
		cluster := o.Subject.Capabilities().Cluster
		require.Positive(t, cluster.SplitLatency)
		require.Equal(t, cluster.SplitLatency, cluster.FitLatency(cluster.SplitLatency))
		fuzzed := scenariotest.Play(t, "duration: 1s\norigin: fuzz", o)
		require.Contains(t, strings.Join(fuzzed.Warnings, "\n"), "votes kept splitting")
		o.Failure = "progress/votes-keep-splitting"
		r := runCase(t, "rules/random-timeouts", o)
		require.Equal(t, o.Failure, r.ID, r.Line())
	})
	t.Run("faults wait for a slow start", func(t *testing.T) {
		r := runCase(t, "cases/leader-failure", open(t, file(named), "-bug=sleepy"))
		requireVerdict(t, scenarios.Pass, r)
		require.Nil(t, r.Missed)
	})
	t.Run("a cluster that needs every node", func(t *testing.T) {
		o := open(t, file(named), "-bug=unanimous")
		r := runCase(t, "cases/leader-failure", o)
		require.Equal(t, "progress/no-winner", r.ID, r.Line())
		r = scenariotest.Play(t, "duration: 1s\ncluster: {nodes: 3, late: 1}\nnetwork: {latency: 1ms}", o)
		require.Equal(t, "progress/never-worked", r.ID, r.Line())
	})
	t.Run("a known violation on the wire hides no other", func(t *testing.T) {
		const twoBugs = `
duration: 6s
cluster: {nodes: 5}
timeline: [{during: 0s..4s, partition: [[n1, n2], [n3, n4]]}]
`
		o := open(t, file(electorFile), "-bug=minority")
		f := scenariotest.Parse(t, twoBugs)
		// Both pairs elect a leader, but not always in the same term.
		for seed := uint64(1); seed <= 10; seed++ {
			first := f.Run(seed, o)
			require.Empty(t, first.Others)
			r := f.Run(seed, scenarios.Options{Subject: o.Subject, Continue: []string{first.ID}})
			require.Equal(t, first.Event, r.Event)
			if len(r.Others) > 0 {
				require.Len(t, r.Others, 1)
				require.Equal(t, "election-safety/two-leaders", r.Others[0].ID)
				return
			}
		}
		t.Fatal("no seed has shown the second violation")
	})
}
