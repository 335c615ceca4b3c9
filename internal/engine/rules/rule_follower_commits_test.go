package rules

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/driver/drivertest"
	"raftsim/internal/wire"
)

func TestLowCommitIndexIsProofOnlyAfterAnAcknowledgement(t *testing.T) {
	s := drivertest.NewStory()
	s.Habits.Heartbeat = 100 * time.Millisecond
	announce := func(commit int64) *wire.Message {
		s.Time += s.Habits.Heartbeat
		m := s.Entries(2, 3, 2, 1)
		m.Commit = commit
		return m
	}
	check := func(wantLearned, wantProof bool) {
		t.Helper()
		learned, proof := inheritedCommit(s.Trace, 0, 2, 1)
		require.Equal(t, wantLearned, learned)
		require.Equal(t, wantProof, proof != nil)
	}
	told := s.Entries(1, 2, 1, 0, 1)
	told.Commit = 1
	s.Answer(told, true)

	first := announce(0)
	announce(0)
	check(false, false)

	s.Deliver(s.Answer(first, true))
	require.False(t, noticesForgottenCommit(s.Trace, 0, 2, 1), "no append has followed the acknowledgement")
	announce(0)
	check(false, true)

	announce(1)
	check(true, false)
	require.True(t, noticesForgottenCommit(s.Trace, 0, 2, 1))
}
