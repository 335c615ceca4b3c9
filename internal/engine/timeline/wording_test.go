package timeline_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
	"raftsim/sim"
)

// requireCleanPass runs a scenario, as Format writes it, with several seeds.
func requireCleanPass(t *testing.T, text string) {
	t.Helper()
	f, err := scenarios.Parse("test.yaml", script.Format(scenariotest.Parse(t, text).Scenario))
	require.NoError(t, err)
	for seed := range uint64(5) {
		r := f.Run(seed, scenarios.Options{})
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Empty(t, r.NotExercised)
		require.Empty(t, r.Unchecked)
	}
}

func TestLinkWordings(t *testing.T) {
	for action, want := range map[string]string{
		"cut: {to: n1}":                             "n2n1 n3n1 ",
		"cut: {from: n1}":                           "n1n2 n1n3 ",
		"cut: {to: [n1, n2]}":                       "n1n2 n2n1 n3n1 n3n2 ",
		"cut: {from: rest, to: [n1, n2]}":           "n3n1 n3n2 ",
		"hold: {from: rest, to: leader}":            "n2n1 n3n1 ",
		"network: {loss: 100%, to: leader}":         "n2n1 n3n1 ",
		"partition: [[n1, n3], [n2, n3]]":           "n1n2 n2n1 ",
		"partition: [[leader, n2], [leader, rest]]": "n2n3 n3n2 ",
		"partition: [[leader], [n1, n2]]":           "n1n2 n1n3 n2n1 n2n3 n3n1 n3n2 ",
	} {
		var blocked []string
		record := func(w *sim.World) {
			links := ""
			for i := range raftdef.NodeID(9) {
				if from, to := 1+i/3, 1+i%3; w.Impeded(from, to) || from != to && w.Link(from, to).Loss > 0 {
					links += from.String() + to.String() + " "
				}
			}
			blocked = append(blocked, links)
		}
		scenariotest.Play(t, "duration: 3s\ntimeline: [{at: 10ms, timeout: n1}, {during: 1s..2s, "+action+"}]",
			scenarios.Options{Start: func(w *sim.World) {
				w.At(1500*time.Millisecond, func() { record(w) })
				w.At(2500*time.Millisecond, func() { record(w) })
			}})
		require.Equal(t, []string{want, ""}, blocked, action)
	}
}

func TestLearnersAsSelectorAndExpectation(t *testing.T) {
	requireCleanPass(t, `
duration: 4s
timeline:
  - {at: 1s, join: {nodes: [n4, n5], as: learner}}
  - {at: 2s, crash: learners}
  - {at: 2500ms, restart: learner}
  - {at: 3s, restart: learners}
expect:
  - {by: 900ms, learners: none}
  - {by: 2s, members: [n1, n2, n3, n4, n5], learners: [n4, n5]}
  - {during: 1s..4s, elections: 0, restarts: "== 2"}
  - {by: end, leader: elected, replicas: identical, members: [n1, n2, n3], lag: 0}
  - learners: [n4, n5]`)
}

func TestDirectVoterCountsWhileDown(t *testing.T) {
	// The next leader needs the vote of n4, which has never heard of its membership.
	requireCleanPass(t, `
duration: 7s
clients: {count: 2}
timeline:
  - {at: 1s, join: {nodes: n4, catch_up: false, start: false}}
  - {at: 2s, crash: leader}
  - {at: 4s, restart: n4}
expect:
  - {by: 1500ms, members: [n1, n2, n3, n4]}
  - {during: 2100ms..4s, leader: none, commits: 0}
  - {leader: elected, replicas: identical, history: linearizable}`)
}

func TestOrdinaryJoinWaitsForDownNode(t *testing.T) {
	requireCleanPass(t, `
duration: 3s
timeline: [{at: 1s, join: {nodes: n4, start: false}}, {at: 2s, restart: n4}]
expect: [{by: 1900ms, learners: n4}, {members: [n1, n2, n3, n4]}]`)
}

func TestDirectVoterReplacesAndRejoins(t *testing.T) {
	requireCleanPass(t, `
duration: 5s
timeline:
  - {at: 1s, join: {nodes: [n4, n5], catch_up: false, instead_of: n1}}
  - {at: 3s, wipe: n4}
  - {at: 3s, join: {nodes: n4, catch_up: false}}
expect: {members: [n2, n3, n4, n5], replicas: identical}`)
}

