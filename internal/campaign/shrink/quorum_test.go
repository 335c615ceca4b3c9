package shrink_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/kv"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/raft/replica"
	"raftsim/scenarios"
)

// keepsSilentNodes is a replica with a bug: it removes only nodes that it has heard from lately.
type keepsSilentNodes struct {
	*replica.Replica
	env   nodeenv.Env
	heard map[raftdef.NodeID]time.Duration
}

func bootKeepingSilentNodes(id raftdef.NodeID, env nodeenv.Env, o nodeenv.Options) (nodeenv.Process, error) {
	p, err := replica.New(o)(id, env)
	if err != nil {
		return nil, err
	}
	return &keepsSilentNodes{p.(*replica.Replica), env, map[raftdef.NodeID]time.Duration{}}, nil
}

func (k *keepsSilentNodes) Receive(from raftdef.NodeID, m nodeenv.Message) {
	k.heard[from] = k.env.Now()
	k.Replica.Receive(from, m)
}

func (k *keepsSilentNodes) Reconfigure(change *nodeenv.Change) error {
	for _, id := range change.Remove {
		if at, ok := k.heard[id]; id != k.Core().Status().ID && (!ok || k.env.Now() > at+300*time.Millisecond) {
			return raftdef.ErrTooEarly
		}
	}
	return k.Replica.Reconfigure(change)
}

// The last crash of each scenario leaves the buggy cluster without a majority. A correct Raft has finished its work by
// then, and must also finish it in the shrunk scenario, although the shrinker has no correct Raft to consult.
func TestShrinkingKeepsWorkBeforeLossOfMajority(t *testing.T) {
	const deadMember = `
duration: 5s
cluster: {nodes: 4}
timeline: [{at: 1s, crash: n4}, {at: 2s, remove: n4}, {at: 4s, crash: n3}]
`
	const lateCrashes = `
duration: 8s
clients: {count: 1, rate: 20/s}
timeline: [{at: 3s, crash: [n2, n3]}]
`
	slowStart := scenariotest.Breaking(scenariotest.Broken{
		OnRequest: func(b *scenariotest.Broken, _ nodeenv.ClientID, _ *kv.Request) bool {
			return b.Env.Now() < 3*time.Second
		},
	})
	noRemoval := scenarios.Options{Boot: bootKeepingSilentNodes}
	for name, c := range map[string]struct {
		text string
		bug  scenarios.Options
	}{
		"time of a removal":       {deadMember + "expect: [{by: end, members: [n1, n2, n3]}]", noRemoval},
		"removal and its cluster": {deadMember + "expect: [{by: end, leader: elected}]", noRemoval},
		"time of a count":         {lateCrashes + `expect: [{commits: ">= 30"}]`, slowStart},
	} {
		t.Run(name, func(t *testing.T) {
			original := scenariotest.Parse(t, c.text)
			m, err := shrink.Shrink(original, 1, shrink.Options{Run: c.bug, Runs: 200})
			require.NoError(t, err)
			fixed := parse(t, string(script.Format(shrink.Passing(m.Scenario, nil))))
			for seed := uint64(1); seed <= 30; seed++ {
				for _, f := range []scenarios.File{original, fixed} {
					r := f.Run(seed, scenarios.Options{})
					require.Equal(t, scenarios.Pass, r.Verdict, "seed %d: %s\n%s", seed, r.Line(), f.Source)
				}
			}
			require.Contains(t, string(m.Format()), "A correct Raft may need")
		})
	}
}

// The join costs the majority as soon as it is in the log, so the cluster never has time for the removal.
func TestChangeWithoutAMajorityIsNoTask(t *testing.T) {
	m := shrinkFirstFailure(t, `{duration: 6s, cluster: {check_quorum: true}, timeline: [{at: 1s, crash: n3},
{at: 2s, join: {nodes: n4, catch_up: false, start: false}}, {at: 3s, remove: n3}],
expect: [{by: 5s, leader: elected}]}`)
	require.NotContains(t, string(m.Format()), "remove: ")
}

func TestPromotionStillCommitsBeforeTheMajorityIsLost(t *testing.T) {
	m := shrinkFirstFailure(t, `{duration: 8s, cluster: {check_quorum: true},
timeline: [{at: 500ms, join: {nodes: n4, as: learner}}, {at: 2s, crash: n3}, {at: 3s, join: n4}, {at: 4s, pause: n4},
{at: 4500ms, remove: n3}], expect: [{by: 7s, members: [n1, n2, n4]}]}`)
	require.NotContains(t, m.Result.Detail, "learner", "%s", m.Format())
}

// A shorter loss of the majority would leave an outage that is mostly the client's own timeouts.
func TestLostMajorityStillExplainsTheOutage(t *testing.T) {
	m := shrinkFirstFailure(t, `{duration: 6s, cluster: {nodes: 3, late: 1}, clients: {count: 1},
timeline: [{at: 1s, crash: n2}, {at: 3s, restart: n3}], expect: [{downtime: "< 1s"}]}`)
	f := parse(t, string(m.Format()))
	res := f.Run(m.Seeds[0].First, scenarios.Options{})
	x := f.Again(&res, scenarios.Options{}).Explain()
	require.Contains(t, x.Summary, "because no node could reach a majority", "%s", m.Format())
}
