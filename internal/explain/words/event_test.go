package words

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

// A core that is told of ticks stands for election by its one timer.
func TestWhichTimerRanOut(t *testing.T) {
	for _, fires := range []string{Tick(2), "n2's heartbeat timer fires"} {
		for change, says := range map[string]string{
			"becomes candidate of term 2": "n2's election timer fires",
			"becomes leader of term 1":    "n2's election timer fires",
			"starts a PreVote round":      "n2's election timer fires",
			"steps down in term 2":        fires,
		} {
			require.Equal(t, says, Standing(fires, change))
		}
	}
}

func TestUnknownSnapshotIndexIsLeftOut(t *testing.T) {
	m := &raftdef.Message{Kind: raftdef.MsgInstallSnapshot}
	require.NotContains(t, received(1, 2, m), "index")
	m.Install.Index = 7
	require.Contains(t, received(1, 2, m), "index 7")
}
