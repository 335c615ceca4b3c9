package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/raft"
)

func TestOnlyASecondVoteForTheKnownLeaderIsAWarning(t *testing.T) {
	heartbeat := func(c *cluster) { c.granted(appends(1, 3, 1, 0, 0, 0)) }
	for name, test := range map[string]struct {
		before func(*cluster)
		asks   raft.NodeID
		want   []string
	}{
		"known leader":   {heartbeat, 1, []string{"second-vote-for-leader"}},
		"unknown leader": {func(*cluster) {}, 1, []string{"two-votes"}},
		"rival":          {heartbeat, 4, []string{"two-votes"}},
		"small cluster":  {func(c *cluster) { heartbeat(c); c.Warn = nil }, 1, []string{"two-votes"}},
		"rival afterwards": {
			func(c *cluster) { heartbeat(c); c.granted(ask(1, 3, 1, 0, 0)) }, 4,
			[]string{"second-vote-for-leader", "two-votes"},
		},
	} {
		c := newCluster()
		c.Warn = func(k *failure.Kind, f failure.Fields) { c.Report(k, f) }
		c.send(ask(3, 2, 1, 0, 0))
		c.replicated()
		test.before(c)
		c.granted(ask(test.asks, 3, 1, 0, 0))
		require.Equal(t, test.want, c.codes, name)
	}
}
