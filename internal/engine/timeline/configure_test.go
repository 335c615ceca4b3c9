package timeline_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestOptionsApplyFromTheNextBoot(t *testing.T) {
	var boots []string
	boot := func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
		boots = append(boots, fmt.Sprint(id, " ", o.PreVote, " ", o.MaxEntries))
		return replica.New(o)(id, env)
	}
	r := scenariotest.Play(t, `
duration: 4s
cluster: {max_entries: 9}
timeline:
  - {at: 0s, configure: {pre_vote: true}, on: n2}
  - {during: 500ms..600ms, crash: n1}
  - {at: 1s, configure: {max_entries: 3}, on: [n1, n2]}
  - {during: 2s..2100ms, crash: all}
  - {at: 3s, configure: {pre_vote: false}}
  - {during: 3s..3100ms, crash: n2}
  - {at: 3s, configure: {max_entries: 3}, on: n2}`, scenarios.Options{Boot: boot})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Equal(t, []string{
		"n1 false 9", "n2 true 9", "n3 false 9", "n1 false 9", "n1 false 3", "n2 true 3", "n3 false 9", "n2 false 3",
	}, boots)
	require.Equal(t, []string{
		"line 9: configure: options apply at a boot, and n1 and n3 did not restart afterwards",
		"line 11: configure: the nodes already had these options",
	}, r.NotExercised)
}

func TestPromisesFollowEachNodesOptions(t *testing.T) {
	const text = `
duration: 5s
timeline:
  - {at: 0s, configure: {pre_vote: true, check_quorum: true}, on: n1}
  - {during: 1s..4s, partition: [n1, n2, n3]}`
	for _, ignored := range []bool{false, true} {
		under := &subject.Subject{Name: "mixed"}
		under.Boot = func(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
			if ignored { // n2 asks for pre-votes, which shows that the subject has them, and n1 does not
				o.PreVote = id == 2
			}
			return replica.New(o)(id, env)
		}
		r := scenariotest.Play(t, text, scenarios.Options{Subject: under})
		if ignored {
			scenariotest.RequireViolation(t, r, "promises", "n1")
		} else {
			require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		}
	}
}

func TestTimeoutCountsOnlyAtANodeThatCanCampaign(t *testing.T) {
	for nodes, reason := range map[string]string{
		"leader": "a leader has no election timer", "n4": "a node without a vote has no election timer",
		"follower": "", "[leader, follower]": "",
	} {
		text := "duration: 3s\ntimeline: [{at: 2s, timeout: " + nodes + "}]"
		if nodes == "n4" {
			text = "duration: 3s\ntimeline: [{at: 2s, timeout: n4}, {at: 1s, join: {nodes: n4, as: learner}}]"
		}
		r := scenariotest.Play(t, text, scenarios.Options{})
		if reason == "" {
			require.Empty(t, r.NotExercised)
			require.Contains(t, r.Faults, scenarios.Fault{Kind: "timeout", Asked: 1, Fired: 1})
		} else {
			require.Equal(t, []string{"line 3: timeout: " + reason}, r.NotExercised)
			require.Contains(t, r.Faults, scenarios.Fault{Kind: "timeout", Asked: 1})
		}
	}
}

func TestIgnoredTimeoutIsNoFault(t *testing.T) {
	const leased = "duration: 3s\ncluster: {check_quorum: true, reads: lease}\n"
	r := scenariotest.Play(t, leased+"timeline: [{at: 0s, timeout: n3}]", scenarios.Options{})
	require.Len(t, r.NotExercised, 1)
	require.Contains(t, r.NotExercised[0], "timeout: the node started no election; under a lease")
	require.Contains(t, r.Faults, scenarios.Fault{Kind: "timeout", Asked: 1, Refused: 1})

	for _, text := range []string{
		// The lease has ended by the time that the paused node handles the timeout.
		leased + "timeline: [{during: 1ms..2s, pause: all}, {at: 2ms, timeout: n3}]",
		// A second pre-vote changes neither the role nor the term.
		"duration: 3s\ncluster: {pre_vote: true}\ntimeline: [{at: 0s, timeout: n3}, {at: 1us, timeout: n3}]",
	} {
		require.Empty(t, scenariotest.Play(t, text, scenarios.Options{}).NotExercised, text)
	}
}
