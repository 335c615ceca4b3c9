package provoke

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/raft/kv"
)

func TestSlowRepliesHideAnIgnoredTerm(t *testing.T) {
	for delay, want := range map[time.Duration]bool{time.Millisecond: true, time.Second: false} {
		s := newStory()
		request := s.deliver(s.entries(1, 2, 1, 0))
		s.now += delay
		s.deliver(s.send(&wire.Message{Kind: wire.AppendReply, From: 2, To: 1, Term: 2, Request: request}))
		require.Equal(t, want, noticesIgnoredReply(newTester(s.driver(t)), s.latest()))
	}
}

func TestUnpairedSuccessMayAnswerALaterRequest(t *testing.T) {
	s := newStory()
	s.vote(3, 2, 3, position{})
	s.answer(s.vote(1, 3, 2, position{}), false)
	asked, refusal := s.Events(2)[0], s.latest()
	s.send(&wire.Message{Kind: wire.AppendReply, From: 2, To: 1, Has: wire.HasOK | wire.HasIndex, OK: true, Index: 1})
	s.deliver(s.entries(1, 3, 2, 1, 2))
	d, appended := newTester(s.driver(t)), s.latest()
	s.paired = false
	s.deliver(s.entries(1, 2, 2, 1, 2))
	s.vote(2, 3, 3, position{})
	s.deliver(s.entries(1, 2, 2, 1, 2))
	require.False(t, noticesOutdatedAck(d, s.latest()), "n2 had received the entry in time")
	require.True(t, noticesOutdatedGrant(d, asked) && noticesOutdatedAck(d, appended))
	require.False(t, grantsOutdated(s.trace, asked, refusal), "the control leaves the trace alone")
	s.vote(1, 3, 3, position{})
	require.False(t, noticesOutdatedGrant(d, asked) || noticesOutdatedAck(d, appended))
}

func TestEarlyCampaignMustStartAnElection(t *testing.T) {
	s := newStory()
	s.answer(s.entries(1, 2, 4, 0), true)
	s.now += time.Second
	noticed := func(*wire.Message) bool { return noticesEarlyCampaign(newTester(s.driver(t)), s.latest()) }
	require.True(t, noticed(s.preVote(2, 3, 4, position{})), "a pre-vote may carry the current term")
	require.False(t, noticed(s.vote(2, 3, 4, position{})))
	require.True(t, noticed(s.preVote(2, 3, 5, position{})) && noticed(s.vote(2, 3, 5, position{})))
	require.False(t, noticed(s.preVote(2, 3, 4, position{})), "this subject's pre-votes carry the next term")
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
