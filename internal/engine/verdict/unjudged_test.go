package verdict_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

// A Raft that shows nothing is judged by what its clients see; what could not be judged is named, and is no violation.
func TestWhatIsNotShownIsNotJudged(t *testing.T) {
	o := scenarios.Options{Subject: &subject.Subject{Name: "closed", Boot: scenariotest.ClosedBoot}}
	const crash = "duration: 6s\ntimeline: [{during: 2s..4s, crash: leader}]\nexpect: [{always: safety}, {history: linearizable}, {by: 2s, leader: elected}, {by: 4s, leader: elected}, {replicas: identical}]"
	r := scenariotest.Play(t, crash+scenariotest.Writers, o)
	require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
	require.Contains(t, r.NotJudged, "election-safety: nodes do not report their roles")
	require.Contains(t, r.NotJudged, "replicas-identical: nodes do not report their stored data")
	require.NotContains(t, strings.Join(r.NotExercised, "\n"), "crash", "its answers identify the leader")

	r = scenariotest.Play(t, "duration: 2s\nexpect: {by: 1s, leader: elected}", o)
	require.Equal(t, scenarios.Inconclusive, r.Verdict, r.Line())
	require.Contains(t, r.NotJudged,
		"leader-elected: its nodes do not report their roles, and no write identified a leader")

	r = scenariotest.Play(t, "duration: 6s\ntimeline: [{during: 2s..6s, crash: [n1, n2]}]\nexpect: [{by: 5s, leader: elected}, {during: 3s..4s, commits: == 0}]"+scenariotest.Writers, o)
	require.Equal(t, scenarios.Violation, r.Verdict, r.Line())
	require.Contains(t, r.Line(), "expected a leader by 5s, but no write has succeeded since ")
	require.Contains(t, r.NotJudged, "counts: its nodes do not report commits")

	r = scenariotest.Play(t, crash+scenariotest.Writers, scenarios.Options{})
	require.Empty(t, r.NotJudged)
}

// A single node sends no messages: there is nothing of them that could not be judged.
func TestANodeAloneIsJudgedInFull(t *testing.T) {
	require.Empty(t, scenariotest.Play(t, "duration: 2s\ncluster: {nodes: 1}"+scenariotest.Writers, scenarios.Options{}).NotJudged)
}

// A Raft that shows its messages to nobody is still held to all but the specification.
func TestUnjudgedOfASubject(t *testing.T) {
	o := scenarios.Options{Subject: &subject.Subject{Name: "other", Unjudged: []string{"monotonic"}, Boot: func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		return replica.New(o)(id, env)
	}}}
	skipped := scenariotest.Play(t, "duration: 1s", o).NotJudged
	require.Equal(t, "monotonic: the subject does not guarantee it", skipped[0])
	for _, line := range skipped[1:] {
		require.Regexp(t, "^promises/", line)
	}
}
