package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/driver/drivertest"
	"raftsim/internal/engine/trace"
)

func TestSilentLeadersAndNearMisses(t *testing.T) {
	var none trace.Position
	idle := func(s *drivertest.Story, _ int64) { s.Time += time.Second }
	// n1 wins a term, the case tells of its leadership, and n2 campaigns.
	for name, c := range map[string]struct {
		terms int64
		lead  func(s *drivertest.Story, term int64)
		want  bool
	}{
		"no message": {3, idle, true},
		"only twice": {2, idle, false},
		"one message": {3, func(s *drivertest.Story, term int64) { s.Entries(1, 2, term, 0); idle(s, 0) },
			true},
		"heartbeats to another node": {3, func(s *drivertest.Story, term int64) { idle(s, 0); s.Entries(1, 3, term, 0) },
			false},
		"early campaign": {3, func(s *drivertest.Story, _ int64) { s.Time += time.Second / 2 }, false},
		"deposed": {3, func(s *drivertest.Story, term int64) {
			s.Deliver(s.Vote(3, 1, term+1, none))
			idle(s, 0)
		}, false},
		"restarted": {3, func(s *drivertest.Story, _ int64) { s.Reboots[1]++; idle(s, 0) }, false},
		"early campaigns in between": {5, func(s *drivertest.Story, term int64) {
			s.Time += time.Duration(term%3) * time.Second
		}, true},
		"heartbeats in between": {5, func(s *drivertest.Story, term int64) {
			idle(s, 0)
			if term == 6 {
				s.Entries(1, 2, term, 0)
			}
		}, false},
	} {
		s := drivertest.NewStory()
		for term := int64(2); term <= 2*c.terms; term += 2 {
			s.Deliver(s.Answer(s.Vote(1, 2, term, none), true))
			s.Deliver(s.Answer(s.Vote(1, 3, term, none), true))
			c.lead(s, term)
			s.Vote(2, 3, term+1, none)
		}
		require.Equal(t, c.want, s.SilentLeaders(s.Since(0, s.Wins)) != nil, name)
	}
}

func TestRefusalsAndLateVotesWinNothing(t *testing.T) {
	s := drivertest.NewStory()
	s.Deliver(s.Answer(s.Vote(1, 2, 2, trace.Position{}), false))
	late := s.Answer(s.Vote(1, 2, 3, trace.Position{}), true)
	s.Vote(1, 2, 4, trace.Position{})
	s.Deliver(late)
	require.Empty(t, s.Since(0, s.Wins))
}

func TestOnlyAHeartbeatWithoutAPositionIsBare(t *testing.T) {
	s := drivertest.NewStory()
	bare := func(ok bool, prev int64, terms ...int64) bool {
		s.Answer(s.Entries(1, 2, 1, prev, terms...), ok)
		return acceptsBareHeartbeat(s.Trace, s.Latest())
	}
	require.True(t, bare(true, 0))
	require.False(t, bare(true, 5), "the follower may have skipped the check of its log")
	require.False(t, bare(true, 0, 1) || bare(false, 0))
}
