package integration_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
)

// n1's heartbeats of term 1 reach n3 when it follows n2 in term 2. No node's own timer is due during the run.
const lateHeartbeats = `
name: late-heartbeats
duration: 2s
cluster: {nodes: 3, election_timeout: 10s..20s, heartbeat: 50ms}
timeline:
  - {at: 0s, timeout: n1}
  - {during: 500ms..1500ms, hold: {from: n1, to: n3}}
  - {at: 1s, timeout: n2}
`

func TestStaleMessageChangesNeitherRoleNorLeader(t *testing.T) {
	sc, err := script.Read("late.yaml", []byte(lateHeartbeats))
	require.NoError(t, err)
	run := func(onStale func(*scenariotest.Broken, raftdef.Message)) verdict.Result {
		boot := scenariotest.Breaking(scenariotest.Broken{OnReceive: func(b *scenariotest.Broken, m *raftdef.Message) bool {
			if m.Term < b.Core().Term() {
				onStale(b, *m)
			}
			return false
		}}).Boot
		o := verdict.Options{Without: "refinement"} // which knows the paper's messages, but not those of a variant
		verdict.SetBuiltIn(&o, boot, boot)
		return verdict.Scenario("", sc, 1, o, nil)
	}
	const want = "n3 is in term 2, but changes its role or leader on n1's message of term 1"
	for name, onStale := range map[string]func(*scenariotest.Broken, raftdef.Message){
		"role": func(b *scenariotest.Broken, _ raftdef.Message) { b.Core().ElectionTimeout(b.Env.Now()) },
		"leader": func(b *scenariotest.Broken, m raftdef.Message) {
			m.Term = b.Core().Term()
			require.NoError(t, b.Core().Step(b.Env.Now(), &m))
		},
	} {
		r := run(onStale)
		require.Contains(t, r.Line(), want, name)
	}
	ignored := 0
	r := run(func(*scenariotest.Broken, raftdef.Message) { ignored++ })
	require.Equal(t, verdict.Pass, r.Verdict, r.Line())
	require.Positive(t, ignored)
}
