package mapping

import (
	"slices"

	"raftsim/internal/wire"
)

// deniesHeartbeat reports whether a reply says no to an append without entries, and not because of its term.
func deniesHeartbeat(m *wire.Message) bool {
	return m.Kind == wire.AppendReply && m.Has.All(wire.HasOK) && !m.OK && m.Request != nil &&
		len(m.Request.Entries) == 0 && m.Term <= m.Request.Term
}

// learnDeniedHeartbeats recognizes a success that means "entries were stored". The followers of the settled cluster
// have acknowledged the log and do not campaign, so they accept the heartbeats that they deny. A leader that took the
// replies for rejections would go back and send entries.
func (h *habits) learnDeniedHeartbeats(s *sample) {
	idle := pick(s.idlePeriod(), 0, wire.AppendReply)
	if len(idle) == 0 || slices.ContainsFunc(idle, func(m *wire.Message) bool { return !deniesHeartbeat(m) }) ||
		allNegative(pick(s.faultFree(), wire.HasOK, wire.AppendReply)) || s.contradiction(prevLogIndex) != "" {
		return
	}
	h.deniesHeartbeats = true
	h.assume(wire.CodedOutcomes, "success is ignored in replies to heartbeats: it is false even for an accepted one")
}
