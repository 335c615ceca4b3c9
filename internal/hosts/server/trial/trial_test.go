package trial

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft"
	"raftsim/raft/replica"
	"raftsim/sim"
)

func TestRunForEndsOnTimeAfterCancelledEvent(t *testing.T) {
	d := &Trial{ctx: t.Context(), world: sim.New(sim.Config{Seed: 1})}
	defer d.world.Close()
	d.world.AddNode(func(_ raft.NodeID, env sim.Env) (sim.Process, error) {
		env.SetTimer(replica.TimerElection, time.Second/2)
		d.world.At(time.Second/4, func() { env.StopTimer(replica.TimerElection) })
		return struct{ sim.Process }{}, nil
	})
	d.world.At(time.Hour, func() {})
	require.True(t, d.RunFor(time.Second))
	require.Equal(t, time.Second, d.world.Now())
}
