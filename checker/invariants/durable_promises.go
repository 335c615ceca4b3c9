package invariants

import (
	"fmt"

	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
)

// promises are those a node has made and is held to.
type promises struct {
	// pending were made in an event after which the node was not yet observed.
	pending []Promise
	// ballot is the vote of the highest term.
	ballot struct {
		term raftdef.Term
		to   raftdef.NodeID
	}
	acked acknowledgement
	// older is the highest index acknowledged in an earlier term than acked's. Both indexes go down when a
	// later leader has entries overwritten.
	older raftdef.Index
	// replied is the highest acknowledgement that left the node. Unlike acked, it includes those that waited for the disk
	// until the node was in a later term: the node is not held to them, but their leader may rely on them.
	replied verified
}

// acknowledgement is the highest index acknowledged in the highest term of an acknowledgement.
type acknowledgement struct {
	term  raftdef.Term
	index raftdef.Index
	to    raftdef.NodeID
}

// promise holds the node to a promise from here on.
func (p *promises) promise(m *Promise) {
	switch m.Kind {
	case VotePromise:
		if m.Term >= p.ballot.term {
			p.ballot.term, p.ballot.to = m.Term, m.To
		}
	case EntryPromise:
		switch {
		case m.Term > p.acked.term:
			p.older = max(p.older, p.acked.index)
			p.acked.term, p.acked.index, p.acked.to = m.Term, m.Index, m.To
		case m.Term == p.acked.term:
			p.acked.index = max(p.acked.index, m.Index)
		default:
			p.older = max(p.older, m.Index)
		}
	}
}

// down is for a node that ends before it was observed after its last promises: whether they were kept then
// is not known, but the restart has to show it.
func (p *promises) down() {
	for k := range p.pending {
		p.promise(&p.pending[k])
	}
	p.pending = p.pending[:0]
}

// Promised records that a node sent a vote or an acknowledgement. It is checked against the node's observation for the
// same event, as soon as that is available. It returns the first violation or nil.
func (c *Checker) Promised(at Moment, p Promise) *Violation {
	if c.first != nil {
		return c.first
	}
	if p.Node-1 >= raftdef.NodeID(len(c.nodes)-1) && c.node(p.Node) == nil || p.Kind != VotePromise && p.Kind != EntryPromise {
		return c.report(at, violation(failure.InvalidPromise, facts{Node: p.Node, Count: uint64(p.Kind)}))
	}
	n := &c.nodes[p.Node]
	c.promised = c.promised || p.Kind == EntryPromise
	if p.Kind == VotePromise {
		n.votes.give(vote{p.Term, p.To, p.Incarnation})
	}
	if p.Kind == EntryPromise && p.Index == 0 {
		return nil // it says that the leader was heard, and nothing of the log
	}
	if a := &n.acked; p.Kind == EntryPromise && p.Term == a.term && p.Index <= a.index && p.To == a.to {
		return nil // less than what the node is held to already: a heartbeat was answered
	}
	if !c.checks(durablePromises) {
		n.promise(&p)
		return nil
	}
	n.pending = append(n.pending, p)
	if n.seen.boot != 0 && n.event == at.Event {
		c.settle(at, n)
	}
	return c.first
}

// Owes reports whether messages sent or reads served by a node still need an observation to be checked.
func (c *Checker) Owes(id raftdef.NodeID) bool {
	return id < raftdef.NodeID(len(c.nodes)) && (len(c.nodes[id].pending) > 0 || c.nodes[id].owing)
}

// durablePromises is: an acknowledged vote or entry is on the disk.
//
// It checks that
//   - when a vote is given, the disk holds it, or a later term; when entries are acknowledged, the disk
//     holds them and the term, and they are the leader's, if the leader is there to compare with;
//   - a vote is promised to one candidate in a term, over all restarts;
//   - a node has its own vote on disk when it asks for others, and when it leads;
//   - as long as the node stays in the term it keeps what it acknowledged; in a later one it may overwrite
//     it, as a later leader can demand;
//   - after a restart the disk still covers all of this, and what a leader counted on of its own log to
//     commit.
//
// A snapshot that took the place of entries covers them; that of a later leader also where they were others. What was promised
// by a node whose disk was wiped the next of its name is not held to.
//
// It does not check that a refusal leaves only after its term is on the disk: no property of
// Figure 3 rests on it. A promise made in the event in which a node halts, unobserved, is judged by the
// restart alone.
//
// Raft paper Figure 2 ("updated on stable storage before responding to RPCs"), §5.6. In Ongaro's TLA+
// specification Restart keeps currentTerm, votedFor and log: this is what makes that true.
func (c *Checker) durablePromises(s *step) *Violation {
	n, o := s.n, s.o
	if s.boot {
		if v := c.promisesSurvive(s); v != nil {
			return v
		}
	} else if s.fork != 0 {
		if s.fork <= n.acked.index {
			if o.Term <= n.acked.term {
				return violation(failure.AckDropped, facts{Node: n.id, Index: s.fork, Term: n.acked.term})
			}
			n.acked.index = s.fork - 1
		}
		n.older = min(n.older, s.fork-1)
	}
	if promised := max(n.acked.index, n.older); durable(o) < promised {
		return s.violated(failure.AckNoLongerSynced, facts{Index: promised, Last: durable(o)})
	}
	return nil
}

