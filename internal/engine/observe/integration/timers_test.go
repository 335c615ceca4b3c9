package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

const (
	lostLeader = "duration: 8s\ntimeline:\n  - {during: 3s..6s, crash: leader}\n"
	late       = "promises/election-late"
)

// slowTimers returns a Raft whose election timeouts are five times the configured ones.
func slowTimers() *subject.Subject {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		o.Timeouts.ElectionMin *= 5
		o.Timeouts.ElectionMax *= 5
		return replica.New(o)(id, env)
	}
	return &subject.Subject{Name: "slow", Boot: boot}
}

func TestWrongTimerFailsOnlyWithDeclaredBounds(t *testing.T) {
	o := scenarios.Options{Subject: slowTimers()}
	r := scenariotest.Play(t, lostLeader, o)
	require.Equal(t, scenarios.Pass, r.Verdict)
	require.Len(t, r.Deviations, 1)
	require.Equal(t, late, r.Deviations[0].ID)

	o.Subject.ExactTimers = true
	r = scenariotest.Play(t, lostLeader, o)
	require.Equal(t, scenarios.Violation, r.Verdict)
	require.Equal(t, late, r.ID)
	require.Empty(t, r.Deviations)

	o.Subject.Unjudged = []string{"promises/timers"}
	r = scenariotest.Play(t, lostLeader, o)
	require.Equal(t, scenarios.Pass, r.Verdict)
	require.Empty(t, r.Deviations)
	require.Contains(t, r.NotJudged, "promises/timers: the subject does not guarantee it")
}

func TestSelectedWarningIsExplained(t *testing.T) {
	f, o := scenariotest.Parse(t, lostLeader), scenarios.Options{Subject: slowTimers(), Failure: late}
	r := f.Run(1, o)
	require.True(t, r.Finding.Warning)
	x := f.Again(&r, o).Explain()
	require.Contains(t, x.Summary, "election timer")
	require.Contains(t, x.Summary, "after its boot")
}

func TestOutageTakesPrecedenceOverItsTimer(t *testing.T) {
	f := scenariotest.Parse(t, lostLeader+"expect:\n  - {by: 3700ms, leader: elected}\n")
	o := scenarios.Options{Subject: slowTimers()}
	o.Subject.ExactTimers = true
	r := f.Run(1, o)
	require.Equal(t, "leader-elected", r.Property)
	require.NotEmpty(t, r.Deviations)
	require.Equal(t, late, r.Deviations[0].ID)
	x := f.Again(&r, o).Explain()
	require.Regexp(t, `earlier, n\d is not seen as a candidate`, x.Summary, x.Text())
}

func TestSilentClusterShowsItsOverdueTimers(t *testing.T) {
	text := "duration: 1s\nexpect:\n  - {by: 700ms, leader: elected}\n"
	r := scenariotest.Play(t, text, scenarios.Options{Subject: slowTimers()})
	require.Len(t, r.Deviations, 1)
	require.Equal(t, late, r.Deviations[0].ID)
}
