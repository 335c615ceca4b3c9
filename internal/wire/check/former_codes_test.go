package check

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOutdatedGrantKeepsItsFormerCode(t *testing.T) {
	for restarts, want := range map[bool]string{false: "two-votes", true: "two-votes-across-restart"} {
		c := newCluster()
		c.granted(ask(1, 2, 1, 0, 0))
		if restarts {
			c.restart(2)
		}
		reply := answer(c.pass(ask(3, 2, 1, 0, 0)), true)
		reply.Term = 2
		c.pass(reply)
		require.Equal(t, []string{"vote-for-earlier-term"}, c.codes)
		require.Equal(t, []string{"durable-promises/" + want}, c.fields[0].CodesWas)
	}
}
