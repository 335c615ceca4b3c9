package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

func TestOnlyASecondVoteForTheKnownLeaderIsAWarning(t *testing.T) {
	heartbeat := func(c *cluster) { c.granted(appends(1, 3, 1, 0, 0, 0)) }
	for name, test := range map[string]struct {
		before func(*cluster)
		asks   raftdef.NodeID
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

func TestSecondVoteFromALaterTermIsAnOutdatedGrant(t *testing.T) {
	for name, test := range map[string]struct {
		voter raftdef.NodeID
		term  int64
		want  []string
	}{
		"later term": {2, 2, []string{"vote-for-earlier-term"}},
		"same term":  {2, 1, []string{"two-votes"}},
		"first vote": {4, 2, nil},
	} {
		c := newCluster()
		c.granted(ask(1, 2, 1, 0, 0))
		reply := answer(c.pass(ask(3, test.voter, 1, 0, 0)), true)
		reply.Term = test.term
		c.pass(reply)
		require.Equal(t, test.want, c.codes, name)
	}
}
