package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/driver/drivertest"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
	"raftsim/raft/kv"
)

func TestSlowRepliesHideAnIgnoredTerm(t *testing.T) {
	for delay, want := range map[time.Duration]bool{time.Millisecond: true, time.Second: false} {
		s := drivertest.NewStory()
		request := s.Deliver(s.Entries(1, 2, 1, 0))
		s.Time += delay
		s.Deliver(s.Send(&wire.Message{Kind: wire.AppendReply, From: 2, To: 1, Term: 2, Request: request}))
		require.Equal(t, want, noticesIgnoredReply(situation.New(s.Driver()), s.Latest()))
	}
}

func TestUnpairedSuccessMayAnswerALaterRequest(t *testing.T) {
	s := drivertest.NewStory()
	s.Vote(3, 2, 3, trace.Position{})
	s.Answer(s.Vote(1, 3, 2, trace.Position{}), false)
	asked, refusal := s.Events(2)[0], s.Latest()
	s.Send(&wire.Message{Kind: wire.AppendReply, From: 2, To: 1, Has: wire.HasOK | wire.HasIndex, OK: true, Index: 1})
	s.Deliver(s.Entries(1, 3, 2, 1, 2))
	d, appended := situation.New(s.Driver()), s.Latest()
	s.Paired = false
	s.Deliver(s.Entries(1, 2, 2, 1, 2))
	s.Vote(2, 3, 3, trace.Position{})
	s.Deliver(s.Entries(1, 2, 2, 1, 2))
	require.False(t, noticesOutdatedAck(d, s.Latest()), "n2 had received the entry in time")
	require.True(t, noticesOutdatedGrant(d, asked) && noticesOutdatedAck(d, appended))
	require.False(t, grantsOutdated(s.Trace, asked, refusal), "the control leaves the trace alone")
	s.Vote(1, 3, 3, trace.Position{})
	require.False(t, noticesOutdatedGrant(d, asked) || noticesOutdatedAck(d, appended))
}

func TestEarlyCampaignMustStartAnElection(t *testing.T) {
	s := drivertest.NewStory()
	s.Answer(s.Entries(1, 2, 4, 0), true)
	s.Time += time.Second
	noticed := func(*wire.Message) bool { return noticesEarlyCampaign(situation.New(s.Driver()), s.Latest()) }
	require.True(t, noticed(s.PreVote(2, 3, 4, trace.Position{})), "a pre-vote may carry the current term")
	require.False(t, noticed(s.Vote(2, 3, 4, trace.Position{})))
	require.True(t, noticed(s.PreVote(2, 3, 5, trace.Position{})) && noticed(s.Vote(2, 3, 5, trace.Position{})))
	require.False(t, noticed(s.PreVote(2, 3, 4, trace.Position{})), "this subject's pre-votes carry the next term")
}

func TestRepetitionMustShowInTheSubjectsValues(t *testing.T) {
	for _, c := range []struct {
		op            kv.Op
		before, after string
		want          bool
	}{
		{kv.Put, "a", "b", true}, {kv.Put, "a", `"b"`, false},
		{kv.Append, "a", "ab", true}, {kv.Append, "a", "a,b", false},
		{kv.Increment, "", "1", true}, {kv.Increment, "", "0", false},
	} {
		require.Equal(t, c.want, showsRepetition(c.op, "b", applyAgain(c.op, c.before, c.after)), c)
	}
}
