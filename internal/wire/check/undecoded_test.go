package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestUndecodedRepliesProveNothing(t *testing.T) {
	for undecoded, want := range map[wire.Kind]string{
		wire.VoteReply: "not-acknowledged", wire.AppendReply: "minority-leader",
	} {
		c := newCluster()
		c.Dialect.Fields[undecoded] = 0
		c.pass(ask(1, 2, 1, 0, 0))
		c.pass(appends(1, 2, 1, 0, 0, 0, 1))
		c.pass(appends(1, 2, 1, 1, 1, 1))
		require.Equal(t, []string{want}, c.codes, undecoded)
	}
}
