package trial

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

func TestRunForEndsOnTimeAfterCancelledEvent(t *testing.T) {
	d := &Trial{ctx: t.Context(), world: sim.New(sim.Config{Seed: 1})}
	defer d.world.Close()
	d.world.AddNode(func(_ raftdef.NodeID, env sim.Env) (sim.Process, error) {
		env.SetTimer(nodeenv.TimerElection, time.Second/2)
		d.world.At(time.Second/4, func() { env.StopTimer(nodeenv.TimerElection) })
		return struct{ sim.Process }{}, nil
	})
	d.world.At(time.Hour, func() {})
	require.True(t, d.RunFor(time.Second))
	require.Equal(t, time.Second, d.world.Now())
}
