package provoke

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSilentWins(t *testing.T) {
	s := newStory()
	s.deliver(s.answer(s.vote(1, 2, 1, position{}), true))
	s.entries(1, 2, 1, 0)
	s.deliver(s.answer(s.vote(1, 2, 2, position{}), false))
	late := s.answer(s.vote(1, 2, 3, position{}), true)
	request := s.vote(1, 2, 4, position{})
	s.deliver(late)
	require.Zero(t, s.silentWins(0), "a heartbeat, a refusal and a late vote")

	s.deliver(s.answer(request, true))
	s.deliver(s.answer(s.vote(1, 3, 4, position{}), true))
	s.entries(1, 2, 5, 0)
	require.Equal(t, 1, s.silentWins(0))
}
