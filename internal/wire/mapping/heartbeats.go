package mapping

import (
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// elections holds the evidence on whether only leaders send a heartbeat that names no leader.
type elections struct {
	// elected marks the nodes that have been granted a vote in a term, or have sent an append in it.
	elected map[nodeTerm]bool
	// senders holds the first sender of an append or of such a heartbeat in each term. shared is set by a second one.
	senders map[int64]raftdef.NodeID
	shared  bool
}

type nodeTerm struct {
	node raftdef.NodeID
	term int64
}

func (e *elections) add(m *wire.Message) {
	if e.elected == nil {
		e.elected, e.senders = map[nodeTerm]bool{}, map[int64]raftdef.NodeID{}
	}
	switch granted := m.Kind == wire.VoteReply && (m.OK || !m.Has.All(wire.HasOK)); {
	case granted && m.Request != nil:
		e.elected[nodeTerm{m.To, m.Request.Term}] = true
	case granted:
		e.elected[nodeTerm{m.To, m.Term}] = true
	case m.Kind == wire.Append || m.Kind == 0:
		e.elected[nodeTerm{m.From, m.Term}] = e.elected[nodeTerm{m.From, m.Term}] || m.Kind == wire.Append
		e.shared = e.shared || e.senders[m.Term] != raftdef.None && e.senders[m.Term] != m.From
		e.senders[m.Term] = m.From
	}
}

// isLeadersHeartbeat reports whether a heartbeat that names no leader is a leader's. That is assumed for as long as
// each term of the start-up check has one sender, which has been elected. Later runs keep the outcome.
func (m *Mapper) isLeadersHeartbeat(link Link, x *extraction) bool {
	sent, hasTerm := x.number(term)
	if m.sample == nil || !hasTerm {
		return hasTerm && m.seen.ownHeartbeat == x.label
	}
	e := &m.sample.elections
	e.add(&wire.Message{From: link.From, Term: sent})
	switch {
	case e.shared && m.seen.ownHeartbeat != "":
		m.seen.ownHeartbeat, m.seen.kinds[wire.Heartbeat] = "", observedKind{}
	case !e.shared && e.elected[nodeTerm{link.From, sent}]:
		m.seen.ownHeartbeat = strings.Clone(x.label)
		m.seen.others = slices.DeleteFunc(slices.Clone(m.seen.others), func(u unrecognized) bool { return u.Name == x.label })
		return true
	}
	return false
}

// Assumptions returns a line for each assumption about the messages that the user should see.
func (v *Vocabulary) Assumptions() []string {
	if v.seen.ownHeartbeat == "" {
		return nil
	}
	return []string{v.seen.ownHeartbeat + " is taken for the leader's heartbeat, because only elected nodes have sent it"}
}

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
