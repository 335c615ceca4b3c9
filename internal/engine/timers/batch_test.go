package timers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/timers"
	"raftsim/raft/raftdef"
)

// newCoreBench returns a stepped core with leases that has just acknowledged its leader, n2.
func newCoreBench(t *testing.T) *bench {
	b := newBench(t, timers.State)
	b.Configure(timers.Settings{
		Timeouts: raftdef.Timeouts{ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms},
		Tick:     15 * ms, CheckQuorum: true, Lease: 100 * ms,
	})
	b.after(200*ms).receives(2, raftdef.MsgAppendEntries, 1)
	b.Sent(2, &raftdef.Message{Kind: raftdef.MsgAppendReply, Term: 1, AppendReply: raftdef.AppendReply{Success: true}})
	return b
}

func TestLaterTermInBatchEndsLease(t *testing.T) {
	for gap, want := range map[time.Duration][]string{0: nil, ms: {timers.VoteDespiteLeader.Code}} {
		b := newCoreBench(t)
		b.after(ms).receives(3, raftdef.MsgVoteReply, 2)
		b.after(gap).receives(3, raftdef.MsgRequestVote, 2)
		b.becomes(raftdef.Follower, 2, 3, raftdef.None)
		require.Equal(t, want, b.codes)
	}
}

func TestVoteHiddenInBatchRestartsTimer(t *testing.T) {
	for _, granted := range []bool{false, true} {
		b := newCoreBench(t)
		b.after(200 * ms).campaigns()
		b.after(ms).receives(2, raftdef.MsgRequestVote, 4)
		b.becomes(raftdef.Follower, 4, raftdef.None, raftdef.None)
		b.after(200*ms).receives(3, raftdef.MsgRequestVote, 5)
		b.after(0).receives(2, raftdef.MsgRequestVote, 6)
		b.becomes(raftdef.Follower, 6, raftdef.None, raftdef.None)
		b.Sent(3, &raftdef.Message{Kind: raftdef.MsgVoteReply, Term: 5, VoteReply: raftdef.VoteReply{Granted: granted}})
		b.Sent(2, &raftdef.Message{Kind: raftdef.MsgVoteReply, Term: 6})
		b.after(200 * ms).campaigns()
		require.Equal(t, granted, len(b.codes) == 0, b.codes)
	}
}

func TestCompactionDoesNotRepeatCampaign(t *testing.T) {
	b := newCoreBench(t)
	b.after(200*ms).Sent(2, &raftdef.Message{Kind: raftdef.MsgRequestPreVote, Term: 1})
	b.status[1].Base++
	b.becomes(raftdef.PreCandidate, 1, raftdef.None, raftdef.None)
	require.Empty(t, b.codes)
}
