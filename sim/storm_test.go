package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// bouncer returns every message to its sender.
type bouncer struct {
	sim.Process
	env sim.Env
}

func (b bouncer) Receive(from raftdef.NodeID, m sim.Message) { b.env.Send(from, m) }

type bounce struct{}

func (bounce) Name() string { return "Bounce" }
func (bounce) Size() int    { return 1 }
func (bounce) Release()     {}

func TestMessageStormEndsAtTheSameEvent(t *testing.T) {
	run := func(progress func()) sim.EventID {
		w := sim.New(sim.Config{Link: sim.Link{Latency: sim.Range{Min: time.Millisecond, Max: time.Millisecond}}})
		for range 2 {
			w.AddNode(func(id raftdef.NodeID, env sim.Env) (sim.Process, error) {
				env.Send(3-id, bounce{})
				return bouncer{env: env}, nil
			})
		}
		w.OnProgress(progress)
		w.RunUntil(time.Hour)
		require.NotNil(t, w.Failure())
		require.Regexp(t, "message storm: .* Bounce from n[12]", w.Failure().Error())
		return w.Event()
	}
	reports := 0
	require.Equal(t, run(nil), run(func() { reports++ }))
	require.Greater(t, reports, 10_000)
}
