package narrative

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

func TestSilentLeaderIsDescribedWithItsLastOutput(t *testing.T) {
	f := withTraffic(30, func(second int) []recording.Transmission {
		return map[int][]recording.Transmission{
			1: call(wire.Vote, recording.Transmission{}), 2: call(wire.Vote),
			3: call(wire.Append, recording.Transmission{}),
		}[second]
	})
	f.Nodes[0].States = []recording.State{
		{Up: true, Decoded: true, Shows: subject.ShowsNothing, Status: raftdef.Status{ID: 1, Role: raftdef.Leader, Term: 1}},
	}
	f.Output = []recording.Line{{Event: 4, Node: 1, Text: "cannot save"}, {Event: 5, Node: 1, Text: "raftsim: put"}}
	last := lastBeforeSilence(f.query, 1, time.Second, 30)
	require.Equal(t, "was a leader in term 1, but has sent no Raft message since 3s; it last logged, at 4s: cannot save",
		describeSilence(f.query, &f.Nodes[0].States[0], last, 30))
	require.Nil(t, lastBeforeSilence(f.query, 1, 10*time.Second, 30))
}
