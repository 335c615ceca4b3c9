package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRefusalOfAnOutdatedAppendShowsNoLoss(t *testing.T) {
	for _, test := range []struct {
		voted bool
		term  int64
		want  []string
	}{
		{true, 0, []string{"refused-without-term"}}, {true, 1, nil}, {true, 2, nil},
		{false, 0, nil}, {false, 1, []string{"entry-deleted"}},
	} {
		c := newCluster()
		c.replicated()
		if test.voted {
			c.granted(appends(1, 3, 1, 0, 0, 0, 1, 1))
			c.granted(ask(3, 2, 2, 2, 1))
		}
		refusal := answer(c.pass(appends(1, 2, 1, 2, 1, 0, 1)), false)
		refusal.Term = test.term
		c.send(refusal)
		require.Equal(t, test.want, c.codes, test)
	}
}
