package server_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
)

func TestShrinkKeepsTheAwaitThatAFailureNeeds(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	o := open(t, build(t, "journal")(journalFile), "-bug=remove-first")
	f := scenariotest.Parse(t, `
duration: 1s
clients: {count: 1, rate: 20/s, keys: 1, mix: {get: 70%, put: 30%}}
timeline:
  - {during: 100ms..200ms, stop: follower}
  - {at: 500ms, await: {name: step, event: file-remove}}
  - {at: 500ms, run: compact, on: leader}
  - {after: step, for: 10ms, disk: {unsynced: kept}}
  - {after: step, for: 10ms, crash: node(step)}
expect: [{history: linearizable}]
`)
	m, err := shrink.Shrink(f, 1, shrink.Options{Run: o, Runs: 40, Sound: shrink.Sound})
	require.NoError(t, err)
	text := string(m.Format())
	require.Contains(t, text, "event: file-remove")
	require.Regexp(t, `after: step\n.*\n? *crash: node\(step\)`, text)
	require.NotContains(t, text, "stop:")
	require.NotContains(t, text, "own Raft passes")
}
