package verdict_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/scenarios"
)

func TestLongerDurationTurnsNoPassIntoAMiss(t *testing.T) {
	t.Parallel()
	verdicts := map[scenarios.Verdict]int{}
	for seed := range uint64(300) {
		g := generator{rand.New(rand.NewPCG(seed, 1))}
		at := time.Duration(1500+g.IntN(499)) * time.Millisecond
		fault := fmt.Sprintf(g.pick("{at: %v, await: {name: a}}, {at: %[1]v, crash: leader}|"+
			"{at: %v, await: {name: a}}, {at: %[1]v, partition: [[leader], rest]}|"+
			"{at: %v, await: {name: a}}, {during: %[1]v..2s, crash: all}|"+
			"{at: %v, await: {name: a}}, {after: a, for: 1500ms, pause: all}|"+
			"{at: %v, await: {name: a}}, {at: %[1]v, crash: majority}"), at)
		limit := fmt.Sprintf(g.pick("downtime: %s|failover: %s|leaderless: %s|latency: %s|latency_p99: %s|"+
			"on: c1, downtime: %s|after: a, downtime: %s|during: 1s..2s, downtime: %s|after: a, latency_p50: %s"),
			g.pick(`"< 300ms"|"< 700ms"|"< 1200ms"|"< 3s"`))
		text := fmt.Sprintf("start: ready\ncluster: {election_timeout: %s, pre_vote: true, check_quorum: true}\n"+
			"clients: {count: 2, timeout: %s, mix: {put: 100%%}}\ntimeline: [%s]\nexpect: {%s}\n",
			g.pick("300ms..600ms|1s..2s"), g.pick("200ms|1s"), fault, limit)
		short := scenariotest.Parse(t, text+"duration: 2s").Run(seed, scenarios.Options{})
		long := scenariotest.Parse(t, text+"duration: 10s").Run(seed, scenarios.Options{})
		verdicts[short.Verdict]++
		if short.Verdict == scenarios.Pass {
			require.NotEqual(t, scenarios.Violation, long.Verdict, "seed %d: %s\n%s", seed, long.Line(), text)
		}
	}
	require.Greater(t, verdicts[scenarios.Pass], 50)
	require.Greater(t, verdicts[scenarios.Violation], 50)
	require.Less(t, verdicts[scenarios.Inconclusive], 10)
}

// longestStall returns the longest time from a moment on in which some of the writes were in flight, and none returned.
func longestStall(writes []checker.Operation, from time.Duration) (longest time.Duration) {
	for _, last := range writes {
		if last.Unknown {
			continue
		}
		previous, start := from, last.Return
		for _, o := range writes {
			if !o.Unknown && o.Return < last.Return {
				previous = max(previous, o.Return)
			}
		}
		for _, o := range writes {
			if o.Unknown || o.Return > previous {
				start = min(start, max(o.Call, previous))
			}
		}
		longest = max(longest, last.Return-start)
	}
	return longest
}

func TestFiguresOfAnOutageAtTheEndAreThoseOfTheHistory(t *testing.T) {
	f := scenariotest.Parse(t, `
start: ready
duration: 1s
cluster: {election_timeout: 500ms..900ms}
clients: {count: 2, timeout: 1s, mix: {put: 100%}}
timeline: [{at: 800ms, crash: leader}]
expect:
  - {downtime: "< 9s", seeds: 50%}
  - {downtime: "< 9s", seeds: 50%, on: c2}
  - {downtime: "< 9s", seeds: 50%, during: 900ms..1s}
  - {latency: "< 9s", seeds: 50%}
  - {latency: "< 9s", seeds: 50%, on: c1}`)
	for seed := range uint64(10) {
		r := f.Run(seed, scenarios.Options{})
		writes := slices.DeleteFunc(r.History.Operations(), func(o checker.Operation) bool { return o.Op != kv.Put })
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		start := r.Measurements.ReadyAt
		of := func(client uint64) []checker.Operation {
			return slices.DeleteFunc(slices.Clone(writes), func(o checker.Operation) bool { return o.Client != client })
		}
		slowest := func(writes []checker.Operation) (longest time.Duration) {
			for _, o := range writes {
				longest = max(longest, o.Return-max(o.Call, start))
			}
			return longest
		}
		want := []time.Duration{
			longestStall(writes, start), longestStall(of(2), start), longestStall(writes, start+900*time.Millisecond),
			slowest(writes), slowest(of(1)),
		}
		require.Len(t, r.Readings, len(want)) // the first expectation is the implicit `always`
		for _, got := range r.Readings {
			require.Equal(t, want[got.Index-1], time.Duration(got.Value), "seed %d, item %d", seed, got.Index)
			require.Greater(t, want[got.Index-1], 200*time.Millisecond, "the outage outlasts the duration")
			require.False(t, got.LowerBound)
		}
	}
}

func TestOutageIsFollowedForTwiceItsLimit(t *testing.T) {
	const text = "start: ready\nduration: 1s\ncluster: {election_timeout: 20s..30s}\n" +
		"clients: {count: 1, mix: {put: 100%}}\ntimeline: [{at: 900ms, crash: leader}]\n"
	r := runUserFile(t, text+`expect: {downtime: "< 1s", seeds: 50%}`)
	require.True(t, r.Readings[0].Missed && r.Readings[0].LowerBound)
	require.InDelta(t, 2.1, time.Duration(r.Readings[0].Value).Seconds(), 0.11)
	require.Contains(t, runUserFile(t, text+`expect: {downtime: "< 1s"}`).Detail, "acknowledged for >2.")
}

