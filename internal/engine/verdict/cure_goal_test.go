package verdict

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestReplyWithoutAnOutcomeIsNoCatchUp(t *testing.T) {
	g := goalWatch{Goal: Goal{Kind: CatchUp, Node: 2}}
	reply := wire.Message{Kind: wire.AppendReply, From: 2, Request: &wire.Message{Kind: wire.Append, Index: 7}}
	g.noteReply(&reply, false)
	require.Zero(t, g.acknowledged)

	reply.Has, reply.OK = wire.HasOK, true
	g.noteReply(&reply, false)
	require.EqualValues(t, 7, g.acknowledged)
}
