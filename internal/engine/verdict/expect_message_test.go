package verdict_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/triage"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

// losesQuorum lacks only its last item, in line 7.
const losesQuorum = `duration: 3s
clients: {count: 1, timeout: 100ms}
timeline: [{at: 0s, timeout: n1}, {at: 500ms, apply: 1h, on: n2}, {at: 1s, partition: [[n1], [n2], [n3]]}]
expect:
  - {by: 900ms, leader: elected, commits: ">= 1"}
  - `

func TestFailedExpectationStartsWithItsLine(t *testing.T) {
	for item, want := range map[string]string{
		"{by: 2s, leader: elected}":         "a leader by 2s, but no majority follows n1, the leader of term 1",
		"{by: 500ms, leader: n2}":           "n2 to lead at 500ms, but n1 leads term 1",
		"{during: 500ms..2s, leader: n1}":   "n1 to lead from 500ms to 2s, but at 1s no leader has a majority",
		"{by: 500ms, leader: none}":         "no leader at 500ms, but n1 leads term 1",
		"{by: 2s, leader: stepped-down}":    "every leader to have stepped down at 2s, but n1 believes",
		"{by: 950ms, lag: 0}":               "a lag <= 0 at 950ms, but n2 has not applied",
		`{during: 2s..3s, commits: ">= 5"}`: "commits >= 5 from 2s to 3s, but there were 0",
		`{commits: ">= 1", elections: 0}`:   "elections == 0, but there was 1",
		`{by: 2s, failover: "< 500ms"}`:     "failover < 500ms from 0s to 2s, but there was no leader for >1s",
		`{downtime: "< 1s"}`:                "downtime < 1s, but the run ended without a leader",
		`{latency: {p50: "< 1ms"}}`:         "p50 latency < 1ms, but ",
		`{first_leader: ">= 1s"}`:           "first_leader >= 1s, but first_leader was",
		"{abandoned: 0}":                    "abandoned <= 0, but clients gave up",
		"{by: 2s, members: [n1, n2]}":       `members \[n1, n2\] by 2s, but the members are`,
		"{liveness: {within: 1ms}}":         "progress within 1ms of healing, but ",
		"{violates: election-safety}":       "a violation of election-safety, but the run passed",

		"{by: 500ms, leader: [n2, n3]}": "one of n2 and n3 to lead at 500ms, but n1 leads",
		"{by: 950ms, lag: 0, on: n2}":   "a lag <= 0 on n2 at 950ms, but n2 has not applied",
		`{latency: {get: "< 1ms"}}`:     ".*get.* latency < 1ms, but ",

		"{leader: elected, within: {terms: 1}, of: partition}": "a leader within 1 term of the last partition, but ",
	} {
		file := scenariotest.Parse(t, losesQuorum+item)
		r := file.Run(1, scenarios.Options{})
		require.Regexp(t, "^test.yaml:7: expected "+want, r.Line())
		require.NotContains(t, triage.SymptomOf(&r).Message(), "yaml", "a known entry must outlast an edit")
		if !r.NotReproduced() {
			require.Regexp(t, "^test.yaml:7: expected "+want, file.Explain(1, scenarios.Options{}).Summary)
		}
	}
}

func TestGeneratedExpectationHasNoLine(t *testing.T) {
	file, err := scenarios.Parse("generated", []byte("name: x\norigin: fuzz\n"+losesQuorum+"{by: 2s, leader: elected}"))
	require.NoError(t, err)
	require.Equal(t, "n1 leads term 1, but no majority follows it", file.Run(1, scenarios.Options{}).Detail)
}

func TestFaultModelLabelFollowsAFailedExpectation(t *testing.T) {
	const text = "duration: 2s\ntimeline: [{at: 0s, disk: {sync: lies}}]\nexpect: {by: 1ms, leader: elected}"
	written := scenariotest.Play(t, text, scenarios.Options{})
	require.Regexp(t, `^test.yaml:4: expected a leader by 1ms, but .*; outside the fault model \(`, written.Line())

	file, err := scenarios.Parse("generated", []byte("name: x\norigin: fuzz\n"+text))
	require.NoError(t, err)
	uncited := file.Run(1, scenarios.Options{})
	require.Regexp(t, "^outside the fault model", uncited.Detail)
	require.Equal(t, triage.SymptomOf(&uncited).Message(), triage.SymptomOf(&written).Message())
}