func TestLongLimitIsUndecidedUntilTheDurationIsRaised(t *testing.T) {
	const text = "clients: {count: 2}\ntimeline: [{at: 1s, apply: 1h}]\nexpect: {downtime: '< 1m'}\n"
	r := runUserFile(t, text+"duration: 3s")
	require.Equal(t, scenarios.Inconclusive, r.Verdict)
	require.Contains(t, r.Detail, "downtime is only a lower bound (raise duration)")
	require.Less(t, r.Virtual, time.Minute)
	require.Equal(t, scenarios.Violation, runUserFile(t, text+"duration: 1m").Verdict)
}

func TestStrandedClientDoesNotDistortAPercentile(t *testing.T) {
	r := runUserFile(t, "duration: 4s\nclients: {count: 4}\ntimeline: [{at: 2s, partition: [[follower, c1], rest]}]\n"+
		"cluster: {pre_vote: true}\nexpect: {latency_p50: '< 100ms'}")
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}

func TestAddedTimeChangesNoOtherFigure(t *testing.T) {
	const text = "duration: 3s\nclients: {count: 2, timeout: 5s}\ntimeline: [{at: 2900ms, crash: follower}]\nexpect:\n" +
		"- {commits: '>= 1'}\n- {by: 3s, commits: '>= 1'}\n" +
		"- {latency_p50: '< 1ms', seeds: pooled}\n- {by: 3s, latency_p50: '< 1ms', seeds: pooled}\n"
	r := runUserFile(t, text)
	require.Greater(t, r.Virtual, 7*time.Second)
	slices.SortFunc(r.Readings, func(a, b scenarios.Reading) int { return a.Index - b.Index })
	require.InDelta(t, r.Readings[1].Value, r.Readings[0].Value, 2, "each client may have a request in flight")
	require.Equal(t, r.Readings[3].Sample.Sent.All, r.Readings[2].Sample.Sent.All)
}

func TestLimitWithAfterIsCheckedBeyondTheDuration(t *testing.T) {
	const text = "start: ready\nduration: 1s\n" +
		"timeline: [{at: 990ms, await: {name: a}}, {after: a, delay: 20ms, crash: leader}]\nexpect: {after: a, "
	require.Equal(t, "timing/failover", runUserFile(t, text+"during: 0s..1s, failover: '< 50ms'}").ID)
	require.Equal(t, scenarios.Violation, runUserFile(t, text+"by: 50ms, leader: elected}").Verdict)
	require.Equal(t, scenarios.Pass, runUserFile(t, text+"during: 0s..1s, failover: '< 5s'}").Verdict)
}

func TestFaultThatSparesTheQuorumClipsNoOutage(t *testing.T) {
	r := runUserFile(t, "start: ready\nduration: 5s\ncluster: {nodes: 5, election_timeout: 1s..2s}\n"+
		"timeline: [{at: 1s, crash: leader}, {at: 1300ms, for: 10ms, pause: follower}]\n"+
		"expect: {during: 500ms..1200ms, failover: '< 500ms'}")
	require.Equal(t, "timing/failover", r.ID, r.Line())
}

func TestPoolDoesNotAbsorbAnEndlessOutage(t *testing.T) {
	r := runUserFile(t, "duration: 4s\nclients: {count: 2}\ntimeline: [{at: 3s, crash: majority}]\n"+
		"expect: {during: 1s..4s, latency_p99: '< 2s', seeds: pooled}")
	require.Equal(t, "timing/never-served", r.ID, r.Line())
}

func TestPooledFigureOfAbandonedRequestsIsALowerBound(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 5s\nclients: {count: 2, timeout: 100ms}\n"+
		"timeline: [{during: 1s..3s, crash: all}]\nexpect: {latency: '< 50ms', seeds: pooled}")
	goal := f.Goals(nil)[0]
	goal.Add(new(f.Run(1, scenarios.Options{})))
	figure, _ := goal.Pooled()
	require.True(t, figure.Missed && figure.LowerBound)
}

// Clients without a rate always have a request in flight, so every seed has one at the window's end.
func TestDowntimeWindowEndsAtALaterDisturbance(t *testing.T) {
	const file = "duration: 5s\nnetwork: {latency: 5ms..15ms}\nclients: {count: 1, rate: 1000/s, timeout: 1s}\n" +
		"expect: {during: 2s..4s, downtime: '< 140ms'}\ntimeline:\n  - "
	for entry, id := range map[string]string{
		"{during: 2s..4s, partition: [[follower], rest]}":                 "",
		"{during: 4s..4500ms, network: {loss: 90%}}":                      "",
		"{at: 4s, network: {latency: 100ms}}":                             "",
		"{at: 4s, timeout: follower}":                                     "",
		"{during: 3900ms..4s, network: {loss: 100%}}":                     "timing/downtime",
		"{at: 3900ms, burst: 1}\n  - {at: 4s, network: {latency: 100ms}}": "",
		"{at: 3950ms, apply: 1s}\n  - {at: 4s, network: {loss: 1%}}":      "timing/downtime",
		"{at: 3950ms, crash: leader}\n  - {at: 4s, network: {loss: 1%}}":  "timing/downtime",
	} {
		f := scenariotest.Parse(t, file+entry)
		for seed := range uint64(10) {
			r := f.Run(seed+1, scenarios.Options{})
			require.Equal(t, id, r.ID, "%s: %s", entry, r.Line())
		}
	}
}
