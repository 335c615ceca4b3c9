package narrative

import (
	"slices"

	"raftsim/internal/explain/recording"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file has the facts about single messages. They hold in a run without decoded messages, whose nodes report their
// state instead of having it inferred.

// answer is the content of a reply.
type answer uint8

const (
	anyAnswer answer = iota
	saysYes
	saysNo
	rpcError
)

// The kinds of message that facts name.
var (
	voteRequests  = []wire.Kind{wire.Vote}
	voteReplies   = []wire.Kind{wire.VoteReply}
	campaigning   = []wire.Kind{wire.Vote, wire.PreVote}
	ballotReplies = []wire.Kind{wire.VoteReply, wire.PreVoteReply}
	appends       = []wire.Kind{wire.Append, wire.Heartbeat}
	appendReplies = []wire.Kind{wire.AppendReply}
	snapshots     = []wire.Kind{wire.Snapshot}
	leading       = []wire.Kind{wire.Append, wire.Heartbeat, wire.Snapshot}
)

// messages selects recorded messages. A zero field matches any.
type messages struct {
	kinds    []wire.Kind
	from, to raftdef.NodeID
	// term is that of a request, or of the append that a reply is paired with.
	term raftdef.Term
	says answer
	// reaching is an index up to which an append, or its acknowledgement, covers the log.
	reaching raftdef.Index
	// delivered selects arrivals instead of sendings.
	delivered bool
	// since and until are events that bound the period. until defaults to the failure.
	since, until int
}

func (m *messages) match(t *recording.Transmission) bool {
	says, term := saysYes, t.Term
	if t.Error != "" {
		says = rpcError
	} else if t.Rejected {
		says = saysNo
	}
	if t.Append.Term != 0 {
		term = t.Append.Term
	}
	return t.Delivered == m.delivered && (m.kinds == nil || slices.Contains(m.kinds, t.Kind)) &&
		(m.from == raftdef.None || m.from == t.From) && (m.to == raftdef.None || m.to == t.To) &&
		(m.term == 0 || m.term == term) && (m.says == anyAnswer || m.says == says) &&
		max(t.Append.End, t.Match) >= m.reaching
}

// find returns the messages. Several records share an instant, so those at the bounds count only if inclusive is set.
func (m messages) find(q query, v *Violation, inclusive bool) (found []*recording.Transmission) {
	if m.until == 0 {
		m.until = v.at
	}
	first, last := q.Events[max(m.since, 0)].At, q.Events[m.until].At
	for i := range q.Traffic {
		t := &q.Traffic[i]
		touches := t.At == first || t.At == last || m.since <= t.Event && t.Event <= m.until
		if (first < t.At && t.At < last || inclusive && touches) && m.match(t) {
			found = append(found, t)
		}
	}
	return found
}

// atLeast states that a number of messages were recorded.
type atLeast struct {
	count int
	of    messages
}

func (a atLeast) refuted(q query, v *Violation) bool {
	return len(q.Traffic) > 0 && len(a.of.find(q, v, true)) < a.count
}

// some states that such a message was recorded.
type some messages

func (s some) refuted(q query, v *Violation) bool { return atLeast{1, messages(s)}.refuted(q, v) }

// none states that no such message was recorded.
type none messages

func (n none) refuted(q query, v *Violation) bool { return len(messages(n).find(q, v, false)) > 0 }

// noneAfter states that no such message has followed another, whose event may have been omitted from the recording.
type noneAfter struct {
	last *recording.Transmission
	of   messages
}

func (n noneAfter) refuted(q query, v *Violation) bool {
	return slices.ContainsFunc(n.of.find(q, v, false), func(t *recording.Transmission) bool { return t.At > n.last.At })
}

// quorum states whether a node and the senders of the successful replies that have reached it form a majority.
type quorum struct {
	reached bool
	replies messages
}

func (s quorum) refuted(q query, v *Violation) bool {
	s.replies.delivered, s.replies.says = true, saysYes
	nodes := []raftdef.NodeID{s.replies.to}
	for _, t := range s.replies.find(q, v, s.reached) {
		nodes = append(nodes, t.From)
	}
	at := v.at
	if s.replies.until > 0 {
		at = s.replies.until
	}
	if len(q.Traffic) == 0 {
		return false
	}
	if s.reached {
		return len(nodes) == 1 || !q.majority(s.replies.to, nodes, at)
	}
	return len(nodes) > 1 && !q.minority(s.replies.to, nodes, at)
}

// lostElection returns the fact that a candidate did not receive a majority's votes while it was in its term.
func lostElection(q query, c *recording.State, at int) fact {
	leaves := func(was, is state) bool { return was.Term == c.Term && is.Term != c.Term }
	if left := q.lastChange(c.ID, at, leaves); left > c.Event {
		at = left
	}
	return quorum{false, messages{kinds: voteReplies, to: c.ID, term: c.Term, since: c.Event, until: at}}
}

// idle states that nodes have not campaigned since an event.
type idle struct {
	nodes []raftdef.NodeID
	since int
}

func (s idle) refuted(q query, v *Violation) bool {
	return slices.ContainsFunc(s.nodes, func(id raftdef.NodeID) bool {
		return none{kinds: campaigning, from: id, since: s.since}.refuted(q, v)
	})
}
