package invariants

import (
	"time"

	"raftsim/checker/spec"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// confirming is the last round that a term's leader has asked a node to confirm, and when it first did.
type confirming struct {
	leader raftdef.NodeID
	term   raftdef.Term
	round  uint64
	at     time.Duration
	// first is the same, whatever became of the node's clock since.
	first time.Duration
}

// keeping is what a node has promised to a leader by an answer: to elect nobody until then. A restart does not undo it.
type keeping struct {
	to    raftdef.NodeID
	round uint64
	until time.Duration
}

// backing is until when leaders may count on a node's answers, by their names, whatever becomes of that node.
type backing []time.Duration

// of is until when one of them may.
func (b backing) of(leader raftdef.NodeID) time.Duration {
	if int(leader) >= len(b) {
		return longAgo
	}
	return b[leader]
}

// extend notes that one of them may until some time.
func (b *backing) extend(leader raftdef.NodeID, until time.Duration) {
	for int(leader) >= len(*b) {
		*b = append(*b, longAgo)
	}
	(*b)[leader] = max((*b)[leader], until)
}

// deposable says whether the others could elect a leader now, all promises kept that were made to this one. A leader whose clock was ever set
// may be wrong about that.
func (c *Checker) deposable(n *node, at Moment) bool {
	if c.promise == 0 || n.clockSet || len(n.configurations) == 0 {
		return false
	}
	g := n.configurations[len(n.configurations)-1].config
	if g == nil {
		return false
	}
	ok, _, _ := quorum(g, c.quorums.Elect, func(m *raftdef.Member) bool {
		o := c.known(m.ID)
		return m.ID != n.id && (o == nil || o.backing.of(n.id) <= at.At)
	})
	return ok
}

// Leases allows leaders to serve reads without a quorum round while no other leader can have been elected (Raft
// dissertation §6.4.1). Otherwise such reads violate refinement. The duration is the minimum true time for which a
// follower must withhold its vote: the lease divided by the fastest permitted clock rate.
func (c *Checker) Leases(promise time.Duration) { c.leases, c.promise = true, promise }

// askToConfirm notes the round of a leader's message.
func (n *node) askToConfirm(at Moment, m *raftdef.Message) {
	q, round := &n.confirming, m.Append.Round
	if m.Term > q.term || m.Term == q.term && round > q.round {
		n.before.note(q)
		*q = confirming{m.From, m.Term, round, at.At, at.At}
	}
}

// earlierRounds are those that a node was asked to confirm before the last: an answer that has waited for the disk may be to one of them.
type earlierRounds struct {
	list [16]confirming
	next int
}

func (e *earlierRounds) note(q *confirming) {
	e.list[e.next%len(e.list)] = *q
	e.next++
}

// first is when the node was asked for a round, or an earlier one, long ago if that is not known any more.
func (e *earlierRounds) first(term raftdef.Term, round uint64) time.Duration {
	first := time.Duration(longAgo)
	for k := range e.list {
		if q := &e.list[k]; q.term == term && q.round <= round {
			first = max(first, q.first)
		}
	}
	return first
}

// confirmsLeader is about ConfirmLeader: a node answers its term's leader, and no round that this one did not ask for. What a leader
// of an earlier term asked may be anybody's question: who was that leader may have crashed and counts rounds anew.
func (c *Checker) confirmsLeader(n *node, m *raftdef.Message) *Violation {
	round, q := m.AppendReply.Round, &n.confirming
	asked := uint64(0)
	if q.term == m.Term {
		asked = q.round
	}
	switch {
	case round > asked:
		return violation(failure.ConfirmsUnsentRound,
			facts{Node: n.id, Peer: m.To, Term: m.Term, Request: round, OtherRequest: asked}, n.id, m.To)
	case round == asked && round > 0 && c.promise > 0:
		if until := q.at + c.promise; until > n.keeping.until {
			n.keeping = keeping{q.leader, round, until}
		}
		n.backing.extend(q.leader, q.first+c.promise)
	case round > 0 && c.promise > 0:
		n.backing.extend(m.To, n.before.first(m.Term, round)+c.promise)
	}
	return nil
}

// ClockSet records that a node's clock jumped, which exempts the node from earlier leases. A resulting invalid read is
// still a violation.
func (c *Checker) ClockSet(id raftdef.NodeID) {
	if n := c.node(id); n != nil {
		n.keeping, n.confirming.at, n.clockSet = keeping{}, longAgo, true
	}
}

// longAgo is before the world began by more than any promise lasts.
const longAgo = -1 << 62

// promised is for how much longer a node has to keep to the leader that it answered.
func (s *step) promised() time.Duration { return max(s.n.keeping.until-s.at.At, 0) }

// mayElect says whether that is over.
func (s *step) mayElect() bool { return spec.MayElect(uint64(s.promised())) }
