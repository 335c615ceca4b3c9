package provoke

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
	"raftsim/raft"
)

func TestSuccessorLosesOnlyByGroundlessRefusals(t *testing.T) {
	voters := []raft.NodeID{1, 2, 3, 4}
	ask := func(s *story, id raft.NodeID) *wire.Message { return s.vote(2, id, 2, position{}) }
	for name, c := range map[string]struct {
		last func(*story)
		want []raft.NodeID
	}{
		"refused":     {func(s *story) { s.answer(ask(s, 4), false) }, voters[2:]},
		"granted":     {func(s *story) { s.answer(ask(s, 4), true) }, nil},
		"lost":        {func(s *story) { ask(s, 4) }, nil},
		"asked twice": {func(s *story) { s.answer(ask(s, 3), false) }, nil},
		"rival":       {func(s *story) { s.vote(4, 1, 2, position{}); s.answer(ask(s, 4), false) }, nil},
		"newer log":   {func(s *story) { s.answer(s.entries(1, 4, 1, 0, 1), true); s.answer(ask(s, 4), false) }, nil},
	} {
		s := newStory()
		s.answer(ask(s, 1), true)
		s.answer(ask(s, 3), false)
		c.last(s)
		require.Equal(t, c.want, blockingVoters(s.trace, s.Events(0), 2, voters), name)
		require.Nil(t, blockingVoters(s.trace, s.Events(0), 2, voters[:3]), name)
	}
}

func TestForgedRefusalLeavesTheTraceAlone(t *testing.T) {
	s := newStory()
	s.answer(s.vote(2, 3, 2, position{}), true)
	require.Equal(t, 1, requestsInVain(withRefusals(s.Events(0), 3), 3))
	require.Zero(t, requestsInVain(withRefusals(s.Events(0), 1), 3))
	require.Zero(t, requestsInVain(s.Events(0), 3))
}

func TestWrongWinNeedsACandidateOfThatTerm(t *testing.T) {
	s, won := newStory(), (&election{term: 2}).wonBy(1)
	require.False(t, noticesRequest(s.trace, 1, wire.Append, won))
	s.vote(1, 2, 2, position{})
	require.True(t, noticesRequest(s.trace, 1, wire.Append, won))
	s.vote(1, 2, 3, position{})
	require.False(t, noticesRequest(s.trace, 1, wire.Append, won))
}

func TestWrongCommitNeedsAStoredWriteAndOneLeader(t *testing.T) {
	require.True(t, groupWrite{handled: true, stored: true}.noticesCommit())
	for _, w := range []groupWrite{{handled: true}, {stored: true}, {handled: true, stored: true, replaced: true}} {
		require.False(t, w.noticesCommit(), "%+v", w)
	}
}

func TestSecondChangeShowsOnlyBeforeAPlainEntry(t *testing.T) {
	write := []wire.Entry{{Index: 5}}
	require.False(t, addsChange(write))
	require.True(t, addsChange(withChange(write, 4)))
	require.False(t, addsChange(withChange(nil, 4)))
	require.False(t, addsChange(withChange([]wire.Entry{{Index: 5, Configuration: true}}, 4)))
}
