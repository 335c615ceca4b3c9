package explain_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

// endlessTransfer has a leader whose transfer cannot complete, and lasts beyond the end of the run.
const endlessTransfer = `
duration: 2s
cluster: {nodes: 3, election_timeout: 10s..20s, heartbeat: 50ms}
clients: {count: 2, rate: 50/s, mix: {put: 100%}}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 0s, cut: {messages: TimeoutNow}}
  - {at: 500ms, transfer: n2}
`

func TestRefusalsHaveTheNodesReason(t *testing.T) {
	for _, rest := range []string{
		`expect: [{during: 1s..2s, commits: "> 0"}]`,
		"  - {at: 1s, join: n4}\nexpect: [{by: 2s, members: [n1, n2, n3, n4]}]",
	} {
		x := scenariotest.Parse(t, endlessTransfer+rest).Explain(1, scenarios.Options{})
		require.Contains(t, x.Text(), raftdef.ErrTransferring.Error(), rest)
	}
}

func TestAcceptedChangeHasNoRefusal(t *testing.T) {
	x := scenariotest.Parse(t, `
duration: 2s
cluster: {nodes: 3, election_timeout: 300ms..400ms, heartbeat: 50ms}
timeline:
  - {at: 0s, timeout: n1}
  - {at: 0s, cut: {messages: TimeoutNow}}
  - {at: 500ms, transfer: n2}
  - {at: 510ms, join: n4}
expect: [{by: 2s, members: [n1, n2]}]`).Explain(1, scenarios.Options{})
	require.Contains(t, x.Summary, "n4")
	require.NotContains(t, x.Text(), "has refused")
}
