package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
	"raftsim/scenarios/subjects/small"
)

const isolatedLeader = `
duration: 7s
cluster: {check_quorum: true, pre_vote: true}
timeline:
  - {during: 1s..6s, partition: [leader, rest]}
`

func TestSkippedPromisesAreNamed(t *testing.T) {
	run := func(text string, unjudged ...string) scenarios.Result {
		core := subject.Stepped[*small.Message]{Name: "small", New: small.New, Unjudged: unjudged}
		return scenariotest.Play(t, text, scenarios.Options{Subject: core.Subject()})
	}
	scenariotest.RequireViolation(t, run(isolatedLeader), script.Promises, "still leads")
	require.Equal(t, []string{"promises: the subject does not guarantee it"}, run(isolatedLeader, "promises").NotJudged)
	require.Subset(t, run(isolatedLeader, "promises/check-quorum").NotJudged, []string{
		"promises/check-quorum: the subject does not guarantee it",
		"promises/pre-vote: no node sent a PreVote request",
	})
	require.Equal(t, scenarios.Pass, run(isolatedLeader+"  - {during: 1500ms..5800ms, pause: all}").Verdict)
	resumed := run(isolatedLeader + "  - {during: 2s..3s, pause: all}")
	scenariotest.RequireViolation(t, resumed, script.Promises, "still leads")
}

func TestCheckQuorumAppliesToProcesses(t *testing.T) {
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		o.CheckQuorum = false
		return replica.New(o)(id, env)
	}
	o := scenarios.Options{Subject: &subject.Subject{Name: "process", Boot: boot}}
	scenariotest.RequireViolation(t, scenariotest.Play(t, isolatedLeader, o), script.Promises, "still leads")
	o.Subject.Lacks = []string{subject.CheckQuorum}
	require.Equal(t, scenarios.Pass, scenariotest.Play(t, isolatedLeader, o).Verdict)
}
