package progress_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/scenarios"
)

func TestAppendAtItsSizeLimitIsProgress(t *testing.T) {
	r := scenariotest.Play(t, `
duration: 3s
cluster: {nodes: 3, max_appended: 30B}
clients: {count: 1, rate: 20/s, keys: 1, mix: {append: 100%}}
timeline: [{during: 1s..2s, crash: follower}]
expect: [liveness: core]
`, scenarios.Options{})
	require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
}
