package mapping

import (
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
)

// This file reads an outcome that only the request or a fault-free run explains: the ID of the chosen candidate, or a
// code of the implementation's own.

var (
	// chosenNames are fields of a reply that name the candidate for which its sender has voted.
	chosenNames = strings.Fields("votedfor votefor votedforid voteforid votedto voteto grantedto votegrantedto " +
		"votedid votedcandidate votedcandidateid")
	// A field whose name ends in one of outcomeWords decides alone. One with statusWords may only confirm a receipt.
	outcomeWords = strings.Fields("success accept accepted grant granted result resultcode outcome")
	statusWords  = strings.Fields("status state code err error reason")
)

// code is a field of a reply and its value.
type code struct{ Name, Value string }

// mentions reports whether the name ends in one of the words. AcceptedIndex, for example, is no outcome.
func (c code) mentions(words []string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.HasSuffix(fold(c.Name), word) })
}

// codedReply is a reply of the sample that has no outcome. at is its place among the sample's messages.
type codedReply struct {
	at    int
	codes []code
}

func outcomeRole(kind wire.Kind) role {
	if kind == wire.AppendReply {
		return success
	}
	return voteGranted
}

// codedOutcome gives an outcome to a reply that has no boolean. A code that was not seen to mean yes leaves it unknown,
// because several may.
func (x *extraction) codedOutcome(m, request *wire.Message) {
	r := outcomeRole(m.Kind)
	if m.Kind != wire.VoteReply && m.Kind != wire.AppendReply || request == nil || request.Kind+1 != m.Kind ||
		m.Has.All(wire.HasOK) || !m.Has.All(wire.HasTerm) || x.mapper.options.Fields[roleNames[r].key] != "" ||
		slices.ContainsFunc(x.fields, func(f field) bool { return isBool(f.value) }) {
		return
	}
	codes, yes := x.codes(), x.mapper.habits.yes[m.Kind]
	// Beside a code, the ID may be set only with a grant, and its zero value would name a candidate.
	hasCode := slices.ContainsFunc(codes, func(c code) bool { return c.mentions(outcomeWords) || c.mentions(statusWords) })
	switch chosen := x.fields.find(chosenNames, isScalar); {
	case chosen != nil && request.CandidateID != "" && !hasCode:
		x.used[r] = chosen.name
		if m.Term >= request.Term { // otherwise the field may be unset, or the vote of an earlier term
			m.OK, m.Has = m.Term == request.Term && scalarText(chosen.value) == request.CandidateID, m.Has|wire.HasOK
		}
	case x.mapper.sample != nil:
		if s := x.mapper.sample; s.settled == 0 && s.size < maxSample {
			s.coded = append(s.coded, codedReply{len(s.messages), codes})
		}
	case yes == nil:
	case m.Term > request.Term:
		m.Has |= wire.HasOK
	case m.Term == request.Term && len(common(yes, codes)) == len(yes) && decisive(yes, len(codes)):
		m.OK, m.Has = true, m.Has|wire.HasOK
	}
}

// codes returns the fields of a reply besides its term and its IDs.
func (x *extraction) codes() (all []code) {
	for _, f := range x.fields {
		identifies := slices.Contains(senderNames, f.key) || slices.Contains(callIDNames, f.key) ||
			slices.Contains(replyToNames, f.key) || slices.Contains(typeNames, f.key)
		if f.value.Kind != record.Object && f.name != x.used[term] && !identifies {
			all = append(all, code{strings.Clone(f.name), strings.Clone(scalarText(f.value))})
		}
	}
	return all
}

func common(a, b []code) []code {
	return slices.DeleteFunc(slices.Clone(a), func(c code) bool { return !slices.Contains(b, c) })
}

// learnCodes finds the codes that mean yes. The evidence is the replies that have elected a leader, and those of a
// settled cluster. A receiver cannot tell another reply with the same values from these.
func (h *habits) learnCodes(s *sample, seen *observed) {
	for _, kind := range []wire.Kind{wire.VoteReply, wire.AppendReply} {
		if h.dropped[kind] != 0 || seen.grouped || len(pick(s.messages, wire.HasOK, kind)) > 0 {
			continue
		}
		var parts []string
		h.yes[kind] = s.agreedCodes(kind)
		for _, c := range h.yes[kind] {
			parts = append(parts, c.Name+"="+c.Value)
		}
		if parts != nil {
			h.dialect.Fields[kind] |= wire.HasOK
			h.dialect.Untested |= wire.CodedOutcomes
			seen.kinds[kind].fields[outcomeRole(kind)] = strings.Join(parts, " and ")
		}
	}
}

// agreedCodes returns the codes that all replies share which have had the effect of a yes, or nil.
func (s *sample) agreedCodes(kind wire.Kind) (yes []code) {
	var replies [][]code
	candidate, withEntries := "", false
	for _, reply := range s.coded {
		if reply.at < len(s.messages) && s.messages[reply.at].Kind == kind && s.tookEffect(reply.at) {
			request := s.messages[reply.at].Request
			replies, candidate = append(replies, reply.codes), request.CandidateID
			withEntries = withEntries || len(request.Entries) > 0
		}
	}
	if replies == nil || kind == wire.AppendReply && !withEntries {
		return nil
	}
	yes = replies[0]
	for _, codes := range replies {
		yes = common(yes, codes)
	}
	// A field that holds the winner's ID would have another value in another election.
	yes = slices.DeleteFunc(yes, func(c code) bool {
		return candidate != "" && c.Value == candidate && !c.mentions(statusWords) && !c.mentions([]string{"result"})
	})
	if slices.ContainsFunc(replies, func(codes []code) bool { return !decisive(yes, len(codes)) }) {
		return nil
	}
	if own := slices.DeleteFunc(slices.Clone(yes), func(c code) bool { return !c.mentions(outcomeWords) }); len(own) > 0 {
		return own
	}
	return yes
}

// decisive reports whether some of a reply's codes settle its outcome, whatever the others of that total are.
func decisive(some []code, total int) bool {
	return slices.ContainsFunc(some, func(c code) bool {
		return c.mentions(outcomeWords) || c.mentions(statusWords) && len(some) == total
	})
}

// tookEffect reports whether the receiver of a reply has gone on as after a yes. A candidate has begun to lead, which
// one of its replies must have allowed. A leader has continued beyond the request's entries until the cluster settled.
func (s *sample) tookEffect(at int) bool {
	reply := &s.messages[at]
	if reply.Request == nil || reply.Term != reply.Request.Term {
		return false
	}
	leads := func(m wire.Message) bool { return m.Kind.FromLeader() && m.From == reply.To && m.Term == reply.Term }
	if reply.Kind == wire.VoteReply {
		return slices.IndexFunc(s.messages, leads) > at
	}
	return s.settled > at && !slices.ContainsFunc(s.messages[at:s.settled], func(m wire.Message) bool {
		return m.Kind == wire.Append && m.To == reply.From && (!leads(m) || m.Index < reply.Request.End())
	})
}
