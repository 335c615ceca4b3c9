package check

import (
	"slices"
	"time"

	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// maxHistory bounds the terms and the acknowledgements that are remembered per node.
const maxHistory = 16

// mark places a sent message in its sender's history.
type mark struct {
	term         int64
	boot         int
	clock, event uint64
	// restarted is the event in which the sender's previous process ended, or 0.
	restarted uint64
	at        time.Duration
}

// forgotten describes the marked message for a failure in which its sender has forgotten it.
func (m mark) forgotten() failure.Storage {
	return failure.Storage{Message: m.event, MessageAt: m.at, Boot: m.restarted}
}

// holding states that a node had the log of the leader of a term up to index. An acknowledgement must be durable. A
// leader may send entries before it has written them, so those are volatile.
type holding struct {
	mark
	index    int64
	volatile bool
	// snapshot is the last term of the snapshot whose acceptance this is, or 0.
	snapshot int64
}

// node holds what the messages show about one node.
type node struct {
	id raftdef.NodeID
	// boot counts restarts, the latest in the event restarted. disk counts wipes and rollbacks.
	boot, disk int
	restarted  uint64
	// diskFailed is set if a file operation has failed in this boot.
	diskFailed bool
	// campaigned and led are the highest terms in which the node asked for votes and acted as leader.
	campaigned, led int64
	// won is the latest term in which it did both.
	won int64
	// firstLed is the term of its first message as a leader.
	firstLed int64

	// shown lists the rising terms that the node has sent in this boot, and promised is the highest term in which it
	// granted a vote, accepted an append or led. Other messages may leave before the term is durable.
	shown    []mark
	promised mark
	holdings []holding
	// acceptsEmpty is set once the node has accepted an append without entries.
	acceptsEmpty bool

	inbox inbox
	aware awareness
}

func (n *node) restart(event uint64) {
	n.boot++
	n.restarted, n.diskFailed = event, false
	n.shown = n.shown[:0]
	n.holdings = slices.DeleteFunc(n.holdings, func(h holding) bool { return h.volatile })
	n.inbox.restart()
	n.aware = awareness{}
}

func (n *node) erase() {
	n.disk++
	n.shown, n.promised, n.holdings = nil, mark{}, nil
}

// hold records a holding. When the history is full, it drops one that a later holding implies, or else the oldest.
func (n *node) hold(h holding) {
	implies := func(a, b holding) bool { return a.term == b.term && a.index >= b.index && (b.volatile || !a.volatile) }
	if slices.ContainsFunc(n.holdings, func(old holding) bool { return implies(old, h) }) {
		return
	}
	if n.holdings = append(n.holdings, h); len(n.holdings) <= maxHistory {
		return
	}
	drop := 0
	for i, old := range n.holdings {
		if slices.ContainsFunc(n.holdings[i+1:], func(later holding) bool { return implies(later, old) }) {
			drop = i
			break
		}
	}
	n.holdings = slices.Delete(n.holdings, drop, drop+1)
}

// holdsMore reports whether the node has acknowledged a higher index in the term of a holding.
func (n *node) holdsMore(h holding) bool {
	return slices.ContainsFunc(n.holdings, func(g holding) bool { return g.term == h.term && g.index > h.index })
}

// precedes reports whether the marked message was built before m, which its sender is sending now.
func (n *node) precedes(earlier mark, m *wire.Message) bool {
	return earlier.boot < n.boot || m.Request != nil && earlier.clock < m.Request.Arrival
}

// retained returns how much of a holding the node must still have. A leader of a later term, up to lastTerm, may have
// replaced every entry that is not known to be in its log, if any of its appends reached the node.
func (c *Checker) retained(n *node, h holding, lastTerm int64) position {
	t := c.terms.find(h.term)
	if t == nil || t.disputed {
		return position{}
	}
	index := h.index
	for _, later := range c.terms.after(h.term) {
		if later.number > lastTerm || index == 0 {
			break
		}
		switch p := later.peers[n.id]; {
		case p == nil || !p.reached:
		case later.disputed:
			index = 0
		default:
			index = t.log.common(later.log, index)
		}
	}
	if n.inbox.termless {
		index = 0
	}
	return position{index: index, term: t.log.atOrBefore(index).term}
}

// position identifies an entry. A term of 0 is unknown.
type position struct{ index, term int64 }

// behind reports whether a log that ends at p is certainly less up to date than a log that contains an entry at
// held.index whose term is at least held.term (Raft paper §5.4.1).
func (p position) behind(held position) bool {
	if p.index == 0 {
		return held.index > 0
	}
	return p.term > 0 && (p.term < held.term || p.term == held.term && p.index < held.index)
}
