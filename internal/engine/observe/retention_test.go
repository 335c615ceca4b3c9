package observe

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/raft/raftdef"
)

func TestOnlyAReplyLetsALeaderRetainItsLog(t *testing.T) {
	const term = 3
	for _, c := range []struct {
		m       raftdef.Message
		retains bool
	}{
		{raftdef.Message{Kind: raftdef.MsgInstallReply, Term: term}, true},
		{raftdef.Message{Kind: raftdef.MsgAppendReply, Term: term, AppendReply: raftdef.AppendReply{Match: 19}}, true},
		{raftdef.Message{Kind: raftdef.MsgAppendReply, Term: term, AppendReply: raftdef.AppendReply{Match: 20}}, false},
		{raftdef.Message{Kind: raftdef.MsgInstallReply, Term: term - 1}, false},
		{raftdef.Message{Kind: raftdef.MsgRequestPreVote, Term: term}, false},
		{raftdef.Message{Kind: raftdef.MsgReadIndex, Term: term}, false},
	} {
		var leader, follower Node
		leader.ID, follower.ID = 1, 2
		leader.Seen.Role, leader.Seen.Term, leader.Seen.LastIndex = raftdef.Leader, term, 20
		leader.noteChunk(follower.ID, &raftdef.Message{Kind: raftdef.MsgInstallSnapshot, Term: term}, time.Second)
		follower.heardBy(&leader, &c.m, 2*time.Second)
		require.Equal(t, c.retains, new(promises).mayRetain(&leader, &follower), "%v of term %d", c.m.Kind, c.m.Term)
	}
}
