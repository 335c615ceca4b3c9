package trial

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func TestFailedStartNamesTheFirstMissingStep(t *testing.T) {
	var c consensus
	require.Empty(t, c.missingStep())
	for _, step := range []struct {
		wire.Message
		want string
	}{
		{wire.Message{Kind: wire.Vote, Term: 1}, "all in term 1, got no reply"},
		{wire.Message{Kind: wire.Vote, Term: 2}, "2 vote requests in terms 1 to 2 got no reply"},
		{wire.Message{Kind: wire.VoteReply, Term: 2}, "got only refusals"},
		{wire.Message{Kind: wire.VoteReply, Term: 2, OK: true}, "no leader has sent an append"},
		{wire.Message{Kind: wire.Append, Term: 2}, "it has sent no entry"},
		{wire.Message{Kind: wire.AppendReply, Term: 2}, "rejected all its appends"},
		{wire.Message{Kind: wire.AppendReply, Term: 2, OK: true}, "it has sent no entry"},
		{wire.Message{Kind: wire.Append, Term: 2, Entries: []wire.Entry{{}}}, "accepted 1 appends and rejected 1"},
		{wire.Message{Kind: wire.Heartbeat, Term: 3}, "a leader was elected"},
		{wire.Message{Kind: wire.Heartbeat, Term: 4}, "a leader was elected"},
		{wire.Message{Kind: wire.Heartbeat, Term: 5}, "a leader was elected"},
		{wire.Message{Kind: wire.Heartbeat, Term: 5}, "a leader was elected"},
		{wire.Message{Kind: wire.Heartbeat, Term: 9}, "no leader lasts: there were 5, up to term 9"},
	} {
		c.sent(&step.Message)
		require.Contains(t, c.missingStep(), step.want)
	}
}

func TestOnlyAnsweredElectionsEndTheStartEarly(t *testing.T) {
	var c consensus
	for term := range int64(2 * hopelessTerms) { // the peers have not started yet
		c.sent(&wire.Message{Kind: wire.Vote, Term: term})
		c.sent(&wire.Message{Kind: wire.PreVoteReply, Term: 1})
	}
	require.False(t, c.hopeless())
	for term := range int64(hopelessTerms) {
		c.sent(&wire.Message{Kind: wire.VoteReply, Term: 2 + term})
	}
	require.True(t, c.hopeless())
}
