package explain

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/explain/narrative"
	"raftsim/raft/raftdef"
)

func TestHintConsidersWhoLeadsAfterARestart(t *testing.T) {
	for winner, want := range map[raftdef.NodeID]string{3: "only as the leader", 2: "threads of n1, n2 and n3"} {
		x := experiments{onset: &narrative.Onset{Node: 3, Leader: 1, Goal: verdict.Goal{Kind: verdict.CatchUp}}}
		restart := verdict.Experiment{Cure: verdict.Restart, Nodes: []raftdef.NodeID{1, 2, 3}}
		x.trials = []trial{{restart, verdict.Outcome{Tried: true, Recovered: true, Elected: winner}}}
		require.Contains(t, x.hint(), want)
	}
}
