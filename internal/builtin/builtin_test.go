package builtin

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/verdict"
	"raftsim/internal/model/inspect"
	"raftsim/internal/model/script"
	"raftsim/raft/nodeenv"
	"raftsim/raft/replica"
)

type otherRaft struct{ nodeenv.Process }

func (otherRaft) Observed() any { return "a method of that name is not enough" }

// A core that the testbed failed to recognize would run without the checks of its state.
func TestTestbedRunsAndSeesTheBuiltInRaft(t *testing.T) {
	sc, err := script.Read("idle.yaml", []byte("name: idle\nduration: 1s\n"))
	require.NoError(t, err)
	require.Equal(t, verdict.Error, verdict.Scenario("", sc, 1, verdict.Options{}, nil).Verdict)

	var node *replica.Replica
	o := verdict.Options{AtEnd: func(r *verdict.Run) { node = r.World().Process(1).(*replica.Replica) }}
	require.Equal(t, verdict.Pass, verdict.Scenario("", sc, 1, AsDefault(o), nil).Verdict)
	require.NotNil(t, inspect.CoreOf(node))
	require.NotNil(t, inspect.CoreOf(struct{ *replica.Replica }{node}))
	require.Nil(t, inspect.CoreOf(otherRaft{node}))
}