func TestLinkFaultWithoutMessagesIsNotExercised(t *testing.T) {
	for action, reason := range map[string]string{
		"cut: {messages: RequestPreVote}":                 "cut: no message was dropped",
		"cut: {from: followers, to: followers}":           "cut: no message was dropped",
		"cut: {from: clients}":                            "cut: no message was dropped",
		"hold: {messages: RequestPreVote}":                "hold: no message was held",
		"network: {loss: 100%, messages: RequestPreVote}": "network: no message was lost, duplicated or reordered",
		"cut: {messages: AppendEntries}":                  "",
		"network: {loss: 100%, messages: AppendEntries}":  "",
	} {
		// The second entry drops other messages on the same links.
		r := scenariotest.Play(t, "duration: 3s\ntimeline: [{during: 1s..2s, "+action+"}, "+
			"{during: 900ms..1100ms, cut: {messages: AppendEntriesReply}}]", scenarios.Options{})
		if reason == "" {
			require.Empty(t, r.NotExercised, action)
		} else {
			require.Equal(t, []string{"line 3: " + reason}, r.NotExercised, action)
		}
	}
}

func TestMistimedJoinsAreNotExercised(t *testing.T) {
	for entries, advice := range map[string]string{
		"{at: 1s, join: {nodes: n4, start: false}}": "was not promoted",
		"{at: 0s, crash: n4}, {at: 1s, join: n4}":   "write join: {nodes: n4, start: false}",
	} {
		r := scenariotest.Play(t, "duration: 2s\ntimeline: ["+entries+"]", scenarios.Options{})
		require.Len(t, r.NotExercised, 1)
		require.Contains(t, r.NotExercised[0], advice)
	}
}

func TestJoinAtTheMomentOfTheWipeCommits(t *testing.T) {
	const text = "duration: 2s\ntimeline: [{at: 1s, wipe: n3}, {at: 1s, join: n3}]\nexpect: {members: [n1, n2, n3]}"
	r := scenariotest.Play(t, text, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
	require.Empty(t, r.NotExercised)
}

func TestAwaitedNodeAsExpectedLeader(t *testing.T) {
	file := func(await string) string {
		return "duration: 3s\ntimeline: [{at: 1s, await: {" + await + "}}]\nexpect: {during: 1s..3s, leader: node(a)}"
	}
	requireCleanPass(t, file("name: a, nodes: leader"))
	require.Equal(t, "other-leader", scenariotest.Play(t, file("name: a, nodes: follower"), scenarios.Options{}).Code)
	require.Len(t, scenariotest.Play(t, file("name: a, event: compact"), scenarios.Options{}).Unchecked, 1)
	_, err := script.Read("test.yaml", []byte("name: test\n"+file("name: b")))
	require.ErrorContains(t, err, `no await is named "a"`)
}

func TestSnapshotCrossesSlowOrLossyLink(t *testing.T) {
	for _, link := range []string{"bandwidth: 64KiB/s", "loss: 30%"} {
		requireCleanPass(t, `
duration: 8s
cluster: {snapshot_chunk: 16KiB}
clients: {rate: 0/s, keys: 1000, value_size: 4KiB, mix: {put: 100%}}
timeline:
  - {at: 1s, burst: 30}
  - {at: 3s, snapshot: all}
  - {at: 4s, network: {to: n4, `+link+`}}
  - {at: 4s, join: n4}
expect: {by: 8s, members: [n1, n2, n3, n4]}`)
	}
}

func TestPartitionOfCrashedNodesIsNotExercised(t *testing.T) {
	const file = "duration: 3s\nclients: {count: 1}\n" +
		"timeline: [{during: 1s..2s, partition: [n1, n2, n3]}, {during: 500ms..2500ms, crash: "
	r := scenariotest.Play(t, file+"all}]", scenarios.Options{})
	require.Equal(t, []string{"line 4: partition: no message was dropped"}, r.NotExercised)
	require.Empty(t, scenariotest.Play(t, file+"n1}]", scenarios.Options{}).NotExercised)
}
