package verdict

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

func TestPrematureAnswerIsAnEffectOfItsCommit(t *testing.T) {
	answer := Failure{
		ID: "answer", Property: "committed-entries", Code: "answered-before-commit",
		Fields: failure.Fields{Node: 2, Index: 6},
	}
	remaining := func(code string, node raftdef.NodeID, index raftdef.Index) []Failure {
		later := Failure{ID: "later", Property: answer.Property, Code: code, After: []string{answer.ID}}
		later.Fields = failure.Fields{Node: node, Index: index}
		return withoutEffects([]Failure{answer, later})
	}
	one := remaining("not-acknowledged", 2, 6)
	require.Len(t, one, 1)
	require.Equal(t, "later", one[0].ID)
	require.Empty(t, one[0].After)
	require.Len(t, remaining("not-acknowledged", 3, 6), 2)
	require.Len(t, remaining("not-acknowledged", 2, 5), 2)
	require.Len(t, remaining("replaced", 2, 6), 2)
}
