package check

import (
	"math"
	"slices"

	"raftsim/internal/wire"
)

// unbounded stands for an index that the messages do not limit.
const unbounded = math.MaxInt64

// succeeded and failed are both false for a reply that does not state its outcome.
func succeeded(m *wire.Message) bool { return m.Has.All(wire.HasOK) && m.OK }
func failed(m *wire.Message) bool    { return m.Has.All(wire.HasOK) && !m.OK }

// noteUnknownOutcome records a reply that lacks the outcome which the dialect declares. A start-up check may see no
// refusal, so it cannot know that their word or number is unknown. A reply of a higher term than its request needs no
// outcome. If the request is not known, the receiver's latest one bounds that term.
func (c *Checker) noteUnknownOutcome(m *wire.Message) {
	if m.Kind != wire.VoteReply && m.Kind != wire.AppendReply {
		return
	}
	receiver := c.node(m.To)
	asked := max(receiver.campaigned, receiver.led)
	if m.Request != nil {
		asked = m.Request.Term
	}
	if m.Term <= asked && c.Dialect.Fields[m.Kind].All(wire.HasOK) {
		c.untested |= wire.CodedOutcomes
	}
}

// Untested returns the habits that have weakened the checks of this run.
func (c *Checker) Untested() wire.Habits { return c.Dialect.Untested | c.untested }

// answeredTerm returns the term in which a successful reply takes effect. The request's term comes first, because many
// implementations reply with the term that they had before the request.
func answeredTerm(m *wire.Message) (term int64, ok bool) {
	if m.Request != nil {
		return m.Request.Term, m.Request.Has.All(wire.HasTerm)
	}
	return m.Term, m.Has.All(wire.HasTerm)
}

// verifiable returns the highest index that a success can confirm to the sender of an append or snapshot. Where appends
// show no previous index, it may be in a field that is not understood.
func (c *Checker) verifiable(m *wire.Message) int64 {
	if m.Kind == wire.Append && !m.Has.All(wire.HasIndex) && !has(c.Dialect, previousIndexes) {
		return unbounded
	}
	return c.extent(m)
}

// extent returns the highest index that an append or snapshot covers.
func (c *Checker) extent(m *wire.Message) int64 {
	switch {
	case m.Kind == wire.Heartbeat:
		return 0
	case m.Kind == wire.Append && !(m.Has | c.Dialect.Fields[wire.Append]).All(wire.HasEntries):
		return unbounded
	case m.Has.All(wire.HasIndex):
		return m.End()
	case m.Kind == wire.Append && len(m.Entries) == 0:
		return 0
	}
	return unbounded
}

// Acknowledged returns the index up to which a successful reply states that its sender has the leader's log, or 0.
// Many implementations accept an empty append without looking at their log, so that alone states nothing.
func Acknowledged(m *wire.Message) int64 {
	q := m.Request
	switch {
	case !succeeded(m) || m.Kind != wire.AppendReply && m.Kind != wire.SnapshotReply:
		return 0
	case q == nil:
		return m.Index
	case !q.Has.All(wire.HasIndex) || q.Partial || q.Kind == wire.Append && len(q.Entries) == 0:
		return 0
	case m.Has.All(wire.HasIndex):
		return min(m.Index, q.End())
	}
	return q.End()
}

// evidence sorts events, and removes duplicates and zeros.
func evidence(events []uint64) []uint64 {
	slices.Sort(events)
	return slices.DeleteFunc(slices.Compact(events), func(e uint64) bool { return e == 0 })
}
