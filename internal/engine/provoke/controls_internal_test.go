package provoke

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

func TestFilesThatShowACompaction(t *testing.T) {
	type files = map[string]fileState
	idle, busy := fileState{size: 500, steady: true}, fileState{size: 500}
	for name, c := range map[string]struct {
		before, after files
		want          bool
	}{
		"shorter log":               {files{"log": busy}, files{"log": {size: 500 - minShrink}}, true},
		"cleared vote":              {files{"term": busy}, files{"term": {size: 490}}, false},
		"new snapshot":              {nil, files{"snapshots/2-40/state": busy}, true},
		"new segment":               {nil, files{"wal/2": busy}, false},
		"replaced snapshot":         {files{"snapshot": idle}, files{"snapshot": busy}, true},
		"untouched snapshot":        {files{"snapshot": idle}, files{"snapshot": idle}, false},
		"saved at every write":      {files{"snapshot": busy}, files{"snapshot": busy}, false},
		"database beside snapshots": {files{"snap/db": idle}, files{"snap/db": busy}, false},
	} {
		require.Equal(t, c.want, showsCompaction(c.before, c.after), name)
	}
}
