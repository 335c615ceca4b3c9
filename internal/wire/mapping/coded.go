package mapping

import (
	"slices"
	"strings"

	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
)

// This file reads an outcome that only the request or the start-up check explains: the ID of the chosen candidate, or
// a code of the implementation's own.

var (
	// chosenNames are fields of a reply that name the candidate for which its sender has voted.
	chosenNames = strings.Fields("votedfor votefor votedforid voteforid votedto voteto grantedto votegrantedto " +
		"votedid votedcandidate votedcandidateid")
	// A field whose name ends in one of outcomeWords decides alone. One with statusWords may only confirm a receipt.
	outcomeWords = strings.Fields("success accept accepted grant granted result resultcode outcome")
	statusWords  = strings.Fields("status state code err error reason")
)

// code is a field of one or more replies, with the explanations of its value that fit all of them.
type code struct {
	Name         string
	Explanations []explanation
	// Text is set for a string that is neither empty, a number nor the name of a node.
	Text bool
}

// explanation predicts the value of a field from the call that the reply answers.
type explanation struct {
	Source source
	// Value is a constant, and Offset is the difference between an ID and the number of its node.
	Value  string
	Offset int64
}

// source is the origin of a value. An index is not among them: while all logs are equal, an echo of the request looks
// like the end of the sender's own log, which differs in just the replies that reveal a bug.
type source string

const (
	constant    source = ""
	requestTerm source = "the request's term"
	receiverID  source = "the receiver"
	senderID    source = "the sender"
)

func (c code) from(s source) bool {
	return slices.ContainsFunc(c.Explanations, func(e explanation) bool { return e.Source == s })
}

func (c code) String() string {
	return c.Name + "=" + c.Explanations[0].Value + string(c.Explanations[0].Source)
}

// mentions reports whether the name ends in one of the words. AcceptedIndex, for example, is no outcome.
func (c code) mentions(words []string) bool {
	name := fold(c.Name)
	return slices.ContainsFunc(words, func(word string) bool { return strings.HasSuffix(name, word) })
}

func (c code) isOutcome() bool { return c.mentions(outcomeWords) }

// isStatus accepts a text under any name, because a reply has no other use for one that all nodes share.
func (c code) isStatus() bool { return c.mentions(statusWords) || c.Text }

// hasText reports whether some codes were certainly set by a handler. Their reply then counts even if it has the term
// that its sender had before the request.
func hasText(codes []code) bool {
	return slices.ContainsFunc(codes, func(c code) bool { return c.Text })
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
		m.Has.All(wire.HasOK) && !x.numeric || !m.Has.All(wire.HasTerm) ||
		x.mapper.options.Fields[roleNames[r].key] != "" {
		return
	}
	s, yes := x.mapper.sample, x.mapper.habits.yes[m.Kind]
	hasBool := slices.ContainsFunc(x.fields, func(f field) bool { return isBool(f.value) })
	if s == nil && (hasBool || x.numeric) {
		return
	}
	codes := x.codes(request)
	// Beside a code, the ID may be set only with a grant, and its zero value would name a candidate.
	hasCode := slices.ContainsFunc(codes, func(c code) bool { return c.mentions(outcomeWords) || c.mentions(statusWords) })
	switch chosen := x.fields.find(chosenNames, isScalar); {
	case chosen != nil && request.CandidateID != "" && !hasCode && !hasBool && !x.numeric:
		x.used[r] = chosen.name
		if m.Term >= request.Term { // otherwise the field may be unset, or the vote of an earlier term
			m.OK, m.Has = m.Term == request.Term && scalarText(chosen.value) == request.CandidateID, m.Has|wire.HasOK
		}
	case s != nil:
		if s.size < maxSample {
			s.coded = append(s.coded, codedReply{len(s.messages), codes, hasBool})
		}
	case yes == nil:
	case m.Term > request.Term:
		m.Has |= wire.HasOK
	case (m.Term == request.Term || hasText(yes)) && len(common(yes, codes)) == len(yes) && decisive(yes, len(codes)):
		m.OK, m.Has = true, m.Has|wire.HasOK
	}
}

// codes returns the fields of a reply besides its term and the IDs that have a usual name.
func (x *extraction) codes(request *wire.Message) (all []code) {
	for _, f := range x.fields {
		identifies := slices.Contains(senderNames, f.key) || slices.Contains(callIDNames, f.key) ||
			slices.Contains(replyToNames, f.key) || slices.Contains(typeNames, f.key)
		if f.value.Kind != record.Object && f.name != x.used[term] && !identifies {
			c := code{Name: strings.Clone(f.name), Explanations: x.explain(f.value, request)}
			c.Text = f.value.Kind == record.Text && f.value.Text != "" && len(c.Explanations) == 1
			all = append(all, c)
		}
	}
	return all
}

// explain lists the explanations of a value in the reply to a request. The first is the constant.
func (x *extraction) explain(v record.Value, request *wire.Message) []explanation {
	all := []explanation{{Value: strings.Clone(scalarText(v))}}
	n, isNumber := integer(v)
	if isNumber && n == request.Term {
		all = append(all, explanation{Source: requestTerm})
	}
	if !isNumber {
		node := x.mapper.node(v.Text)
		if node == raftdef.None {
			return all
		}
		n = int64(node)
	}
	return append(all, explanation{Source: receiverID, Offset: n - int64(request.From)},
		explanation{Source: senderID, Offset: n - int64(request.To)})
}

// common returns the fields of a that share explanations with those of b.
func common(a, b []code) (both []code) {
	for _, c := range a {
		c.Explanations = slices.DeleteFunc(slices.Clone(c.Explanations), func(e explanation) bool {
			return !slices.ContainsFunc(b, func(o code) bool { return o.Name == c.Name && slices.Contains(o.Explanations, e) })
		})
		if len(c.Explanations) > 0 {
			both = append(both, c)
		}
	}
	return both
}

// decisive reports whether some of a reply's codes settle its outcome, whatever the others of that total are. If they
// are all its codes, the receiver itself cannot tell the reply from a yes.
func decisive(some []code, total int) bool {
	return slices.ContainsFunc(some, func(c code) bool {
		return c.from(constant) && (c.isOutcome() || c.isStatus() && len(some) == total)
	})
}
