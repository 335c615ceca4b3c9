package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

// ovsdb's replies carry their result as text. Its followers then seemed never to catch up.
func TestFollowerPositionsNeedTheOutcomeOfReplies(t *testing.T) {
	d := &wire.Dialect{Paired: true}
	d.Fields[wire.Append] = wire.HasTerm | wire.HasIndex | wire.HasEntries
	d.Fields[wire.AppendReply] = wire.HasTerm
	logs, _ := ShowsIndexes(d)
	require.False(t, logs)

	d.Fields[wire.AppendReply] |= wire.HasOK
	logs, _ = ShowsIndexes(d)
	require.True(t, logs)
}