// promisesSurvive compares what a node found on its disk with what it promised.
func (c *Checker) promisesSurvive(s *step) *Violation {
	n, o := s.n, s.o
	b := &n.ballot
	if o.DurableTerm < b.term || o.DurableTerm == b.term && b.term != 0 && !n.keepsVote(b.term, b.to, o.DurableVote) {
		return violation(failure.VoteLost,
			facts{Node: n.id, Peer: b.to, Term: b.term, Text: onDisk(o.DurableTerm, o.DurableVote)})
	}
	if o.DurableTerm < n.acked.term {
		return violation(failure.TermLost, facts{Node: n.id, Term: n.acked.term, Text: onDisk(o.DurableTerm, o.DurableVote)})
	}
	promised := max(n.acked.index, n.older)
	lost := s.fork
	if lost == 0 {
		lost = o.LastIndex + 1
	}
	if lost > promised {
		return nil
	}
	// Terms never fall along a log: what followed the snapshot's end and is of an earlier term followed another entry there, which was superseded.
	if s.fork == o.Base+1 && s.lost.term < o.BaseTerm {
		lost = o.Base
	}
	if !n.superseded(lost, o) {
		return s.violated(failure.AckLost, facts{Index: promised, OtherIndex: lost})
	}
	n.acked.index, n.older = min(n.acked.index, o.Base), min(n.older, o.Base) // the snapshot may end before what it took the place of
	return nil
}

// superseded says whether a node has on its disk, in the place of a log whose acknowledged entries it has no more from an index on, the snapshot
// of a leader of a later term than that of the acknowledgement. It may have gone down before it knew that the snapshot is there.
func (p *promises) superseded(from raftdef.Index, o *Observation) bool {
	return from <= o.Base && (from > p.acked.index || p.acked.term < o.DurableTerm)
}

// promiseToSelf adds what a leader counts on of its own: its vote, and its log when it is part of the
// majority.
func (c *Checker) promiseToSelf(s *step) {
	if !c.checks(durablePromises) || s.o.Role != raftdef.Leader {
		return
	}
	n, term := s.n, s.o.Term
	if s.elected {
		n.pending = append(n.pending, Promise{Kind: VotePromise, Node: n.id, To: n.id, Term: term})
	}
	if s.claim != 0 && durable(s.o) >= s.claim {
		n.pending = append(n.pending, Promise{Kind: EntryPromise, Node: n.id, To: n.id, Term: term, Index: s.claim})
	}
}

// settle judges pending promises by what the node has on its disk now.
func (c *Checker) settle(at Moment, n *node) {
	for k := range n.pending {
		p := &n.pending[k]
		if p.Kind == EntryPromise && p.Term < n.seen.term {
			continue // it has waited for the disk, and in a later term what it tells of may rightly be gone
		}
		var v *Violation
		if p.Kind == VotePromise {
			v = c.voteKept(n, p)
		} else {
			v = c.entriesKept(n, p)
		}
		if v == nil {
			n.promise(p)
		}
		c.record(at, v)
	}
	n.pending = n.pending[:0]
}

func (c *Checker) voteKept(n *node, p *Promise) *Violation {
	s := &n.seen
	if n.ballot.term == p.Term && !n.keepsVote(p.Term, n.ballot.to, p.To) {
		return violation(failure.TwoVotes,
			facts{Node: n.id, Peer: n.ballot.to, Other: p.To, Term: p.Term}, n.id, n.ballot.to, p.To)
	}
	if s.durableTerm > p.Term || s.durableTerm == p.Term && n.keepsVote(p.Term, p.To, s.durableVote) {
		return nil
	}
	kind := failure.VoteNotSynced
	if p.To == n.id {
		kind = failure.OwnVoteNotSynced
	}
	return violation(kind, facts{Node: n.id, Peer: p.To, Term: p.Term, Text: onDisk(s.durableTerm, s.durableVote)})
}

func (c *Checker) entriesKept(n *node, p *Promise) *Violation {
	s := &n.seen
	if s.durable < p.Index || s.durableTerm < p.Term {
		return violation(failure.AckNotSynced,
			facts{Node: n.id, Index: p.Index, Term: p.Term, Last: s.durable, Text: onDisk(s.durableTerm, s.durableVote)})
	}
	leader := c.known(p.To)
	if leader == nil {
		return nil
	}
	// While a node leads, its log only grows, so what it had then it has now.
	if leader.seen.leads() && leader.seen.term == p.Term && !holds(&leader.log, &n.log, p.Index) {
		return violation(failure.AckMismatch,
			facts{Node: n.id, Peer: leader.id, Index: p.Index, Term: p.Term}, n.id, leader.id)
	}
	return nil
}

// onDisk puts a hard state in words.
func onDisk(term raftdef.Term, vote raftdef.NodeID) string {
	if vote == raftdef.None {
		return fmt.Sprintf("term %d and no vote", term)
	}
	return fmt.Sprintf("term %d and a vote for %s", term, vote)
}
