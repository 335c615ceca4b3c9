package mapping

import (
	"cmp"
	"slices"

	"raftsim/internal/wire"
)

// Some logs start at index 1, but send -1 as the previous index of their first entry. That append alone looks like the
// start of a log that counts from 0.

// raiseEmptyPrevious replaces that special value. In a heartbeat it stays, because there it may be a placeholder.
func raiseEmptyPrevious(m *wire.Message) {
	if m.Kind == wire.Append && m.Index == -1 && len(m.Entries) > 0 {
		m.Index = 0
	}
}

// learnEmptyPrevious returns the sample from which to learn the numbering. It adopts the habit if only that makes the
// appends one log, and a follower's log ends where this one does. A leader that skips an entry leaves it shorter.
func (h *habits) learnEmptyPrevious(s *sample) *sample {
	raised := *s
	raised.messages = slices.Clone(s.messages)
	for i := range raised.messages {
		raiseEmptyPrevious(&raised.messages[i])
	}
	_, fromZero := s.sentLog(-1)
	last, fromOne := raised.sentLog(0)
	_, needsNoHabit := s.sentLog(0)
	if vote := s.settledVote(); fromZero || needsNoHabit || !fromOne || vote == nil || vote.Index != last {
		return s
	}
	h.emptyPrevious = true
	h.notes = append(h.notes, "prev_log_index -1 stands for the empty log")
	return &raised
}

// sentLog reports whether the fault-free appends form one log without gaps after the index empty, and returns its end.
func (s *sample) sentLog(empty int64) (last int64, whole bool) {
	appends := pick(s.faultFree(), wire.HasIndex, wire.Append)
	appends = slices.DeleteFunc(appends, func(m *wire.Message) bool { return len(m.Entries) == 0 })
	slices.SortStableFunc(appends, func(a, b *wire.Message) int { return cmp.Compare(a.Index, b.Index) })
	last = empty
	for _, m := range appends {
		if m.Index < empty || m.Index > last {
			return 0, false
		}
		last = max(last, m.Index+int64(len(m.Entries)))
	}
	return last, consistent(appends, func(m *wire.Message) int64 { return m.Index })
}
