package check

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file checks that a node never returns to an earlier term, also across a restart (Raft paper §5.1, Figure 2).

var (
	termForgotten = failure.Define(failure.Kind{
		Check: durablePromises, Code: "term-forgotten", About: failure.Disk, Rule: failure.RulePersistent,
		Detail:  "{node} took part in term {other_term}, restarted, and sent {name} in term {term}",
		Summary: "{node} forgets term {other_term} in a restart, and acts in term {term} (paper Figure 2)",
	})
	staleTerm = failure.Define(failure.Kind{
		Check: monotonic, Code: "answered-in-earlier-term", Rule: failure.RuleStaleTerm,
		Detail:  "{node} sent {name} to {peer} in term {term}, but was in term {other_term} before the request arrived",
		Summary: "{node} answers {peer} in term {term} after it has reached term {other_term} (paper §5.1)",
	})
)

// SenderTerm returns the term that a message proves its sender to have been in. Pre-votes carry a term that no node
// has reached, a rejection may just repeat the request's term, and a term of 0 may be a field that was left unset.
func SenderTerm(m *wire.Message) (term int64, ok bool) {
	q := m.Request
	switch {
	case m.Kind == wire.PreVote || m.Kind == wire.PreVoteReply:
		return 0, false
	case q == nil || !q.Has.All(wire.HasTerm):
	case succeeded(m) && (m.Term <= q.Term || len(q.Entries) > 0):
		return q.Term, q.Term > 0
	case m.Term == q.Term:
		return 0, false
	}
	return m.Term, m.Term > 0
}

func (c *Checker) checkTerm(n *node, m *wire.Message) {
	term, ok := SenderTerm(m)
	if !ok {
		return
	}
	f := failure.Fields{Node: n.id, Peer: m.To, Term: raft.Term(term), Name: m.Kind.String()}
	mayEcho := m.Kind.IsReply() && m.Request == nil && !succeeded(m)
	if p := n.promised; term < p.term && p.boot < n.boot && !mayEcho {
		f.OtherTerm, f.Events = raft.Term(p.term), []uint64{p.event, n.restarted}
		c.report(termForgotten, f)
	}
	if i := slices.IndexFunc(n.shown, func(s mark) bool { return s.term > term && n.precedes(s, m) }); i >= 0 {
		f.OtherTerm, f.Events = raft.Term(n.shown[i].term), []uint64{n.shown[i].event}
		c.report(staleTerm, f, n.id, m.To)
	}
	if last := len(n.shown) - 1; !mayEcho && (last < 0 || term > n.shown[last].term) {
		if n.shown = append(n.shown, c.mark(n, term)); len(n.shown) > maxHistory {
			n.shown = slices.Delete(n.shown, 0, 1)
		}
	}
	promises := m.Kind.FromLeader() || succeeded(m) && (m.Kind == wire.VoteReply || m.Kind == wire.AppendReply)
	if promises && term > n.promised.term {
		n.promised = c.mark(n, term)
	}
}
