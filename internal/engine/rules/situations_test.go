package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/engine/driver/drivertest"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
)

func situationsOf(s *drivertest.Story, classify situation.Classifier) (whats []string) {
	for _, e := range s.Events(0) {
		whats = append(whats, classify(s.Trace, e))
	}
	return slices.DeleteFunc(whats, func(what string) bool { return what == "" })
}

// Each situation comes with near misses, in which a node with the bug would have behaved like a correct one.
func TestSituationsAndNearMisses(t *testing.T) {
	var none trace.Position
	voted := func(s *drivertest.Story) { s.Answer(s.Vote(1, 3, 2, none), true) }
	followed := func(s *drivertest.Story) { s.Answer(s.Entries(1, 2, 1, 0, 1, 1), true) }
	short, long := outdatedRequest(shorterLog, shorter), outdatedRequest(longerLog, longer)
	for _, tc := range []struct {
		name     string
		classify situation.Classifier
		want     string
		tell     func(*drivertest.Story)
	}{
		{"second request", secondRequest, atVoter,
			func(s *drivertest.Story) { voted(s); s.Answer(s.Vote(2, 3, 2, none), false) }},
		{"second request, unanswered", secondRequest, "",
			func(s *drivertest.Story) { voted(s); s.Deliver(s.Vote(2, 3, 2, none)) }},
		{"second request, next term", secondRequest, "",
			func(s *drivertest.Story) { voted(s); s.Answer(s.Vote(2, 3, 3, none), true) }},
		{"same request again", secondRequest, "", func(s *drivertest.Story) { voted(s); voted(s) }},
		{"second request after a no-op", secondRequest, "", func(s *drivertest.Story) {
			voted(s)
			s.Answer(s.Entries(1, 3, 2, 0, 2), true)
			s.Answer(s.Vote(2, 3, 2, none), false)
		}},
		{"second request at a sticky follower", secondRequest, "", func(s *drivertest.Story) {
			s.Habits.PreVotes = true
			voted(s)
			s.Answer(s.Entries(1, 3, 2, 0), true)
			s.Answer(s.Vote(2, 3, 2, none), false)
		}},
		{"second request after a silence", secondRequest, atFollower, func(s *drivertest.Story) {
			s.Habits.PreVotes = true
			voted(s)
			s.Answer(s.Entries(1, 3, 2, 0), true)
			s.Time += 2 * time.Second
			s.Answer(s.Vote(2, 3, 2, none), false)
		}},
		{"second request after a restart", secondRequest, atRestartedVoter, func(s *drivertest.Story) {
			voted(s)
			s.Reboots[3]++
			s.Answer(s.Vote(2, 3, 2, none), false)
		}},
		{"restarted candidate that never led", secondRequest, "", func(s *drivertest.Story) {
			s.Vote(1, 3, 2, none)
			s.Reboots[1]++
			s.Answer(s.Vote(2, 1, 2, none), false)
		}},

		{"shorter log", short, shorterLog, func(s *drivertest.Story) {
			followed(s)
			s.Answer(s.Vote(3, 2, 2,
				trace.Position{Term: 1, Index: 1}), false)
		}},
		{"equal log", short, "", func(s *drivertest.Story) {
			followed(s)
			s.Answer(s.Vote(3, 2, 2,
				trace.Position{Term: 1, Index: 2}), true)
		}},
		{"shorter log at a rival", short, "", func(s *drivertest.Story) {
			followed(s)
			s.Vote(2, 1, 2, trace.Position{Term: 1, Index: 2})
			s.Answer(s.Vote(3, 2, 2, trace.Position{Term: 1, Index: 1}), false)
		}},
		{"longer log of the same term", long, "", func(s *drivertest.Story) {
			followed(s)
			s.Answer(s.Vote(3, 2, 2, trace.Position{Term: 1, Index: 3}), true)
		}},

		{"append beyond the log", mismatch(2, none), beyondLog, func(s *drivertest.Story) {
			followed(s)
			s.Answer(s.Entries(3, 2, 2, 3), false)
		}},
		{"append at the end of the log", mismatch(2, none), "", func(s *drivertest.Story) {
			followed(s)
			s.Answer(s.Entries(3, 2, 2, 2), true)
		}},
		{"append after a conflict", mismatch(1, trace.Position{Term: 1, Index: 1}), afterConflict, func(s *drivertest.Story) {
			followed(s)
			s.Answer(s.Entries(3, 1, 2, 2), false)
		}},
		{"append before a conflict", mismatch(1, trace.Position{Term: 1, Index: 1}), "", func(s *drivertest.Story) {
			followed(s)
			s.Answer(s.Entries(3, 1, 2, 1), true)
		}},

		{"late append", lateAppend(2), lateEntries, func(s *drivertest.Story) {
			late := s.Entries(1, 2, 1, 0, 1)
			followed(s)
			s.Answer(late, true)
		}},
		{"repeated append", lateAppend(2), repeatedAppend, func(s *drivertest.Story) { followed(s); followed(s) }},
		{"late append, repaired at once", lateAppend(2), repeatedAppend, func(s *drivertest.Story) {
			late := s.Entries(1, 2, 1, 0, 1)
			followed(s)
			s.Answer(late, true)
			followed(s)
		}},

		{"minority copy", minorityCopy, oneCopyShort, func(s *drivertest.Story) {
			s.Entries(1, 2, 1, 0)
			s.Entries(1, 2, 1, 0, 1)
			s.Entries(1, 2, 1, 0, 1)
		}},
		{"minority copy, commit not shown", minorityCopy, "", func(s *drivertest.Story) {
			s.Entries(1, 2, 1, 0)
			s.Entries(1, 2, 1, 0, 1)
		}},

		{"late acknowledgement", lateReply, lateAck, func(s *drivertest.Story) {
			reply := s.Answer(s.Entries(1, 2, 1, 0, 1), true)
			s.Entries(1, 2, 1, 0, 1, 1)
			s.Deliver(reply)
			s.Entries(1, 2, 1, 1, 1)
		}},
		{"late acknowledgement, log unchanged", lateReply, "", func(s *drivertest.Story) {
			s.Deliver(s.Answer(s.Entries(1, 2, 1, 0, 1), true))
			s.Entries(1, 2, 1, 1, 1)
		}},

		{"inherited entry", inheritedCopy, inheritedOnMajority, func(s *drivertest.Story) {
			s.Deliver(s.Answer(s.Entries(1, 2, 3, 0, 1), true))
			s.Entries(1, 2, 3, 1)
		}},
		{"inherited entry with a no-op", inheritedCopy, "", func(s *drivertest.Story) {
			s.Deliver(s.Answer(s.Entries(1, 2, 3, 0, 1, 3), true))
			s.Entries(1, 2, 3, 2)
		}},

		{"late vote", lateVote, voteInNextElection, func(s *drivertest.Story) {
			reply := s.Answer(s.Vote(1, 2, 2, none), true)
			s.Vote(1, 2, 3, none)
			s.Deliver(reply)
		}},
		{"prompt vote", lateVote, "", func(s *drivertest.Story) { s.Deliver(s.Answer(s.Vote(1, 2, 2, none), true)) }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := drivertest.NewStory()
			tc.tell(s)
			require.Equal(t, slices.DeleteFunc([]string{tc.want}, func(w string) bool { return w == "" }),
				append([]string{}, situationsOf(s, tc.classify)...))
		})
	}
}

