package server_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/hosts/native/nativetest"
	"raftsim/internal/selftest/scenariotest"
	"raftsim/internal/util/tier"
	"raftsim/raft/raftdef"
	"raftsim/scenarios"
)

func TestEtcdKeepsRealTime(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI)
	nativetest.Require(t, "etcd", "--version")
	o := open(t, "etcd")
	t.Run("heartbeat", func(t *testing.T) { testEtcdHeartbeat(t, o) })
	t.Run("phases", func(t *testing.T) { testEtcdPhases(t, o) })
	t.Run("segments", func(t *testing.T) { testEtcdSegments(t, o) })
}

// logsHeartbeat matches the line in which etcd reports its heartbeat interval at each start.
var logsHeartbeat = regexp.MustCompile(`heartbeat(?: = |-interval":")(\d+ms)`)

func testEtcdHeartbeat(t *testing.T, o scenarios.Options) {
	for _, c := range []struct {
		key, want string
		warns     bool
	}{
		{", heartbeat: 100ms", "100ms", false},
		{", heartbeat: 200ms", "200ms", false},
		{", heartbeat: 201ms", "200ms", true},
		{"", "200ms", false},
	} {
		path, got := filepath.Join(t.TempDir(), "test.yaml"), ""
		text := "name: test\nduration: 400ms\ncluster: {nodes: 1, election_timeout: 1s..2s" + c.key + "}"
		require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
		f, err := scenarios.Load(path)
		require.NoError(t, err)
		o.Log = func(_ time.Duration, _ raftdef.NodeID, line string) {
			if match := logsHeartbeat.FindStringSubmatch(line); match != nil {
				got = match[1]
			}
		}
		warnings := strings.Join(f.Run(1, o).Warnings, "\n")
		require.Equal(t, c.want, got, c.key)
		require.Equal(t, c.warns, strings.Contains(warnings, "cluster.heartbeat has no effect"), warnings)
	}
}

func testEtcdPhases(t *testing.T, o scenarios.Options) {
	const tick, round = 2 * time.Second, 10 * time.Second
	f := scenariotest.Parse(t, `
duration: 23s
cluster: {nodes: 2, election_timeout: 10s..20s, heartbeat: 2s}
clients: {count: 0}
timeline:
  - {during: 9s..10s, crash: all}
  - {at: 20s, timeouts: {election: 12s..24s}}`)
	// widest holds the greatest distance between the two phases, for the first start and for each restart.
	widest := map[time.Duration]time.Duration{}
	for seed := range uint64(6) {
		starts := map[time.Duration][]time.Duration{}
		o.Log = func(at time.Duration, _ raftdef.NodeID, line string) {
			if logsHeartbeat.MatchString(line) {
				starts[at/round] = append(starts[at/round], at)
			}
		}
		f.Run(seed, o)
		for i, at := range starts {
			offset := (slices.Max(at) - at[0]) % tick
			widest[i] = max(widest[i], min(offset, tick-offset))
		}
	}
	require.Len(t, widest, 3)
	require.Greater(t, slices.Min(slices.Collect(maps.Values(widest))), tick/7, widest)
}

func testEtcdSegments(t *testing.T, o scenarios.Options) {
	// A write of 64 KiB needs few packets, unless the link has any loss at all.
	events := func(loss string) uint64 {
		r := scenariotest.Play(t, fmt.Sprintf(`
duration: 3s
network: {loss: %s}
clients: {count: 1, rate: 10/s, mix: {put: 100%%}, value_size: 64KiB, api: none}`, loss), o)
		requirePass(t, r)
		return r.Events
	}
	require.Greater(t, events("0.001%"), 2*events("0%"))
}
