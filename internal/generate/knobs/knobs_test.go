package knobs

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
)

func TestVaryFavorsNewCodeAndStaysLegal(t *testing.T) {
	all := []capability.Knob{
		{Name: "batch", Values: []string{"64", "1", "9"}, Favored: []string{"1"}, Same: true, Nodes: []raftdef.NodeID{1, 2, 3}},
		{Name: "segment", Values: []string{"big", "small"}, Nodes: []raftdef.NodeID{1, 2}},
	}
	caps, counts := capability.Set{Operator: &capability.Operator{Knobs: all}}, map[string]int{}
	for seed := range uint64(2000) {
		chosen := Vary(all, 3, seed, "test")
		require.NotEmpty(t, chosen)
		require.NoError(t, caps.CheckKnobs(chosen))
		for _, k := range chosen {
			counts[k.String()]++
		}
	}
	require.Len(t, counts, 5, "no default is set, and n3 does not receive segment")
	require.Positive(t, counts["n2.segment=small"])
	require.Greater(t, counts["batch=1"], 2*counts["batch=9"])
	require.Equal(t, "batch=1", Favored(all, 1).String())
}
