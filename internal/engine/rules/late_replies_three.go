package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
)

// This file brings about outdated acknowledgements in a cluster of three. There, one acknowledgement makes a majority,
// so its entries can be replaced only if they are of an earlier term than the append (Raft paper Figure 8).

const needsFiveNodes = "replies from an earlier term need five nodes"

// comeback is a trial in which old leads three terms, and rival the two in between.
type comeback struct {
	d                    *situation.Tester
	old, rival, follower raftdef.NodeID
	// base is the end of the common log, and acked the follower's acknowledgement in the second term of old.
	base  int64
	acked *trace.Event
	// replies is nil if that acknowledgement is delivered in its own term.
	replies *driver.Hold
}

func returnWithThreeNodes(d *situation.Tester) {
	if len(d.Voters()) != 3 || !d.Trace().Paired || d.Sticky() || !d.Paces() {
		d.Cannot(needsFiveNodes, earlierMatch, earlierReply)
		return
	}
	// The last is repeated, because the election timeout that the leader draws may exceed the deadline of its call.
	for _, what := range []string{earlierMatch, earlierReply, earlierReply} {
		d.Try(func(d *situation.Tester) {
			c := comeback{d: d, old: d.Settle()}
			if c.old != raftdef.None && c.fork() && c.copyOldEntries(what == earlierReply) && c.replaceEntries() {
				c.leadAgain(what)
			}
		}, notElectedAgain, what)
	}
}

// fork gives old a long tail, and then rival a short one of a later term. Neither reaches another node.
func (c *comeback) fork() bool {
	d, rest := c.d, c.d.Others(c.old)
	c.rival, c.follower = rest[0], rest[1]
	d.IsolateAll()
	d.Crawl(rest...)
	_, base := d.StartWrites(c.old, 2*driver.StaleWrites)
	c.base = base.Index
	d.Until(d.Heartbeats(2)+d.WriteDelay(2*driver.StaleWrites), func() bool {
		return d.Trace().Node(c.old).Led.Index >= c.base+2*driver.StaleWrites
	})
	if !c.elect(c.rival, c.follower) {
		return false
	}
	d.StartWrites(c.rival, 1)
	return d.Trace().Node(c.rival).Led.Index > c.base
}

// elect runs only a candidate's clock until it leads a new term, whose appends are held. Those of its earlier terms
// pass, because its requests may be queued behind them.
func (c *comeback) elect(id, voter raftdef.NodeID) bool {
	d := c.d
	term := max(d.Trace().Node(id).Term, d.Trace().Node(voter).Term)
	d.Crawl(nodeset.Without(d.Voters(), id)...)
	d.Pace(driver.EvenClock, id)
	d.Only(func(m *wire.Message) bool {
		return trace.Within(id, voter)(m) && (!m.Kind.FromLeader() || m.From == id && m.Term < term)
	})
	return d.Await(d.Trace().Mark(), d.Timeouts(4), func(e *trace.Event) bool {
		return e.Leads(id) && e.Term > term
	}) != nil
}

// copyOldEntries has old lead again, until the follower acknowledges its tail.
func (c *comeback) copyOldEntries(delayed bool) bool {
	d := c.d
	if !c.elect(c.old, c.follower) {
		return false
	}
	acknowledges := func(m *wire.Message) bool { return m.To == c.old && check.Acknowledged(m) > c.base }
	if delayed {
		c.replies = d.Hold("acknowledgements", nodeset.Just(c.follower), nodeset.Just(c.old), acknowledges)
	}
	from := d.Trace().Mark()
	d.Split([]raftdef.NodeID{c.old, c.follower})
	c.acked = d.Await(from, d.Timeouts(4), func(e *trace.Event) bool { return acknowledges(e.Message) })
	d.Crawl(c.old)
	d.Wait(d.Moment())
	if d.Trace().First(from, mixesTerms) != nil { // an entry of its own term commits the tail
		d.Cannot(needsFiveNodes, earlierMatch, earlierReply)
		return false
	}
	return c.acked != nil
}

// replaceEntries has rival lead again, and replace the tail of old.
func (c *comeback) replaceEntries() bool {
	d := c.d
	if !c.elect(c.rival, c.follower) {
		return false
	}
	d.Split([]raftdef.NodeID{c.old, c.rival})
	return d.Until(d.Timeouts(2), func() bool { return d.Trace().Acknowledged(c.old, d.Trace().Node(c.rival).Led) })
}

// leadAgain elects old, whose new entry reaches no node and has an index that the follower has acknowledged.
func (c *comeback) leadAgain(what string) {
	d, index := c.d, c.acked.Acknowledges()
	if !c.elect(c.old, c.rival) {
		return
	}
	from, inherited := d.Trace().Mark(), d.Trace().Node(c.old).Led.Index
	// Heartbeats are answered, because a leader may count its match indexes only when a reply arrives.
	d.Only(func(m *wire.Message) bool {
		return m.To == c.old || m.From == c.old && m.To == c.rival && m.End() <= inherited
	})
	answers := d.Hold("replies", nodeset.Just(c.rival), nodeset.Just(c.old), trace.Kinds(wire.AppendReply))
	if d.Clients() != nil { // a leader may discard an acknowledgement that exceeds its log
		d.StartWrites(c.old, int(index-inherited))
		d.Wait(d.Moment())
	}
	d.Release(c.replies)
	d.Until(d.Heartbeats(1)+d.WriteDelay(1), func() bool { return d.Trace().Node(c.old).Led.Index > inherited })
	d.Release(answers)
	d.Wait(d.Heartbeats(3))
	t := d.Trace()
	arrived := t.First(0, func(e *trace.Event) bool { return e.Delivered && e.Message == c.acked.Message })
	counted := t.First(from, func(e *trace.Event) bool {
		return e.DeliveredTo(c.old, wire.AppendReply) && e.OK && e.Node.Leading() && e.Node.Led.Index > inherited &&
			trace.RequestTerm(e.Message) == e.Node.Term
	})
	if arrived != nil && counted != nil && index > inherited && t.ShowsCommit(c.old, counted) {
		d.SawAt(counted, what, 1)
	}
}
