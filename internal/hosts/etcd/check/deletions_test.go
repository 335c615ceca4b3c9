package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/hosts/etcd/api"
	"raftsim/raft/raftdef"
)

func TestShiftedDeletionsDiverge(t *testing.T) {
	watched := func(node raftdef.NodeID, e api.Event) *account { return &account{node: node, events: []api.Event{e}} }
	answered := func(node raftdef.NodeID) *account {
		return &account{node: node, op: &Op{Request: &api.Delete{Span: api.Span{Key: keyB}}}}
	}
	first, second := watched(1, deleted(keyA, 5)), watched(2, deleted(keyB, 5))
	again, restored := watched(1, deleted(keyB, 6)), watched(1, put(created(keyB, "v", 6)))
	for name, c := range map[string]struct {
		accounts map[int64][]*account
		want     *failure.Kind
	}{
		"shifted":      {map[int64][]*account{5: {first, second}, 6: {again}}, revisionsDiverge},
		"lost":         {map[int64][]*account{5: {first, second}}, revisionReused},
		"restored":     {map[int64][]*account{5: {first, second}, 6: {restored}, 7: {again}}, revisionReused},
		"two requests": {map[int64][]*account{5: {first, second, answered(2)}, 6: {again, answered(1)}}, revisionReused},
	} {
		require.Equal(t, c.want.Code, disagreement(5, first, second, c.accounts).Kind.Code, name)
	}
}
