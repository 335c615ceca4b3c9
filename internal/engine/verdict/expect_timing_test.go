package verdict_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// runTimed runs three nodes led by n1, in which a write takes four hops of 5 ms.
func runTimed(t *testing.T, entry, expect string) scenarios.Result {
	t.Helper()
	f, err := scenarios.Parse("timed.yaml", fmt.Appendf(nil, `
name: timed
duration: 4s
cluster: {pre_vote: true}
network: {latency: 5ms}
clients: {count: 2, rate: 20/s, timeout: 100ms}
timeline: [{at: 0s, disk: {sync: 0s}}, {at: 300ms, transfer: n1}, {at: 600ms, transfer: n1}, {%s}]
expect: {%s}
`, entry, expect))
	require.NoError(t, err)
	return f.Run(1, scenarios.Options{})
}

func TestTimingExpectations(t *testing.T) {
	const (
		outage   = "during: 1s..2s, crash: all"
		twice    = "repeat: 2, every: 1.5s, timeline: [{" + outage + "}]"
		transfer = "at: 1s, transfer: n2"
		slow     = "during: 1s..2s, apply: 1s, on: n3"
	)
	for _, c := range []struct{ entry, holds, fails, property, detail string }{
		{twice, `failover: "< 1.5s"`, `leaderless: "< 2s"`, script.TimingHolds, "in total"},
		{outage, `during: 0.9s..2s, failover: "< 1.9s"`, `during: 1s..2s, failover: "< 1s"`,
			script.TimingHolds, "no leader for >1s from t=1.000s"},
		{outage, `downtime: "< 1.6s"`, `downtime: "< 1s"`, script.TimingHolds, "no write of the workload was ack"},
		{outage, `during: 3s..4s, latency: "<= 20ms"`, `during: 3s..4s, latency: "< 20ms"`,
			script.TimingHolds, "longest wait: 20ms"},
		{outage, `latency: {p50: "<= 20ms"}`, `latency: {p50: "<= 20ms", p99: "< 1h"}`, script.TimingHolds, "p99"},
		{outage, `latency_p50: "<= 20ms"`, `latency_p99: "< 1h"`, script.TimingHolds, "expected p99 latency"},
		{outage, `during: 3s..4s, latency_max: "<= 20ms"`, `latency_max: "< 1s"`,
			script.TimingHolds, "expected max latency"},
		{outage, `during: 3s..4s, abandoned: 0`, `abandoned: 0`, script.TimingHolds, "expected abandoned <= 0"},
		{outage, `abandoned: "<= 6"`, `during: 1s..1.1s, abandoned: "< 2"`, script.TimingHolds, "clients gave up 2 of"},
		{"during: 0s..1s, crash: all", `first_leader: "< 3s"`, `first_leader: "< 1s"`,
			script.TimingHolds, "no leader in the first 1."},
		{"at: 3s, crash: all", `first_leader: "< 1s"`, `first_leader: "< 1ms"`,
			script.TimingHolds, "first_leader < 1ms"},
		{"at: 3s, crash: all", `during: 1s..3s, leaderless: "<= 0s"`, `failover: "< 1h"`,
			script.TimingHolds, "ended without a leader"},
		{"at: 3s, crash: all", `during: 1s..3s, downtime: "< 2s"`, `during: 1s..4s, downtime: "< 2s"`,
			script.TimingHolds, "ended without a leader"},
		{outage, `downtime: ">= 1s"`, `by: 900ms, abandoned: ">= 1"`, script.TimingHolds, "but abandoned was 0"},
		{"at: 3s, crash: all", `downtime: "> 1h"`, `downtime: "< 2s"`,
			script.TimingHolds, "ended without a leader"},
		{transfer, "by: 1.2s, leader: n2", "by: 1.2s, leader: n1", script.LeaderPresent, "n2 leads"},
		{transfer, "during: 1.2s..4s, leader: n2", "during: 0.9s..2s, leader: n1", script.LeaderPresent, "expected n1"},
		{slow, `during: 2.1s..4s, lag: "< 10"`, `during: 0.9s..3s, lag: "< 10"`, script.CountsHold, "n3 has not applied"},
	} {
		t.Run(c.fails, func(t *testing.T) {
			r := runTimed(t, c.entry, c.holds)
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
			require.Empty(t, r.NotJudged)
			scenariotest.RequireViolation(t, runTimed(t, c.entry, c.fails), c.property, c.detail)
		})
	}
}

