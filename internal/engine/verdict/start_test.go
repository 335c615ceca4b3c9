package verdict_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

const slowStart = "start: ready\nduration: 1s\ncluster: {election_timeout: 5s..9s}\n"

func TestTimesCountFromTheFirstAnswerOrLeader(t *testing.T) {
	for _, clients := range []string{"", "clients: {count: 2}\n"} {
		f := scenariotest.Parse(t, slowStart+clients+"timeline: [{at: 300ms, crash: follower}]\n"+
			"expect: [{elections: 0}, {by: 0s, leader: elected}, {during: 0s..1s, leaderless: '<= 0s'}]")
		formatted, err := scenarios.Parse("formatted.yaml", script.Format(f.Scenario))
		require.NoError(t, err)
		var crashedAt time.Duration
		r := formatted.Run(1, scenarios.Options{AtEnd: func(r *scenarios.Run) { crashedAt = r.Started()[0].At }})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		m := r.Measurements
		require.Equal(t, max(m.FirstLeader, m.FirstServed), m.ReadyAt)
		require.Equal(t, m.ReadyAt+300*time.Millisecond, crashedAt)
		require.Equal(t, time.Second, formatted.Scenario.Duration, "the run has its own copy")
	}
}

func TestMissNamesTheTimesOfTheFile(t *testing.T) {
	r := runUserFile(t, slowStart+"timeline: [{at: 0s, crash: leader}]\nexpect: {by: 500ms, leader: elected}")
	require.Contains(t, r.Detail, "expected a leader by 500ms after the start (t=")
	require.Equal(t, r.Measurements.ReadyAt+500*time.Millisecond, r.At)
}

func TestScriptCountsFromTheStart(t *testing.T) {
	var steps, virtual []time.Duration
	r := scenariotest.Play(t, slowStart, scenarios.Options{Script: func(r *scenarios.Run) {
		note := func() { steps, virtual = append(steps, r.Now()), append(virtual, r.World().Now()) }
		r.At(100, func() {
			note()
			r.At(r.Now()+100, note)
			r.At(300, note)
		})
	}})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Equal(t, []time.Duration{100, 200, 300}, steps)
	require.Equal(t, r.Measurements.ReadyAt+100, virtual[0])

	late := scenarios.Options{Script: func(r *scenarios.Run) { r.At(2*time.Second, func() {}) }}
	require.Contains(t, scenariotest.Play(t, slowStart, late).Detail, "the scenario's duration is 1s")
}

func TestConfigureAtZeroPrecedesTheStart(t *testing.T) {
	r := runUserFile(t, slowStart+"timeline: [{at: 0s, configure: {max_entries: 1}, on: n1}]")
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Empty(t, r.NotExercised)
}

func TestClusterThatIsNeverReadyDoesNotPass(t *testing.T) {
	r := runUserFile(t, "start: ready\nduration: 1s\nnetwork: {loss: 100%}")
	require.Equal(t, scenarios.Inconclusive, r.Verdict)
	require.Contains(t, r.Detail, "the cluster did not serve within")
}