func TestLogIsShownOnlyByARequestBuiltLater(t *testing.T) {
	s := drivertest.NewStory()
	s.Answer(s.Entries(1, 2, 1, 0, 1), true)
	require.Nil(t, s.LogShown(0, 2), "the node is silent")
	s.Send(&wire.Message{Kind: wire.PreVote, From: 2, To: 1, Term: 2})
	require.Nil(t, s.LogShown(0, 2), "the pre-vote may be older than the acknowledgement")
	s.Time += time.Second
	later := s.Send(&wire.Message{Kind: wire.PreVote, From: 2, To: 1, Term: 2})
	require.Same(t, later, s.LogShown(0, 2).Message)
}

func TestLaterPreVoteOverridesOneThatWaitedForItsConnection(t *testing.T) {
	s := drivertest.NewStory()
	fits := func(m *wire.Message) bool { return m.Index >= 99 }
	s.Send(&wire.Message{Kind: wire.PreVote, From: 2, To: 1, Term: 5, Index: 82})
	settles := trace.SettlesLog(s.Events(0)[0], fits)
	s.Send(&wire.Message{Kind: wire.PreVote, From: 2, To: 3, Term: 5, Index: 82})
	s.Send(&wire.Message{Kind: wire.PreVote, From: 3, To: 1, Term: 6, Index: 99})
	require.Nil(t, s.First(0, settles), "the loss stands")
	fresh := s.Send(&wire.Message{Kind: wire.PreVote, From: 2, To: 1, Term: 6, Index: 99})
	require.Same(t, fresh, s.First(0, settles).Message)

	from := s.Mark()
	entries := s.Deliver(s.Entries(1, 2, 6, 99, 6))
	require.Same(t, entries, s.First(from, settles).Message, "the log may have changed since the pre-vote")
}
