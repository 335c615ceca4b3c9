package check

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

func TestRewoundCopyHasTheStateOfItsMoment(t *testing.T) {
	c := newCluster()
	c.replicated()
	recording := c.Record()
	campaign := func(inputs int) (codes []string) {
		copied := recording.Rewind(inputs)
		copied.Report = func(k *failure.Kind, _ failure.Fields, _ ...raftdef.NodeID) { codes = append(codes, k.Code) }
		copied.Sent(0, ask(2, 3, 2, 2, 1))
		return codes
	}
	c.granted(appends(1, 2, 1, 2, 1, 0, 1))
	acknowledged := recording.Len()
	c.restart(2)
	c.Erased(2)
	c.MembersChanging()
	recording.Stop()
	c.restart(3)

	require.Equal(t, acknowledged+3, recording.Len())
	require.Equal(t, []string{"entry-deleted"}, campaign(acknowledged))
	require.Equal(t, []string{"entry-forgotten"}, campaign(acknowledged+1))
	require.Empty(t, campaign(acknowledged+2))
	require.Empty(t, campaign(0))
	require.False(t, recording.Rewind(recording.Len()).QuorumsChecked())
	require.Empty(t, c.codes)
	require.Nil(t, c.terms.find(2), "the copies leave the original alone")
}

func TestFoundingEntryIsNoChange(t *testing.T) {
	configuration := func(prev int64, digest uint64) *wire.Message {
		m := command(appends(1, 2, 1, prev, 1, 0, 1), digest, false)
		m.Entries[0].Configuration = true
		return m
	}
	for _, allVote := range []bool{true, false} {
		c := newCluster()
		c.Dialect.AllVoteFirst = allVote
		c.granted(ask(1, 2, 1, 0, 0))
		c.granted(configuration(0, 7))
		c.granted(configuration(1, 7))
		require.Equal(t, allVote, c.QuorumsChecked())
		c.granted(configuration(2, 8))
		require.False(t, c.QuorumsChecked())
	}
}

func TestNoticeOfALaterTermAcknowledgesNothing(t *testing.T) {
	for term, want := range map[int64][]string{1: nil, 2: {"not-acknowledged"}} {
		c := newCluster()
		c.granted(ask(1, 2, 1, 0, 0))
		c.pass(appends(1, 2, 1, 0, 0, 0, 1))
		c.pass(&wire.Message{Kind: wire.AppendReply, From: 2, To: 1, Has: wire.HasTerm, Term: term})
		c.send(appends(1, 3, 1, 1, 1, 1))
		require.Equal(t, want, c.codes)
	}
}
