package timers_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/timers"
	"raftsim/raft/raftdef"
)

func (b *bench) configure(preVote, checkQuorum bool) {
	b.Configure(timers.Settings{
		Timeouts: raftdef.Timeouts{ElectionMin: 150 * ms, ElectionMax: 300 * ms, Heartbeat: 50 * ms},
		PreVote:  preVote, CheckQuorum: checkQuorum, StepDown: 500 * ms,
	})
}

// leadsUnanswered leaves n1 as the leader of term 2, whose last reply came 50 ms and a time ago.
func leadsUnanswered(b *bench, d time.Duration) {
	b.wins()
	b.leads(time.Second, 50*ms, 2)
	b.leads(d, 50*ms)
}

func (b *bench) grantsPreVote() {
	b.Received(3, &raftdef.Message{Kind: raftdef.MsgRequestPreVote, Term: 2, PreVote: raftdef.PreVote{Campaign: 3}})
	b.Sent(3, &raftdef.Message{Kind: raftdef.MsgPreVoteReply, Term: 2, PreVoteReply: raftdef.PreVoteReply{Granted: true}})
}

func TestLeaderWithAQuorumAndACandidate(t *testing.T) {
	yieldsTo := func(m raftdef.Message) func(*bench) {
		return func(b *bench) {
			m.Term = 3
			b.Received(3, &m)
			b.becomes(raftdef.Follower, 3, raftdef.None, raftdef.None)
		}
	}
	vote := yieldsTo(raftdef.Message{Kind: raftdef.MsgRequestVote})
	transfer := yieldsTo(raftdef.Message{Kind: raftdef.MsgRequestVote, RequestVote: raftdef.RequestVote{Transfer: true}})
	preVote := yieldsTo(raftdef.Message{Kind: raftdef.MsgRequestPreVote, PreVote: raftdef.PreVote{Campaign: 4}})
	laterReply := func(b *bench) {
		b.receives(3, raftdef.MsgRequestVote, 3)
		yieldsTo(raftdef.Message{Kind: raftdef.MsgAppendReply})(b.after(ms))
	}
	for name, c := range map[string]struct {
		evidence             timers.Evidence
		preVote, checkQuorum bool
		act                  func(*bench)
		want                 string
	}{
		"vote":                     {timers.Exact, false, true, vote, "steps down for the candidate n3 only 50ms after"},
		"pre-vote":                 {timers.Exact, true, true, (*bench).grantsPreVote, "grants a pre-vote to the candidate"},
		"pre-vote of a later term": {timers.Exact, true, false, preVote, "steps down for"},
		"transfer":                 {timers.Exact, true, true, transfer, ""},
		"no check_quorum":          {timers.Exact, true, false, vote, ""},
		"no pre_vote":              {timers.Exact, false, true, (*bench).grantsPreVote, ""},
		"reply of a later term":    {timers.Exact, true, true, laterReply, ""},
		"another Raft":             {timers.State, true, true, vote, ""},
	} {
		b := newBench(t, c.evidence)
		b.configure(c.preVote, c.checkQuorum)
		leadsUnanswered(b, 0)
		c.act(b)
		if c.want == "" {
			require.Empty(t, b.codes, name)
		} else {
			require.Equal(t, []string{timers.LeaderSupportsCandidate.Code}, b.codes, name)
			require.Contains(t, b.detail, c.want, name)
		}
	}
}
