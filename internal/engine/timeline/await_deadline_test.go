package timeline_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/scenarios"
)

func runTimeline(t *testing.T, seed uint64, entries string) scenarios.Result {
	t.Helper()
	f, err := scenarios.Parse("t.yaml", []byte("name: t\nduration: 9s\ncluster: {nodes: 4}\ntimeline:"+entries))
	require.NoError(t, err)
	return f.Run(seed, scenarios.Options{})
}

func TestAwaitedDeadlineIsExact(t *testing.T) {
	for seed := uint64(1); seed <= 5; seed++ {
		for delay, campaigns := range map[string]bool{"999us": false, "1001us": true} {
			r := runTimeline(t, seed, `
  - {at: 0s, clock: {drift: 10%}}
  - {at: 2s, await: {name: node, nodes: follower}}
  - {after: node, await: {name: due, event: deadline, before: 1ms, nodes: node(node)}}
  - {after: node, await: {name: campaign, event: campaign}}
  - {after: due, delay: `+delay+`, await: {name: end}}
  - {after: node, delay: 1s, for: 2s, until: end, hold: {from: all, to: node(node)}}`)
			require.Contains(t, r.Observed, "due")
			require.Equal(t, campaigns, slices.Contains(r.Observed, "campaign"), "seed %d, %s", seed, delay)
		}
	}
}

func TestOutageExcludesTheTimeThatFaultsForce(t *testing.T) {
	for _, fault := range []string{"crash: leader", "partition: [leader, rest]"} {
		m := runTimeline(t, 1, " [{during: 2s..6s, "+fault+"}]").Measurements
		require.Equal(t, 2*time.Second, m.OutageAt, fault)
		require.Equal(t, m.Failover, m.Outage, fault)
	}
	for _, fault := range []string{
		"crash: all", "crash: leader}, {during: 2s..6s, cut: {from: all, to: all, messages: [RequestVote]}",
		"crash: leader}, {during: 2s..6s, network: {loss: 99%}",
		"partition: [[n1, n2], [n3, n4]]}, {during: 2s..3s, crash: leader",
	} {
		m := runTimeline(t, 1, " [{during: 2s..6s, "+fault+"}]").Measurements
		require.Greater(t, m.Failover, 4*time.Second, fault)
		require.Equal(t, m.Failover-4*time.Second, m.Outage, fault)
	}
}
