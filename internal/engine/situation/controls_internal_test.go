package situation

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/checker"
	"raftsim/raft/kv"
)

func TestLostWriteMustContradictTheHistory(t *testing.T) {
	put := checker.Operation{Key: "k", Op: kv.Put, Value: "v", Call: 1, Return: 2}
	unanswered := checker.Operation{Key: "other", Op: kv.Put, Value: "w", Call: 3, Unknown: true}
	deletion := checker.Operation{Key: "k", Op: kv.Delete, Unknown: true}
	require.True(t, rejectsLostWrite([]checker.Operation{put, unanswered}, 2))
	require.False(t, rejectsLostWrite([]checker.Operation{unanswered}, 5))
	require.False(t, rejectsLostWrite([]checker.Operation{put, deletion}, 5))
}
