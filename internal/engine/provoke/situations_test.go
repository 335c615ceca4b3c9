package provoke

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"raftsim/internal/wire"
)

func situationsOf(s *story, classify classifier) (whats []string) {
	for _, e := range s.Events(0) {
		whats = append(whats, classify(s.trace, e))
	}
	return slices.DeleteFunc(whats, func(what string) bool { return what == "" })
}

// Each situation comes with near misses, in which a node with the bug would have behaved like a correct one.
func TestSituationsAndNearMisses(t *testing.T) {
	var none position
	voted := func(s *story) { s.answer(s.vote(1, 3, 2, none), true) }
	followed := func(s *story) { s.answer(s.entries(1, 2, 1, 0, 1, 1), true) }
	short, long := outdatedRequest(shorterLog, shorter), outdatedRequest(longerLog, longer)
	for _, tc := range []struct {
		name     string
		classify classifier
		want     string
		tell     func(*story)
	}{
		{"second request", secondRequest, atVoter, func(s *story) { voted(s); s.answer(s.vote(2, 3, 2, none), false) }},
		{"second request, unanswered", secondRequest, "", func(s *story) { voted(s); s.deliver(s.vote(2, 3, 2, none)) }},
		{"second request, next term", secondRequest, "", func(s *story) { voted(s); s.answer(s.vote(2, 3, 3, none), true) }},
		{"same request again", secondRequest, "", func(s *story) { voted(s); voted(s) }},
		{"second request after a no-op", secondRequest, "", func(s *story) {
			voted(s)
			s.answer(s.entries(1, 3, 2, 0, 2), true)
			s.answer(s.vote(2, 3, 2, none), false)
		}},
		{"second request at a sticky follower", secondRequest, "", func(s *story) {
			s.habits.preVotes = true
			voted(s)
			s.answer(s.entries(1, 3, 2, 0), true)
			s.answer(s.vote(2, 3, 2, none), false)
		}},
		{"second request after a silence", secondRequest, atFollower, func(s *story) {
			s.habits.preVotes = true
			voted(s)
			s.answer(s.entries(1, 3, 2, 0), true)
			s.now += 2 * time.Second
			s.answer(s.vote(2, 3, 2, none), false)
		}},
		{"second request after a restart", secondRequest, atRestartedVoter, func(s *story) {
			voted(s)
			s.reboots[3]++
			s.answer(s.vote(2, 3, 2, none), false)
		}},
		{"restarted candidate that never led", secondRequest, "", func(s *story) {
			s.vote(1, 3, 2, none)
			s.reboots[1]++
			s.answer(s.vote(2, 1, 2, none), false)
		}},

		{"shorter log", short, shorterLog, func(s *story) { followed(s); s.answer(s.vote(3, 2, 2, position{1, 1}), false) }},
		{"equal log", short, "", func(s *story) { followed(s); s.answer(s.vote(3, 2, 2, position{1, 2}), true) }},
		{"shorter log at a rival", short, "", func(s *story) {
			followed(s)
			s.vote(2, 1, 2, position{1, 2})
			s.answer(s.vote(3, 2, 2, position{1, 1}), false)
		}},
		{"longer log of the same term", long, "", func(s *story) {
			followed(s)
			s.answer(s.vote(3, 2, 2, position{1, 3}), true)
		}},

		{"append beyond the log", mismatch(2, none), beyondLog, func(s *story) {
			followed(s)
			s.answer(s.entries(3, 2, 2, 3), false)
		}},
		{"append at the end of the log", mismatch(2, none), "", func(s *story) {
			followed(s)
			s.answer(s.entries(3, 2, 2, 2), true)
		}},
		{"append after a conflict", mismatch(1, position{1, 1}), afterConflict, func(s *story) {
			followed(s)
			s.answer(s.entries(3, 1, 2, 2), false)
		}},
		{"append before a conflict", mismatch(1, position{1, 1}), "", func(s *story) {
			followed(s)
			s.answer(s.entries(3, 1, 2, 1), true)
		}},

		{"late append", lateAppend(2), lateEntries, func(s *story) {
			late := s.entries(1, 2, 1, 0, 1)
			followed(s)
			s.answer(late, true)
		}},
		{"repeated append", lateAppend(2), repeatedAppend, func(s *story) { followed(s); followed(s) }},
		{"late append, repaired at once", lateAppend(2), repeatedAppend, func(s *story) {
			late := s.entries(1, 2, 1, 0, 1)
			followed(s)
			s.answer(late, true)
			followed(s)
		}},

		{"minority copy", minorityCopy, oneCopyShort, func(s *story) {
			s.entries(1, 2, 1, 0)
			s.entries(1, 2, 1, 0, 1)
			s.entries(1, 2, 1, 0, 1)
		}},
		{"minority copy, commit not shown", minorityCopy, "", func(s *story) {
			s.entries(1, 2, 1, 0)
			s.entries(1, 2, 1, 0, 1)
		}},

		{"late acknowledgement", lateReply, lateAck, func(s *story) {
			reply := s.answer(s.entries(1, 2, 1, 0, 1), true)
			s.entries(1, 2, 1, 0, 1, 1)
			s.deliver(reply)
			s.entries(1, 2, 1, 1, 1)
		}},
		{"late acknowledgement, log unchanged", lateReply, "", func(s *story) {
			s.deliver(s.answer(s.entries(1, 2, 1, 0, 1), true))
			s.entries(1, 2, 1, 1, 1)
		}},

		{"inherited entry", inheritedCopy, inheritedOnMajority, func(s *story) {
			s.deliver(s.answer(s.entries(1, 2, 3, 0, 1), true))
			s.entries(1, 2, 3, 1)
		}},
		{"inherited entry with a no-op", inheritedCopy, "", func(s *story) {
			s.deliver(s.answer(s.entries(1, 2, 3, 0, 1, 3), true))
			s.entries(1, 2, 3, 2)
		}},

		{"late vote", lateVote, voteInNextElection, func(s *story) {
			reply := s.answer(s.vote(1, 2, 2, none), true)
			s.vote(1, 2, 3, none)
			s.deliver(reply)
		}},
		{"prompt vote", lateVote, "", func(s *story) { s.deliver(s.answer(s.vote(1, 2, 2, none), true)) }},
	} {
		t.Run(tc.name, func(t *testing.T) {
			s := newStory()
			tc.tell(s)
			require.Equal(t, slices.DeleteFunc([]string{tc.want}, func(w string) bool { return w == "" }),
				append([]string{}, situationsOf(s, tc.classify)...))
		})
	}
}

