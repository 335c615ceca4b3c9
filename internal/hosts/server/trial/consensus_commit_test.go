package trial

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestUncommittedEntryIsTheMissingStep(t *testing.T) {
	var c consensus
	q := &wire.Message{Kind: wire.Append, Has: wire.HasIndex | wire.HasCommit, Index: 4, Commit: 4}
	q.Entries = []wire.Entry{{}}
	c.sent(q)
	c.sent(&wire.Message{Kind: wire.AppendReply, Has: wire.HasOK, OK: true, Request: q})
	require.Regexp(t, "acknowledged index 5, .* has not passed 4", c.missingStep())
	c.sent(&wire.Message{Kind: wire.Append, Has: wire.HasCommit, Commit: 5})
	require.NotContains(t, c.missingStep(), "commit index")
}
