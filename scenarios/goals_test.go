package scenarios_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/scenarios"
)

// lateLeader elects n1 at a time that only the timeline decides. No node's own timer is due in the run.
const lateLeader = `
duration: 2s
seeds: 1..40
cluster: {election_timeout: 20s..30s}
network: {latency: 5ms}
clients: {count: 1, timeout: 100ms}
timeline: [{at: 100ms..900ms, timeout: n1}]
`

func parseGoal(t *testing.T, text string) scenarios.File {
	t.Helper()
	f, err := scenarios.Parse("goal.yaml", []byte(text))
	require.NoError(t, err)
	return f
}

func TestShareCountsTheSeedsThatFailWithoutIt(t *testing.T) {
	for _, limit := range []string{
		`first_leader: "< 500ms"`, "by: 500ms, leader: elected", "during: 500ms..1s, leader: n1",
		"during: 0s..500ms, leader: none", "by: 500ms, leader: stepped-down", "by: 500ms, elections: 1",
		`by: 1s, leaderless: "< 500ms"`, `by: 1500ms, downtime: "< 500ms"`, `by: 1s, latency: "< 500ms"`,
		"during: 0s..500ms, lag: 0",
	} {
		var failed []uint64
		strict := parseGoal(t, lateLeader+"expect: {"+limit+"}")
		scenarios.Sweep(t.Context(), []scenarios.Job{{File: strict}}, scenarios.SweepOptions{}, func(r scenarios.Result) {
			if r.Verdict == scenarios.Violation {
				failed = append(failed, r.Seed)
			}
		})
		require.NotEmpty(t, failed, limit)
		require.Less(t, len(failed), 40, limit)

		f := parseGoal(t, lateLeader+"expect: {"+limit+", seeds: 90%}")
		backwards := []scenarios.Job{
			{File: f, Seeds: script.Seeds{{First: 21, Last: 40}}}, {File: f, Seeds: script.Seeds{{First: 1, Last: 20}}},
		}
		for workers, jobs := range map[int][]scenarios.Job{1: {{File: f}}, 3: backwards} {
			sum := scenarios.Sweep(t.Context(), jobs, scenarios.SweepOptions{Workers: workers}, func(r scenarios.Result) {
				require.Contains(t, r.Checked, "linearizability")
			})
			require.EqualValues(t, 40, sum.Verdicts[scenarios.Pass], limit)
			require.Empty(t, sum.Unreached)
			require.Len(t, sum.Goals, 1)
			require.EqualValues(t, len(failed), sum.Goals[0].Missed, limit)
			require.Equal(t, slices.Min(failed), sum.Goals[0].Seed, limit)
		}
	}
}

func TestMissHidesNoOtherFailure(t *testing.T) {
	f := parseGoal(t, lateLeader+`expect: [{by: 50ms, leader: elected, seeds: 1%}, {elections: 2}]`)
	r := f.Run(1, scenarios.Options{})
	require.Equal(t, "counts", r.Property)
	require.True(t, r.Readings[0].Missed)
}

func TestSeedWithoutAFailoverDoesNotCount(t *testing.T) {
	// n1 leads only in the seeds in which it is the last to campaign.
	f := parseGoal(t, `
duration: 3s
seeds: 1..40
cluster: {election_timeout: 20s..30s, pre_vote: false}
timeline:
  - {at: 100ms, timeout: n2}
  - {at: 10ms..190ms, timeout: n1}
  - {at: 1s, crash: n1}
  - {at: 1600ms, timeout: n3}
expect: {during: 900ms..1400ms, failover: "< 100ms", seeds: 50%}`)
	var lost uint64
	sum := scenarios.Sweep(t.Context(), []scenarios.Job{{File: f}}, scenarios.SweepOptions{}, func(r scenarios.Result) {
		if len(r.Readings) > 0 {
			require.GreaterOrEqual(t, r.Measurements.Failover.Milliseconds(), int64(400))
			lost++
		}
	})
	require.NotZero(t, lost)
	require.Less(t, lost, sum.Runs)
	require.Equal(t, []uint64{lost, lost}, []uint64{sum.Goals[0].Examined, sum.Goals[0].Missed})
}

func TestGoalOutcome(t *testing.T) {
	for _, c := range []struct {
		share            script.Share
		examined, missed uint64
		want             scenarios.GoalOutcome
	}{
		{990_000, 1000, 10, scenarios.GoalMet},
		{990_000, 1000, 11, scenarios.GoalMissed},
		{990_000, 199, 1, scenarios.GoalMet},
		{990_000, 199, 2, scenarios.GoalMissed},
		{990_000, 100, 0, scenarios.GoalMet},
		{990_000, 99, 0, scenarios.GoalUndecided},
		{990_000, 20, 2, scenarios.GoalMissed},
		{990_000, 1, 1, scenarios.GoalUndecided},
		{970_000, 33, 0, scenarios.GoalUndecided},
		{970_000, 34, 1, scenarios.GoalMet},
		{500_000, 0, 0, scenarios.GoalUndecided},
		{0, 1, 1, scenarios.GoalMissed},
		{0, 1, 0, scenarios.GoalMet},
	} {
		g := scenarios.Goal{Goal: script.Goal{Seeds: c.share}, Examined: c.examined, Missed: c.missed}
		require.Equal(t, c.want, g.Outcome(), fmt.Sprint(c))
	}
}

func TestPercentileOfFewRequestsIsCalledTheMaximum(t *testing.T) {
	for percentile, isMaximum := range map[string]bool{"p99": true, "p50": false, "max": false} {
		r := parseGoal(t, lateLeader+`expect: {latency: {`+percentile+`: "< 1ms"}}`).Run(1, scenarios.Options{})
		require.Equal(t, isMaximum, r.Readings[0].IsMaximum, percentile)
		if isMaximum {
			require.Regexp(t, `\(of only \d+ requests, p99 is the maximum\)`, r.Detail)
		} else {
			require.NotContains(t, r.Detail, "maximum")
		}
	}
}
