package membership

import (
	"testing"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/driver/drivertest"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

func TestSuccessorLosesOnlyByGroundlessRefusals(t *testing.T) {
	voters := []raftdef.NodeID{1, 2, 3, 4}
	ask := func(s *drivertest.Story, id raftdef.NodeID) *wire.Message { return s.Vote(2, id, 2, trace.Position{}) }
	for name, c := range map[string]struct {
		last func(*drivertest.Story)
		want []raftdef.NodeID
	}{
		"refused":     {func(s *drivertest.Story) { s.Answer(ask(s, 4), false) }, voters[2:]},
		"granted":     {func(s *drivertest.Story) { s.Answer(ask(s, 4), true) }, nil},
		"lost":        {func(s *drivertest.Story) { ask(s, 4) }, nil},
		"asked twice": {func(s *drivertest.Story) { s.Answer(ask(s, 3), false) }, nil},
		"rival":       {func(s *drivertest.Story) { s.Vote(4, 1, 2, trace.Position{}); s.Answer(ask(s, 4), false) }, nil},
		"newer log": {func(s *drivertest.Story) { s.Answer(s.Entries(1, 4, 1, 0, 1), true); s.Answer(ask(s, 4), false) },
			nil},
	} {
		s := drivertest.NewStory()
		s.Answer(ask(s, 1), true)
		s.Answer(ask(s, 3), false)
		c.last(s)
		require.Equal(t, c.want, blockingVoters(s.Trace, s.Events(0), 2, voters), name)
		require.Nil(t, blockingVoters(s.Trace, s.Events(0), 2, voters[:3]), name)
	}
}

func TestForgedRefusalLeavesTheTraceAlone(t *testing.T) {
	s := drivertest.NewStory()
	s.Answer(s.Vote(2, 3, 2, trace.Position{}), true)
	require.Equal(t, 1, requestsInVain(withRefusals(s.Events(0), 3), 3))
	require.Zero(t, requestsInVain(withRefusals(s.Events(0), 1), 3))
	require.Zero(t, requestsInVain(s.Events(0), 3))
}

func TestWrongWinNeedsACandidateOfThatTerm(t *testing.T) {
	s, won := drivertest.NewStory(), (&situation.Election{Term: 2}).WonBy(1)
	require.False(t, noticesRequest(s.Trace, 1, wire.Append, won))
	s.Vote(1, 2, 2, trace.Position{})
	require.True(t, noticesRequest(s.Trace, 1, wire.Append, won))
	s.Vote(1, 2, 3, trace.Position{})
	require.False(t, noticesRequest(s.Trace, 1, wire.Append, won))
}

func TestWrongCommitNeedsAStoredWriteAndOneLeader(t *testing.T) {
	require.True(t, driver.GroupWrite{Handled: true, Stored: true}.NoticesCommit())
	for _, w := range []driver.GroupWrite{{Handled: true}, {Stored: true}, {Handled: true, Stored: true, Replaced: true}} {
		require.False(t, w.NoticesCommit(), "%+v", w)
	}
}

func TestSecondChangeShowsOnlyBeforeAPlainEntry(t *testing.T) {
	write := []wire.Entry{{Index: 5}}
	require.False(t, addsChange(write))
	require.True(t, addsChange(withChange(write, 4)))
	require.False(t, addsChange(withChange(nil, 4)))
	require.False(t, addsChange(withChange([]wire.Entry{{Index: 5, Configuration: true}}, 4)))
}