func TestLimitOnFirstLeaderNeedsALeader(t *testing.T) {
	const down, limit = "at: 0s, crash: all", `first_leader: "< 1h"`
	scenariotest.RequireViolation(t, runTimed(t, down, limit), script.TimingHolds, "ended without a leader")
	require.Contains(t, runTimed(t, "during: 0s..4s, crash: all", limit+", liveness: core").NotJudged,
		"timing: there was no leader, but the limit on first_leader exceeds the time measured")
}

func TestLimitOnAbandonedMatchesTheMeasurement(t *testing.T) {
	const outage = "during: 1s..2s, crash: all"
	abandoned := runTimed(t, outage, "always: safety").Measurements.Abandoned
	require.Positive(t, abandoned)
	require.Equal(t, scenarios.Pass, runTimed(t, outage, fmt.Sprintf(`abandoned: "<= %d"`, abandoned)).Verdict)
	require.Equal(t, "abandoned", runTimed(t, outage, fmt.Sprintf(`abandoned: "< %d"`, abandoned)).Code)
}

// An unreachable leader keeps its role and its term until a successor is elected.
func TestUnreachableLeaderCountsAsNoLeader(t *testing.T) {
	for _, fault := range []string{
		"partition: [leader, rest]", "cut: {from: followers, to: leader}", "hold: {from: leader, to: followers}",
		"network: {loss: 100%}, on: leader", "pause: followers",
	} {
		r := runTimed(t, "during: 1s..1.06s, "+fault, `during: 1s..2s, leaderless: "<= 0s"`)
		scenariotest.RequireViolation(t, r, script.TimingHolds, "no leader for 60ms in total")
	}
}

func TestLivenessRepairIsNotARecovery(t *testing.T) {
	r := runTimed(t, "at: 3s, crash: all", "liveness: core")
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.True(t, r.Measurements.NoLeader)
	require.True(t, r.Measurements.Down)
	require.Equal(t, time.Second, r.Measurements.Failover)
}

func TestSplitVotesNeedSeveralCandidates(t *testing.T) {
	for entry, want := range map[string]uint64{"{at: 1s, timeout: followers}, {at: 1s, crash: n1}": 1,
		"{at: 1s, partition: [n3, rest]}": 0} {
		f, err := scenarios.Parse("split.yaml", []byte("name: split\nduration: 3s\nnetwork: {latency: 1ms}\n"+
			"timeline: [{at: 0s, timeout: n1}, "+entry+"]"))
		require.NoError(t, err)
		require.Equal(t, want, f.Run(1, scenarios.Options{}).Measurements.SplitVotes, entry)
	}
}

