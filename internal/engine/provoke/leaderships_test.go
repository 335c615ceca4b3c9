package provoke

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestSilentLeadersAndNearMisses(t *testing.T) {
	var none position
	idle := func(s *story, _ int64) { s.now += time.Second }
	// n1 wins a term, the case tells of its leadership, and n2 campaigns.
	for name, c := range map[string]struct {
		terms int64
		lead  func(s *story, term int64)
		want  bool
	}{
		"no message":                 {3, idle, true},
		"only twice":                 {2, idle, false},
		"one message":                {3, func(s *story, term int64) { s.entries(1, 2, term, 0); idle(s, 0) }, true},
		"heartbeats to another node": {3, func(s *story, term int64) { idle(s, 0); s.entries(1, 3, term, 0) }, false},
		"early campaign":             {3, func(s *story, _ int64) { s.now += time.Second / 2 }, false},
		"deposed": {3, func(s *story, term int64) {
			s.deliver(s.vote(3, 1, term+1, none))
			idle(s, 0)
		}, false},
		"restarted": {3, func(s *story, _ int64) { s.reboots[1]++; idle(s, 0) }, false},
		"early campaigns in between": {5, func(s *story, term int64) {
			s.now += time.Duration(term%3) * time.Second
		}, true},
		"heartbeats in between": {5, func(s *story, term int64) {
			idle(s, 0)
			if term == 6 {
				s.entries(1, 2, term, 0)
			}
		}, false},
	} {
		s := newStory()
		for term := int64(2); term <= 2*c.terms; term += 2 {
			s.deliver(s.answer(s.vote(1, 2, term, none), true))
			s.deliver(s.answer(s.vote(1, 3, term, none), true))
			c.lead(s, term)
			s.vote(2, 3, term+1, none)
		}
		require.Equal(t, c.want, s.silentLeaders(s.since(0, s.wins)) != nil, name)
	}
}

func TestRefusalsAndLateVotesWinNothing(t *testing.T) {
	s := newStory()
	s.deliver(s.answer(s.vote(1, 2, 2, position{}), false))
	late := s.answer(s.vote(1, 2, 3, position{}), true)
	s.vote(1, 2, 4, position{})
	s.deliver(late)
	require.Empty(t, s.since(0, s.wins))
}

func TestOnlyAHeartbeatWithoutAPositionIsBare(t *testing.T) {
	s := newStory()
	bare := func(ok bool, prev int64, terms ...int64) bool {
		s.answer(s.entries(1, 2, 1, prev, terms...), ok)
		return acceptsBareHeartbeat(s.trace, s.latest())
	}
	require.True(t, bare(true, 0))
	require.False(t, bare(true, 5), "the follower may have skipped the check of its log")
	require.False(t, bare(true, 0, 1) || bare(false, 0))
}