func TestLogIsShownOnlyByARequestBuiltLater(t *testing.T) {
	s := newStory()
	s.answer(s.entries(1, 2, 1, 0, 1), true)
	require.Nil(t, s.logShown(0, 2), "the node is silent")
	s.send(&wire.Message{Kind: wire.PreVote, From: 2, To: 1, Term: 2})
	require.Nil(t, s.logShown(0, 2), "the pre-vote may be older than the acknowledgement")
	s.now += time.Second
	later := s.send(&wire.Message{Kind: wire.PreVote, From: 2, To: 1, Term: 2})
	require.Same(t, later, s.logShown(0, 2).Message)
}

func TestLaterPreVoteOverridesOneThatWaitedForItsConnection(t *testing.T) {
	s := newStory()
	fits := func(m *wire.Message) bool { return m.Index >= 99 }
	s.send(&wire.Message{Kind: wire.PreVote, From: 2, To: 1, Term: 5, Index: 82})
	settles := settlesLog(s.Events(0)[0], fits)
	s.send(&wire.Message{Kind: wire.PreVote, From: 2, To: 3, Term: 5, Index: 82})
	s.send(&wire.Message{Kind: wire.PreVote, From: 3, To: 1, Term: 6, Index: 99})
	require.Nil(t, s.first(0, settles), "the loss stands")
	fresh := s.send(&wire.Message{Kind: wire.PreVote, From: 2, To: 1, Term: 6, Index: 99})
	require.Same(t, fresh, s.first(0, settles).Message)

	from := s.mark()
	entries := s.deliver(s.entries(1, 2, 6, 99, 6))
	require.Same(t, entries, s.first(from, settles).Message, "the log may have changed since the pre-vote")
}
