package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(90, lateAppends, rule.Rule{
	Name: rule.LateAppends, Title: "late appends delete nothing", Area: rule.Replication, Section: "§5.3", Nodes: 3,
	Needs: rule.Messages | rule.Writes,
	About: "An append with entries, and one without, arrive after later ones. The follower then shows its log.",
	Check: "log-matching", Code: "accepted-without-previous", Statements: []string{failure.RuleKeepMatching},
	Symptoms: []string{"log-matching", claimedUnreceived},
}, requires(lostEntry, lateEntries, lateHeartbeat))

const (
	lateEntries    = "late append(s) with entries"
	lateHeartbeat  = "late append(s) without entries"
	repeatedAppend = "repeated append(s)"
	// bursts is how often appends are released together. The follower's scheduler decides their order.
	bursts = 6
)

// lateness is the way in which an append comes to be handled after later ones.
type lateness int

const (
	// overtaken lets later appends pass, if need be once the leader has given up on its call.
	overtaken lateness = iota
	// redialed leaves the append in a connection that times out at the leader.
	redialed
	// together holds the later appends too, so that all arrive at once.
	together
)

// tryLateness delays an append in each way, until its situation has counted.
func tryLateness(d *tester, what string) {
	for _, way := range []lateness{overtaken, overtaken, redialed} {
		if d.wanted(what) && (way != redialed || d.paces()) {
			delayAppend(d, what, way)
		}
	}
}

func lateAppends(d *tester) {
	for _, what := range []string{lateEntries, lateHeartbeat} {
		if what == lateHeartbeat && d.Trace().first(0, func(e *event) bool { return e.Kind == wire.Heartbeat }) != nil {
			d.moot("heartbeats are messages of their own, without a position at which to cut the log", what)
		}
		tryLateness(d, what)
		for i := 0; i < bursts && d.wanted(what); i++ {
			delayAppend(d, what, together)
		}
	}
	if !d.Unsettled() {
		repeatAppends(d)
	}
	if d.Trace().first(0, func(e *event) bool { return e.campaigns(e.From) }) == nil {
		d.missed("no follower's messages revealed its log")
		return
	}
	d.cannot("appends share a connection, and the follower handled them in order", lateEntries, lateHeartbeat)
}

// delayAppend holds one append to a follower while the others commit more entries.
func delayAppend(d *tester, what string, way lateness) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, follower := d.Trace().mark(), d.others(leader)[0]
	all := d.hold("appends", just(leader), just(follower), fromLeader)
	d.crawl(follower)
	withEntries := what != lateHeartbeat
	if withEntries {
		d.finish(d.heartbeats(2), d.put(leader))
	}
	first := d.await(from, d.heartbeats(2), func(e *event) bool {
		return e.sentBy(leader, wire.Append) && e.To == follower && (len(e.Entries) > 0) == withEntries
	})
	if first == nil {
		return
	}
	late := d.hold("copies of one append", just(leader), just(follower), func(m *wire.Message) bool {
		return m == first.Message
	})
	deliverOld := func() {}
	if way == redialed {
		deliverOld = breakConnection(d, leader, follower)
	}
	if way != together {
		d.release(all)
	}
	compaction, writes := watchCompaction(d.driver, follower), int64(d.snapshotWrites())
	if what == compactedAppend {
		compaction.fill(leader, d.snapshotWrites())
	}
	// Two entries follow, because the last index in a vote request may be too high by one.
	d.finish(d.heartbeats(2), d.put(leader))
	d.finish(d.heartbeats(2), d.put(leader))
	passed := func() bool {
		n := d.Trace().Node(follower)
		return n.acked.index > first.End()+1 && (what != compactedAppend || n.told >= first.End()+writes)
	}
	if way != together && !d.until(d.timeouts(4), passed) {
		d.expire(leader)
		if !d.until(d.heartbeats(3), passed) {
			return
		}
	}
	d.wait(d.moment())
	classify := lateAppend(follower)
	if what == compactedAppend {
		classify = appendBelowSnapshot(compaction.poll(), writes)
	}
	// No later append may repair the log before the follower has shown it.
	sent := d.Trace().sentSoFar(from, fromLeader)
	d.only(func(m *wire.Message) bool { return m.To != follower && m.From != follower || sent(m) })
	deliverOld()
	d.release(all, late)
	d.pace(evenClock, follower)
	d.wait(d.moment())
	if d.listen(just(follower)) > 0 {
		d.tally(from, classify)
	}
}

// repeatAppends holds the replies, so that the leader sends its entries again.
func repeatAppends(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, followers := d.Trace().mark(), d.others(leader)
	replies := d.hold("replies", followers, just(leader), kinds(wire.AppendReply))
	undo := d.duplicate(leader, followers[0])
	d.startWrites(leader, 2)
	d.wait(d.heartbeats(2))
	undo()
	d.isolateAll()
	d.release(replies)
	if d.listen(followers[:1]) > 0 {
		d.tally(from, lateAppend(followers[0]))
	}
}

// lateAppend classifies the appends that a follower handled after it had acknowledged their entries. One is late if it
// ends before those, and no append that follows it can restore them.
func lateAppend(follower raft.NodeID) classifier {
	return func(t *trace, e *event) string {
		if !e.deliveredTo(follower, wire.Append) || !e.Has.All(wire.HasIndex) || !t.handled(e) {
			return ""
		}
		// Requests that arrive together are handled in the order of their replies.
		handled := e
		if t.paired {
			handled = t.reply(e)
		}
		acked := handled.node.acked
		restored := t.first(handled.place+1, func(r *event) bool {
			if t.paired {
				return !r.delivered && r.From == follower && r.acknowledges() >= acked.index
			}
			return r.deliveredTo(follower, wire.Append) && r.Index <= e.End() && r.End() >= acked.index
		})
		switch {
		case acked.term != e.Term || e.Index >= acked.index || e.Index == 0 && len(e.Entries) == 0:
			return ""
		case e.End() >= acked.index:
			return repeatedAppend
		case restored != nil:
			return ""
		case len(e.Entries) > 0:
			return lateEntries
		}
		return lateHeartbeat
	}
}
