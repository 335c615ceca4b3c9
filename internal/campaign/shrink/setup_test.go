package shrink_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/campaign/shrink"
	"raftsim/internal/model/script"
	"raftsim/internal/selftest/scenariotest"
)

func TestEntriesThatSetTheClusterUpAreNoFaults(t *testing.T) {
	for verb, c := range map[string]struct{ cluster, setup, isolated, expect string }{
		"join": {
			"nodes: 3", "{at: 1s, await: {name: w, nodes: leader}}, {after: w, join: n4}",
			"n4", "by: 2s, members: [n1, n2, n3, n4]",
		},
		"restart": {"late: 2", "{at: 1s, restart: n2}", "n2", `during: 2s..3s, commits: ">= 1"`},
		"transfer": {
			"nodes: 3", "{at: 1ms, timeout: n1}, {at: 1s, await: {name: w}}, {after: w, transfer: n3}",
			"n3", "by: 2s, leader: n3",
		},
		"timeouts": {
			"election_timeout: 4s..5s", "{at: 0s, timeouts: {election: 1s}, on: n3}",
			"n3", `by: 2s, elections: ">= 1"`,
		},
	} {
		t.Run(verb, func(t *testing.T) {
			f := scenariotest.Parse(t, fmt.Sprintf("duration: 3s\ncluster: {%s}\nclients: {count: 1}\ntimeline: [%s, "+
				"{during: 500ms..3s, partition: [[%s], rest]}, {during: 500ms..520ms, pause: n1}]\nexpect: {%s}",
				c.cluster, c.setup, c.isolated, c.expect))
			m, err := shrink.Shrink(f, 1, shrink.Options{Runs: 200})
			require.NoError(t, err)
			text := string(script.Format(m.Scenario))
			require.Contains(t, text, " partition: ")
			require.NotContains(t, text, " pause: ")
			if verb != "transfer" { // n3 may also win the first election
				require.Contains(t, text, " "+verb+": ")
			}
		})
	}
}

// Without the partition, the file would fail with any correct Raft.
func TestLeaderThatDoesNotStepDownKeepsItsFault(t *testing.T) {
	f := scenariotest.Parse(t, "duration: 3s\ntimeline: [{at: 1ms, timeout: n1}, {at: 1s, partition: [[n1], rest]}]\n"+
		"expect: {by: 2s, leader: stepped-down, on: n1}")
	for seed := range uint64(8) {
		_, err := shrink.Shrink(f, seed+1, shrink.Options{Runs: 30})
		require.ErrorContains(t, err, "without its faults too", "seed %d", seed+1)
	}
}
