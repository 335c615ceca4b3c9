package assess

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/scenarios"
	"raftsim/scenarios/subject"
)

func TestDefaultSeedsFitTheBudget(t *testing.T) {
	file, err := scenarios.Parse("a.yaml", []byte("name: a\nduration: 10s\nseeds: 1..3\ncluster: {nodes: 3}\n"))
	require.NoError(t, err)
	for rate, want := range map[int64]uint64{0: 3, DefaultRunCalls / 60: 3, DefaultRunCalls / 50: 2, DefaultRunCalls: 1} {
		under := &subject.Subject{Declared: &capability.Set{Cluster: capability.Cluster{CallsPerSecond: rate}}}
		chosen := scenarios.Job{File: file, Seeds: file.Scenario.Seeds}
		jobs := []scenarios.Job{chosen, chosen, {File: file}}
		seeds, usual := fitToBudget(under, jobs)
		require.Equal(t, want, jobs[1].Seeds.Len())
		require.Nil(t, jobs[2].Seeds, "a file's own seeds stay")
		require.Equal(t, []uint64{want, 3}, []uint64{seeds, usual})
	}
}
