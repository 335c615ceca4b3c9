package main_test

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
)

func TestLongElectionTimeoutDelaysNoStart(t *testing.T) {
	tier.Require(t, tier.CI)
	t.Parallel()
	file := buildServer(t)
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	configurable := strings.NewReplacer("election_timeout:", "#",
		`"{dir}"]`, `"{dir}", "-election-min={election_ms}ms", "-election-max={election_max_ms}ms"]`)
	require.NoError(t, os.WriteFile(file, []byte(configurable.Replace(string(text))), 0o600))
	f := scenariotest.Parse(t, "duration: 4s\ncluster: {nodes: 3, election_timeout: 5s..10s}\nclients: {count: 0}\n"+
		"timeline: [{at: 2s, timeouts: {election: 60s..120s}, on: [n2, n3]}]")
	o := withFlags(t, file)
	for seed := range uint64(3) {
		var starts []time.Duration
		o.Log = func(at time.Duration, _ raftdef.NodeID, line string) {
			if strings.Contains(line, "starting in term") {
				starts = append(starts, at)
			}
		}
		f.Run(seed, o)
		require.Len(t, starts, 5)
		require.Less(t, starts[2], 600*time.Millisecond)
		require.Less(t, starts[4], 2300*time.Millisecond)
	}
}