func TestProgressIsNotExpectedWhereRaftCannotMakeIt(t *testing.T) {
	for _, text := range []string{
		"cluster: {election_timeout: 150ms..151ms}\nnetwork: {latency: 100us}\ntimeline: [{at: 0s, disk: {sync: 30ms}}]",
		"network: {loss: 100%, messages: RequestVote}\nexpect: {liveness: core}",
	} {
		f, err := scenarios.Parse("stuck.yaml", []byte("name: stuck\nduration: 1s\n"+text))
		require.NoError(t, err)
		r := f.Run(1, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.True(t, r.Measurements.NeverLed)
	}
}

func TestPercentileCountsTheRequestsThatFellDue(t *testing.T) {
	const outage, patient = "{during: 5s..8s, pause: all}", "10s"
	for _, c := range []struct {
		entry, timeout, limit string
		fails                 bool
	}{
		{outage, patient, `during: 1s..12s, latency: {p95: "< 200ms"}`, true},
		{outage, patient, `during: 1s..7500ms, latency: {put: {p90: "< 200ms"}}`, true},
		{outage, patient, `latency: {p50: "< 200ms"}`, false},
		{outage, patient, `latency: {p95: "< 5s"}`, false},
		{outage, patient, `during: 1s..5s, latency: {p95: "< 200ms"}`, false},
		{"", patient, `latency: {p95: "< 200ms"}`, false},
		// These clients give up after 1s, but a sixth of the requests fell due over 2s before the next answer.
		{"{during: 4s..8s, pause: all}", "200ms", `latency: {p90: "< 2s"}`, true},
		{"{during: 4s..8s, pause: all}", "200ms", `latency: {put: {p90: "< 2s"}}`, true},
		{"{during: 4s..8s, pause: all}", "200ms", `latency: {p90: "< 4s"}`, false},
	} {
		r := scenariotest.Play(t, "duration: 12s\nclients: {count: 2, rate: 25/s, timeout: "+c.timeout+"}\n"+
			"timeline: ["+c.entry+"]\nexpect: {"+c.limit+"}", scenarios.Options{})
		require.Empty(t, r.Warnings, c)
		if c.fails {
			require.Equal(t, "timing/latency", r.ID, c)
			require.Regexp(t, `and \d+ of the \d+ fell due while their clients were blocked`, r.Detail)
		} else {
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		}
	}
}

// Each request blocks four others, whose waits are shorter than its own.
func TestRequestsThatFellDueLowerNoPercentile(t *testing.T) {
	r := scenariotest.Play(t, `
duration: 2s
cluster: {nodes: 1}
network: {latency: 50ms}
clients: {count: 1, rate: 50/s}
expect: {latency: {p50: "< 90ms"}}`, scenarios.Options{})
	require.Equal(t, "timing/latency", r.ID)
	require.GreaterOrEqual(t, r.Measurements.LatencyP50, 100*time.Millisecond)
}

// Nearly every request is a get, so no put is in flight when the outage starts.
func TestPercentileOfOneOperationCountsAnOutageThatBlocksAnother(t *testing.T) {
	f := scenariotest.Parse(t, `
duration: 20s
clients: {count: 1, rate: 50/s, timeout: 10s, mix: {get: 90%, put: 10%}}
timeline: [{during: 5s..10s, pause: all}]
expect: {latency: {put: {p90: "< 500ms"}}}`)
	for seed := range uint64(10) {
		require.Equal(t, "timing/latency", f.Run(seed, scenarios.Options{}).ID, seed)
	}
}

func TestImpatientClientsLowerNoPercentile(t *testing.T) {
	for _, timeout := range []string{"200ms", "1s", "20s"} {
		r := scenariotest.Play(t, "duration: 20s\nclients: {count: 1, timeout: "+timeout+"}\n"+
			"timeline: [{during: 5s..15s, pause: all}]", scenarios.Options{})
		require.Greater(t, r.Measurements.LatencyP99, 9*time.Second, timeout)
	}
}

// Each client would have sent less than one put during the outage, but together they would have sent 35.
func TestPercentileOfARareOperationCountsAnOutage(t *testing.T) {
	f := scenariotest.Parse(t, `
duration: 15s
clients: {count: 50, rate: 4/s, timeout: 10s, mix: {get: 95%, put: 5%}}
timeline: [{during: 5s..8500ms, pause: all}]
expect: {latency: {put: {p90: "< 200ms"}}}`)
	for seed := range uint64(5) {
		r := f.Run(seed, scenarios.Options{})
		require.Equal(t, "timing/latency", r.ID, seed)
		require.Greater(t, r.Fields.Percentile, time.Second, seed)
	}
}

func TestFastOperationBehindSlowOnesHasItsOwnPercentile(t *testing.T) {
	run := func(rate string) scenarios.Result {
		return scenariotest.Play(t, `
duration: 9s
cluster: {reads: lease, check_quorum: true, disk_sync: 30ms}
network: {latency: 1ms}
clients: {count: 1, rate: `+rate+`, mix: {get: 50%, put: 50%}}
expect: {during: 2s..9s, latency: {get: {p90: "< 10ms"}}}`, scenarios.Options{})
	}
	require.Equal(t, scenarios.Pass, run("100/s").Verdict)
	require.Equal(t, scenarios.Pass, run("5/s").Verdict)
}
