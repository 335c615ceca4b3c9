package generate

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/generate/faultmodel"
	"raftsim/internal/model/script"
	"raftsim/scenarios/subject"
)

func TestRareKeysAreFittedAndRoundTrip(t *testing.T) {
	faults := subject.AllFaults()
	for seed := range uint64(80) {
		original, skipped := rareKeys(seed, 0), faults[int(seed)%len(faults)]
		selected := Fit(original, seed, nil, Selection{Skip: []subject.Fault{skipped, subject.FaultCrash}})
		program := Fit(original, seed, serverSubject(subject.Membership), Selection{})
		for _, s := range []*script.Scenario{original, selected, program} {
			read, err := script.Read("rare.yaml", script.Format(s))
			require.NoError(t, err, "seed %d", seed)
			read.Notices = nil
			require.Equal(t, read, s, "seed %d", seed)
		}
		require.Nil(t, program.Network.Topology)
		require.NotContains(t, faultmodel.Injected(selected), skipped)
		if topology := selected.Network.Topology; topology != nil {
			for _, link := range topology.Links {
				require.NotContains(t, faultmodel.Faults(script.SetNetwork{Change: link.Change}), skipped)
			}
		}
		staysDown := slices.ContainsFunc(selected.Timeline, func(e script.Entry) bool {
			join, _ := e.Action.(script.Join)
			return join.Down
		})
		require.False(t, staysDown || selected.Cluster.Late > 0, "seed %d: no restart would start the node", seed)
	}
}

func TestSwarmReleasesSnapshotsOfTheBuiltInRaft(t *testing.T) {
	limits := map[int]int{}
	for seed := range uint64(200) {
		s := Swarm(seed, 0)
		limits[s.Cluster.MaxRetainedSnapshot]++
		if s.Cluster.MaxRetainedSnapshot == 0 {
			continue
		}
		read, err := script.Read("released.yaml", script.Format(s))
		require.NoError(t, err)
		require.Equal(t, s.Cluster, read.Cluster)
		require.Equal(t, s.Expect, read.Expect, "positions follow the added line")
		require.Zero(t, Fit(s, seed, serverSubject(), Selection{}).Cluster.MaxRetainedSnapshot)
	}
	require.Len(t, limits, 3, "the default, and two lower limits")
}
