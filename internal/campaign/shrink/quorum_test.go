package shrink_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/scenariotest"
	"raftsim/internal/campaign/shrink"
	"raftsim/internal/model/script"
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
