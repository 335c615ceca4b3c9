package mapping

import (
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file learns the codes that mean yes from the effects of replies. Under one leader, an echo of its ID or term
// looks like a code. The first leader only suggests a code, which must hold under another leader, term and follower.

var codedKinds = []wire.Kind{wire.VoteReply, wire.AppendReply}

// codedReply is a reply of the sample that may have a code. at is its place among the sample's messages.
type codedReply struct {
	at    int
	codes []code
	// hasBool is set if the reply has a boolean, which may be the real outcome.
	hasBool bool
}

// codeEvidence is the sample's evidence about one kind of reply.
type codeEvidence struct {
	// coded is set if the usual readings of an outcome miss the replies that mean yes.
	coded bool
	// yes holds the codes that fit those replies, or is nil. They may be used only if they are confirmed.
	yes       []code
	confirmed bool
}

// NeedsAnotherLeader reports whether replies seem to have a code for yes, which too few leaders have confirmed.
func (m *Mapper) NeedsAnotherLeader() bool {
	return slices.ContainsFunc(codedKinds, func(kind wire.Kind) bool {
		e := m.sample.codeEvidence(kind, &m.seen)
		return e.yes != nil && !e.confirmed
	})
}

// learnCodes adopts the confirmed codes. Without them, the dialect declares no outcome even if refusals are understood,
// because the rules would wait for a yes that never comes.
func (h *habits) learnCodes(s *sample, seen *observed) {
	for _, kind := range codedKinds {
		e := s.codeEvidence(kind, seen)
		if !e.coded || h.dropped[kind] != 0 {
			continue
		}
		h.coded[kind] = true
		h.dialect.Fields[kind] &^= wire.HasOK
		var parts []string
		if e.confirmed {
			h.yes[kind] = e.yes
			h.dialect.Fields[kind] |= wire.HasOK
			h.dialect.Untested |= wire.CodedOutcomes
			for _, c := range e.yes {
				parts = append(parts, c.String())
			}
		}
		seen.kinds[kind].fields[outcomeRole(kind)] = strings.Join(parts, " and ")
	}
}

func (s *sample) codeEvidence(kind wire.Kind, seen *observed) codeEvidence {
	if seen.grouped || len(s.coded) == 0 {
		return codeEvidence{}
	}
	first, all := s.effectiveReplies(kind)
	if len(first) == 0 || s.hasPlainYes(kind) {
		return codeEvidence{}
	}
	// A 1 is a boolean if it has had the effect of a yes, unless it was the first leader's ID or term.
	if slices.ContainsFunc(first, func(r codedReply) bool { return s.messages[r.at].OK }) {
		name := seen.kinds[kind].fields[outcomeRole(kind)]
		return codeEvidence{coded: slices.ContainsFunc(agreed(all), func(c code) bool {
			return c.Name == name && !c.from(constant) && (c.from(receiverID) || c.from(requestTerm))
		})}
	}
	// Heartbeats alone suggest no code. But a cluster does not settle by refusals, so they can refute that 0 means no.
	ofEntries := func(r codedReply) bool { return len(s.messages[r.at].Request.Entries) > 0 }
	if kind == wire.AppendReply && !slices.ContainsFunc(first, ofEntries) {
		accepts := slices.ContainsFunc(pick(s.faultFree(), wire.HasOK, kind), func(m *wire.Message) bool { return m.OK })
		return codeEvidence{coded: !accepts}
	}
	suggested := agreed(first)
	own := constants(suggested, code.isOutcome)
	key := own
	if key == nil {
		key = constants(suggested, code.isStatus)
	}
	// A later reply with another code refutes nothing: it may be a second kind of yes, or a refusal that was outvoted.
	all = slices.DeleteFunc(all, func(r codedReply) bool { return len(common(key, r.codes)) < len(key) })
	yes := own
	if yes == nil {
		yes = agreed(all)
	}
	if slices.ContainsFunc(all, func(r codedReply) bool { return r.hasBool || !decisive(yes, len(r.codes)) }) {
		return codeEvidence{coded: true}
	}
	leaders, terms, followers := s.variety(all)
	// A counter may keep step with the IDs of successive leaders, but not if one of them leads again.
	echoes := slices.ContainsFunc(yes, func(c code) bool { return !c.from(constant) })
	return codeEvidence{true, yes, min(leaders, terms, followers) > 1 && (!echoes || terms > leaders)}
}

// hasPlainYes reports whether a paired reply has said yes with a boolean, a known word or the chosen candidate.
func (s *sample) hasPlainYes(kind wire.Kind) bool {
	for i := range s.messages {
		if m := &s.messages[i]; answersInTerm(m, kind) && m.OK {
			_, numeric := slices.BinarySearchFunc(s.coded, i, func(r codedReply, at int) int { return r.at - at })
			if !numeric {
				return true
			}
		}
	}
	return false
}

// agreed returns the codes that all the replies share. There must be a reply.
func agreed(replies []codedReply) []code {
	codes := replies[0].codes
	for _, r := range replies[1:] {
		codes = common(codes, r.codes)
	}
	return codes
}

// constants returns the selected codes that are constant, without their other explanations.
func constants(codes []code, selected func(code) bool) (found []code) {
	for _, c := range codes {
		if c.from(constant) && selected(c) {
			found = append(found, code{c.Name, c.Explanations[:1], c.Text})
		}
	}
	return found
}

// variety counts the different receivers, terms and senders of replies.
func (s *sample) variety(replies []codedReply) (leaders, terms, followers int) {
	to, in, from := map[raftdef.NodeID]bool{}, map[int64]bool{}, map[raftdef.NodeID]bool{}
	for _, r := range replies {
		m := &s.messages[r.at]
		to[m.To], in[m.Request.Term], from[m.From] = true, true, true
	}
	return len(to), len(in), len(from)
}

// effectiveReplies returns the replies whose receiver has gone on as after a yes. first holds those that may suggest a
// code: the votes for the first leader, or the acknowledgements of a fault-free cluster.
func (s *sample) effectiveReplies(kind wire.Kind) (first, all []codedReply) {
	var effective []bool
	if kind == wire.VoteReply {
		effective = electing(s.withAdoptedTerms())
	} else {
		effective = slices.Concat(advancing(s.messages[:s.settled], true), advancing(s.messages[s.settled:], false))
	}
	for _, r := range s.coded {
		if r.at >= len(s.messages) || !effective[r.at] {
			continue
		}
		all = append(all, r)
		m := &s.messages[r.at]
		firstTerm := m.Request.Term == s.messages[all[0].at].Request.Term
		if kind == wire.VoteReply && firstTerm || kind == wire.AppendReply && r.at < s.settled {
			first = append(first, r)
		}
	}
	return first, all
}

// withAdoptedTerms returns the messages, with at least the request's term in each reply for which [hasText] holds.
func (s *sample) withAdoptedTerms() []wire.Message {
	messages := slices.Clone(s.messages)
	for _, r := range s.coded {
		if r.at < len(messages) && hasText(r.codes) {
			messages[r.at].Term = max(messages[r.at].Term, messages[r.at].Request.Term)
		}
	}
	return messages
}

func answersInTerm(m *wire.Message, kind wire.Kind) bool {
	return m.Kind == kind && m.Request != nil && m.Term == m.Request.Term
}

// electing marks the replies after which a candidate has begun to lead, which one of them must have allowed. A rival
// candidate has voted for itself, so its reply is not among them. An election proves nothing if a reply had an earlier
// term, because that reply may have been the only grant.
func electing(messages []wire.Message) []bool {
	type candidacy struct {
		node raftdef.NodeID
		term int64
	}
	campaigned, began := map[candidacy]bool{}, map[candidacy]int{}
	for i := range slices.Backward(messages) {
		if m := &messages[i]; m.Kind == wire.Vote {
			campaigned[candidacy{m.From, m.Term}] = true
		} else if m.Kind.FromLeader() {
			began[candidacy{m.From, m.Term}] = i
		}
	}
	for i := range messages {
		if m := &messages[i]; m.Kind == wire.VoteReply && m.Request != nil && m.Term < m.Request.Term {
			if c := (candidacy{m.To, m.Request.Term}); began[c] > i {
				delete(began, c)
			}
		}
	}
	marks := make([]bool, len(messages))
	for i := range messages {
		m := &messages[i]
		marks[i] = answersInTerm(m, wire.VoteReply) && began[candidacy{m.To, m.Term}] > i &&
			!campaigned[candidacy{m.From, m.Term}]
	}
	return marks
}

// advancing marks the replies after which a leader has only continued beyond the request's entries. If the messages end
// in a settled cluster, only its leader counts, and that need not have sent the follower another append.
func advancing(messages []wire.Message, settled bool) []bool {
	type replication struct {
		leader, follower raftdef.NodeID
		term             int64
	}
	// lowest holds the lowest previous index of the later appends, and latest their highest term.
	lowest, latest := map[replication]int64{}, int64(0)
	marks := make([]bool, len(messages))
	for i := range slices.Backward(messages) {
		if m := &messages[i]; m.Kind == wire.Append {
			key := replication{m.From, m.To, m.Term}
			if index, sent := lowest[key]; !sent || m.Index < index {
				lowest[key] = m.Index
			}
			latest = max(latest, m.Term)
		} else if answersInTerm(m, wire.AppendReply) && (!settled || m.Term >= latest) {
			index, sent := lowest[replication{m.To, m.From, m.Term}]
			marks[i] = sent && index >= m.Request.End() || !sent && settled
		}
	}
	return marks
}
