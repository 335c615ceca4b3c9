package check

import (
	"slices"

	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file derives a leader's possible voters from the changes that have been requested, so that quorums can be
// checked where configuration entries do not decode.
//
// From its request on, a change may or may not be in force at any node. It is certainly in force, whether
// configurations take effect when they are appended or applied, at
//
//   - the leader that has confirmed it, for the entries that it sends after announcing the commit, and
//   - a leader that knew of the commit when it campaigned. A restart ends that knowledge, because the commit index need
//     not be durable.
//
// Any quorum of a joint configuration is also one of its new voters, so joint changes need no case of their own.

// maxChanges bounds the requested changes that are followed.
const maxChanges = 64

// change is a request to give a node a vote, or to leave it without one.
type change struct {
	node  raftdef.NodeID
	votes bool
	// through is 0 until the change is confirmed, and then an index at or beyond its entries.
	through int64
	// term is that of the leader that has confirmed it, or 0. That leader uses it beyond the index from, unless it is 0.
	term, from int64
}

// requests holds the requested changes. The confirmed ones are in the order of their confirmations.
type requests struct {
	changes []change
	// incomplete is set once the voters may have changed without a request, or a node may have been the sole voter.
	incomplete bool
	// highest is the highest index that a leader has sent.
	highest int64
	// formation stands for the joins of all initial nodes, in a cluster that grows from one.
	formation change
}

// awareness follows the commit index that a node is known to have in this boot.
type awareness struct {
	// commit was learned in a term.
	commit, term int64
	// offered is the commit index in a delivered append with new entries, which end at end.
	offered int64
	end     position
}

// ChangeRequested records that a node is to get a vote, or to have none. The call must precede the request.
func (c *Checker) ChangeRequested(id raftdef.NodeID, votes bool) {
	c.recording.add(func(c *Checker) { c.ChangeRequested(id, votes) })
	c.members.changing, c.members.requested = true, true
	r, open := &c.requests, change{node: id, votes: votes}
	if r.incomplete || slices.Contains(r.changes, open) {
		return
	}
	r.changes = append(r.changes, open)
	sure, _ := c.possibleVoters(func(*change) bool { return true })
	r.incomplete = len(sure) < 2 || len(r.changes) > maxChanges
}

// ChangeCommitted records that a node, which may be raftdef.None, has confirmed a requested change as committed.
func (c *Checker) ChangeCommitted(id raftdef.NodeID, votes bool, by raftdef.NodeID) {
	c.recording.add(func(c *Checker) { c.ChangeCommitted(id, votes, by) })
	r := &c.requests
	i := slices.Index(r.changes, change{node: id, votes: votes})
	if i >= 0 && r.highest > 0 && r.highest < unbounded {
		confirmed := change{node: id, votes: votes, through: r.highest, term: c.node(by).led}
		r.changes = append(slices.Delete(r.changes, i, i+1), confirmed)
	}
}

// Formed records that all initial nodes have joined a cluster that grows from one.
func (c *Checker) Formed() {
	c.recording.add((*Checker).Formed)
	c.requests.formation.through = c.requests.highest
}

// followsRequests reports whether the requests account for all changes of the voters.
func (c *Checker) followsRequests() bool {
	r := &c.requests
	if c.Dialect.Joins {
		return !r.incomplete && r.formation.from > 0
	}
	return !r.incomplete && len(r.changes) > 0
}

// explainEntry checks that a request accounts for a configuration entry. An index of 0 is unknown.
func (c *Checker) explainEntry(index int64) {
	r := &c.requests
	covers := func(ch change) bool { return ch.through == 0 || 0 < index && index <= ch.through }
	switch f := &r.formation; {
	case slices.ContainsFunc(r.changes, covers), c.Dialect.Joins && covers(*f):
	case c.Dialect.Joins && f.from == 0 && index > 0:
		f.through = index
	default:
		r.incomplete = true
	}
}

// noteLeading follows the log and the commit index in a leader's message.
func (c *Checker) noteLeading(n *node, m *wire.Message) {
	r := &c.requests
	r.highest = max(r.highest, c.verifiable(m))
	n.aware.learn(m.Commit, m.Term)
	for i := range r.changes {
		if ch := &r.changes[i]; ch.through > 0 && ch.from == 0 && ch.term == m.Term && m.Commit >= ch.through {
			ch.from = r.highest
		}
	}
}

func (a *awareness) learn(commit, term int64) {
	if commit > a.commit {
		a.commit, a.term = commit, max(a.term, term)
	}
}

// noteOffer records the commit index in an append that a node has yet to acknowledge.
func (c *Checker) noteOffer(n *node, m *wire.Message) {
	a := &n.aware
	if len(m.Entries) == 0 || !m.Has.All(wire.HasIndex|wire.HasTerm) || a.offered > a.commit && a.end.term == m.Term {
		return
	}
	if t := c.terms.find(m.Term); t != nil && m.End() > t.peer(n.id).offered {
		a.offered, a.end = min(m.Commit, m.End()), position{m.End(), m.Term}
	}
}

// noteAccepted records the commit index that a node has accepted with some entries.
func (c *Checker) noteAccepted(n *node, m *wire.Message) {
	a := &n.aware
	if term, ok := answeredTerm(m); ok && term == a.end.term && Acknowledged(m) == a.end.index {
		a.learn(a.offered, term)
		c.completeFormation()
	} else if Acknowledged(m) > a.end.index { // another append may have brought the entries
		a.offered = 0
	}
}

// completeFormation starts to count the initial nodes as voters once they all know that their joins are committed.
// Configurations that decode need no such help, and without marked entries a later change would go unnoticed.
func (c *Checker) completeFormation() {
	f := &c.requests.formation
	if f.through == 0 || f.from > 0 || !c.members.hidden || c.Voters < 3 {
		return
	}
	for id := range raftdef.NodeID(c.Voters) {
		if c.node(id+1).aware.commit < f.through {
			return
		}
	}
	f.from, f.term = c.requests.highest, c.terms.list[len(c.terms.list)-1].number
	for _, t := range c.terms.list { // no commit has been checked so far
		t.justified = f.from
	}
}

// possibleVoters returns the nodes that certainly vote, and those that may, if some confirmed changes are in force.
func (c *Checker) possibleVoters(inForce func(*change) bool) (sure, maybe []raftdef.NodeID) {
	last := raftdef.NodeID(c.Voters)
	for _, ch := range c.requests.changes {
		last = max(last, ch.node)
	}
	for id := raftdef.NodeID(1); id <= last; id++ {
		votes, doubt := int(id) <= c.Voters, false
		// An open request may take effect after any confirmed one. A voter that joins again may leave first.
		mayJoin, mayLeave := false, false
		for i := range c.requests.changes {
			switch ch := &c.requests.changes[i]; {
			case ch.node != id:
			case ch.through == 0:
				mayJoin, mayLeave = mayJoin || ch.votes, true
			case inForce(ch):
				votes, doubt = ch.votes, false
			default:
				doubt = doubt || votes || ch.votes
			}
		}
		if doubt || mayJoin || mayLeave && votes {
			maybe = append(maybe, id)
		} else if votes {
			sure = append(sure, id)
		}
	}
	return sure, maybe
}

// requestedVoters returns, of the configurations that the leader of t may use for an index, the one in which the nodes
// that count come closest to a majority.
func (c *Checker) requestedVoters(t *term, index int64, counts func(raftdef.NodeID) bool) []raftdef.NodeID {
	sure, maybe := c.possibleVoters(func(ch *change) bool { return t.uses(ch, index) })
	return slices.Sorted(slices.Values(append(sure, those(maybe, counts)...)))
}

// uses reports whether the leader of t certainly uses a confirmed change for an index.
func (t *term) uses(ch *change, index int64) bool {
	return t.campaign != nil && t.campaign.commit >= ch.through || t.number == ch.term && ch.from > 0 && index > ch.from
}

// requestedQuorum is [Checker.quorum] by the requests alone.
func (c *Checker) requestedQuorum(t *term, index int64, counts func(raftdef.NodeID) bool) ([]raftdef.NodeID, bool) {
	voters, f := c.requestedVoters(t, index, counts), &c.requests.formation
	yes := count(voters, counts)
	if c.Dialect.Joins && !t.uses(f, index) {
		// Every log has all joins, and shows that all but the last are committed.
		return voters, 2*yes >= len(voters) || t.number <= f.term && index <= f.from
	}
	return voters, 2*yes > len(voters)
}
