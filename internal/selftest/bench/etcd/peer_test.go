package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestWorkloadsCommitEveryProposal(t *testing.T) {
	const proposals = 2*keptEntries + 100 // enough to compact
	for name, run := range map[string]func(*cluster) error{"load": load(proposals), "lockstep": lockstep(proposals, 64)} {
		t.Run(name, func(t *testing.T) {
			c, err := newCluster(3)
			require.NoError(t, err)
			require.NoError(t, run(c))
			require.Equal(t, proposals, c.nodes[2].applied)
			require.NoError(t, c.verify())
			c.nodes[1].hash++
			require.Error(t, c.verify())
		})
	}
}

func TestRowComparesMedians(t *testing.T) {
	ours := []figures{{Commits: 9000}, {Commits: 1000}, {Workload: "w", Commits: 3000, Events: 7}}
	theirs := []figures{{Commits: 2000, Events: 8}}
	require.Equal(t, "| `w` | commits | 3,000 | 7 | 2,000 | 8 | 1.5× |", row(ours, theirs))
}
