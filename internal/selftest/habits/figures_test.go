package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/scenarios"
)

// In the window, a commit needs n3, whose last matching entry the leader is still searching for.
func TestWindowWithoutCommitsIsMeasuredDuringARepair(t *testing.T) {
	file, err := scenarios.Parse("repair.yaml", []byte(`
name: repair
duration: 9s
cluster: {nodes: 3, pre_vote: true}
network: {latency: 20ms}
clients: {count: 20, rate: 10/s, mix: {put: 100%}}
timeline:
- {at: 0s, timeout: n1}
- {during: 1s..6s, crash: [n3]}
- {during: 5s..6s, crash: [n1]}
- {during: 5s..8500ms, crash: [n2]}
expect: {during: 7s..8s, commits: "> 0"}`))
	require.NoError(t, err)
	o := scenarios.Options{Subject: (stepBack | preVote).stepped().Subject()}
	verdict.MarkShipped(&o, verdict.Shipped{BuiltIn: true})
	for seed := uint64(1); seed <= 3; seed++ {
		r := file.Run(seed, o)
		require.Equal(t, scenarios.Pass, r.Verdict, r.Line())
		require.Contains(t, strings.Join(r.NotJudged, "\n"), "but there were 0")
	}
}

// Under load, a follower acknowledges one entry while it is writing the next. That is no repair, and excuses nothing,
// whether it follows the current leader or a deposed one.
func TestWindowWithoutCommitsFailsWhileFollowersKeepUp(t *testing.T) {
	for _, faults := range []string{
		"{during: 900ms..2500ms, cut: {from: [n3, n4, n5], to: n1}}",
		"{during: 500ms..2500ms, partition: [[n1, n2], rest]}, {at: 510ms, timeout: n3}, " +
			"{during: 900ms..2500ms, cut: {from: n5, to: n3}}",
	} {
		file, err := scenarios.Parse("stall.yaml", []byte(`
name: stall
duration: 3s
cluster: {nodes: 5, disk_sync: 20ms}
clients: {count: 20, rate: 50/s, mix: {put: 100%}, timeout: 50ms}
timeline: [{at: 0s, timeout: n1}, `+faults+`]
expect: {during: 1200ms..2s, commits: "> 0"}`))
		require.NoError(t, err)
		o := scenarios.Options{Subject: habits(0).stepped().Subject()}
		verdict.MarkShipped(&o, verdict.Shipped{BuiltIn: true})
		require.Equal(t, verdict.StallID, file.Run(1, o).ID, faults)
	}
}
