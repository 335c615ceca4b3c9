package words

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

func TestHaltByACheckIsNotCalledACrash(t *testing.T) {
	gap := &failure.Error{Kind: failure.AppliedOutOfOrder, Fields: failure.Fields{Node: 1, Index: 5, Applied: 3}}
	for want, reason := range map[string]error{
		"raftsim stops n1, because n1 applied index 5 after index 3": gap,
		"n1 crashes": errors.New("exit status 2"),
	} {
		var last string
		w := sim.New(sim.Config{Hooks: sim.Hooks{Trace: func(e *sim.Event) { last = Event(e) }}})
		w.AddNode(func(_ raftdef.NodeID, env sim.Env) (sim.Process, error) {
			env.Halt(reason)
			return nil, reason
		})
		w.RunUntil(0)
		require.Equal(t, want, last)
	}
}
