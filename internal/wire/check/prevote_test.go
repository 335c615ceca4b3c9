package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func preVoteOfN2(term, last, lastTerm int64) *wire.Message {
	m := ask(2, 3, term, last, lastTerm)
	m.Kind = wire.PreVote
	return m
}

func TestPreVoteAfterRestartShowsLostState(t *testing.T) {
	for name, test := range map[string]struct {
		request *wire.Message
		want    []string
	}{
		"intact":                 {preVoteOfN2(4, 2, 3), nil},
		"intact, in its term":    {preVoteOfN2(3, 2, 3), nil},
		"lost entry":             {preVoteOfN2(4, 1, 3), []string{"entry-forgotten"}},
		"lost term":              {preVoteOfN2(2, 2, 3), []string{"term-forgotten"}},
		"fields that are unused": {preVoteOfN2(0, 0, 0), nil},
	} {
		c := newCluster()
		c.granted(ask(1, 2, 3, 0, 0))
		c.granted(appends(1, 2, 3, 0, 0, 0, 3, 3))
		c.restart(2)
		c.send(test.request)
		require.Equal(t, test.want, c.codes, name)
	}
}

func TestPreVoteMayLackEntriesThatALeaderHasReplaced(t *testing.T) {
	for reached, want := range map[bool][]string{true: nil, false: {"entry-forgotten"}} {
		c := newCluster()
		c.granted(ask(1, 3, 1, 0, 0))
		c.granted(appends(1, 3, 1, 0, 0, 0, 1))
		c.granted(appends(1, 2, 1, 0, 0, 0, 1, 1))
		c.restart(1) // it had not saved the second entry
		c.granted(ask(3, 1, 2, 1, 1))
		if reached {
			c.pass(appends(3, 2, 2, 1, 1, 0, 2))
		}
		c.restart(2)
		c.send(preVoteOfN2(3, 1, 1))
		require.Equal(t, want, c.codes)
	}
}
