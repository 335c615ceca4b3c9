package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(90, lateAppends, rule.Rule{
	Name: rule.LateAppends, Title: "late appends delete nothing", Area: rule.Replication, Section: "§5.3", Nodes: 3,
	Needs: rule.Messages | rule.Writes,
	About: "An append with entries, and one without, arrive after later ones. The follower then shows its log.",
	Check: "log-matching", Code: "accepted-without-previous", Statements: []string{failure.RuleKeepMatching},
	Symptoms: []string{
		"log-matching", situation.ClaimedUnreceived, "refinement/wrong-range-written", "committed-entries/dropped",
		"refinement/truncation-without-conflict",
	},
}, situation.Requires(situation.LostEntry, lateEntries, lateHeartbeat))

const (
	lateEntries    = "late append(s) with entries"
	lateHeartbeat  = "late append(s) without entries"
	lateSeveral    = "late append(s) with several entries"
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

// tryLateness delays an append in each way, until its situation has counted. It returns the last way that it tried.
func tryLateness(d *situation.Tester, what string) (last lateness) {
	for _, way := range []lateness{overtaken, overtaken, redialed} {
		if d.Wanted(what) && (way != redialed || d.Paces()) {
			delayAppend(d, what, way)
			last = way
		}
	}
	return last
}

func lateAppends(d *situation.Tester) {
	ways := map[string]lateness{}
	for _, what := range []string{lateEntries, lateHeartbeat} {
		if what == lateHeartbeat && d.Trace().First(0, func(e *trace.Event) bool { return e.Kind == wire.Heartbeat }) != nil {
			d.Moot("heartbeats are messages of their own, without a position at which to cut the log", what)
		}
		ways[what] = tryLateness(d, what)
		for i := 0; i < bursts && d.Wanted(what); i++ {
			delayAppend(d, what, together)
			ways[what] = together
		}
	}
	if !d.Unsettled() {
		repeatAppends(d)
	}
	// A follower may handle an append's first entry correctly, and no other. Not every leader sends several at once, so
	// the rule does not require this situation.
	if !d.Over() && !d.Unsettled() && d.Evidence.Count(lateEntries) > 0 {
		delayAppend(d, lateSeveral, ways[lateEntries])
	}
	if d.Trace().First(0, func(e *trace.Event) bool { return e.Campaigns(e.From) }) == nil {
		d.Missed("no follower's messages revealed its log")
		return
	}
	d.Cannot("appends share a connection, and the follower handled them in order", lateEntries, lateHeartbeat)
}

// delayAppend holds one append to a follower while the others commit more entries.
func delayAppend(d *situation.Tester, what string, way lateness) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	from, follower := d.Trace().Mark(), d.Others(leader)[0]
	all := d.Hold("appends", nodeset.Just(leader), nodeset.Just(follower), trace.FromLeader)
	d.Crawl(follower)
	first := provokeAppend(d, what, leader, follower)
	if first == nil && what == lateSeveral {
		// A pipelining leader sends each entry alone, until the follower rejects an append because of a gap.
		gap := d.Hold("earlier appends", nodeset.Just(leader), nodeset.Just(follower),
			d.Trace().SentSoFar(from, trace.FromLeader))
		d.Release(all)
		d.Put(leader)
		all, first = gap, awaitAppend(d, from, what, leader, follower)
	}
	if first == nil {
		return
	}
	late := d.Hold("copies of one append", nodeset.Just(leader), nodeset.Just(follower), func(m *wire.Message) bool {
		return m == first.Message
	})
	deliverOld := func() {}
	if way == redialed {
		deliverOld = breakConnection(d, leader, follower)
	}
	if way != together {
		d.Release(all)
	}
	compaction, writes := probe.WatchCompaction(d.Driver, follower), int64(d.SnapshotWrites())
	if what == compactedAppend {
		compaction.Fill(leader, d.SnapshotWrites())
	}
	// Two entries follow, because the last index in a vote request may be too high by one.
	d.Finish(d.Heartbeats(2), d.Put(leader))
	d.Finish(d.Heartbeats(2), d.Put(leader))
	passed := func() bool {
		n := d.Trace().Node(follower)
		return n.Acked.Index > first.End()+1 && (what != compactedAppend || n.Told >= first.End()+writes)
	}
	if way != together && !d.Until(d.Timeouts(4), passed) {
		d.Expire(leader)
		if !d.Until(d.Heartbeats(3), passed) {
			return
		}
	}
	d.Wait(d.Moment())
	// A follower may protect its committed entries alone, so it gets one whose commit it does not learn of.
	if way != together && d.Clients() != nil {
		acked := d.Trace().Node(follower).Acked
		d.Put(leader)
		d.Until(d.Heartbeats(2), func() bool { return d.Trace().Node(follower).Acked != acked })
	}
	classify := lateAppend(follower)
	switch what {
	case compactedAppend:
		classify = appendBelowSnapshot(compaction.Poll(), writes)
	case lateSeveral:
		classify = lateAppendOfSeveral(follower)
	}
	// No later append may repair the log before the follower has shown it.
	sent := d.Trace().SentSoFar(from, trace.FromLeader)
	d.Only(func(m *wire.Message) bool { return m.To != follower && m.From != follower || sent(m) })
	deliverOld()
	d.Release(all, late)
	d.Pace(driver.EvenClock, follower)
	d.Wait(d.Moment())
	if d.Listen(nodeset.Just(follower)) > 0 {
		d.Tally(from, classify)
	}
}

// entriesOf is the least number of entries in the append of each situation.
var entriesOf = map[string]int{lateHeartbeat: 0, lateEntries: 1, compactedAppend: 1, lateSeveral: 2}

// provokeAppend makes the writes for a situation's append. It returns the event that sends it, or nil.
func provokeAppend(d *situation.Tester, what string, leader, follower raftdef.NodeID) *trace.Event {
	from := d.Trace().Mark()
	for range entriesOf[what] {
		d.Finish(d.Heartbeats(2), d.Put(leader))
	}
	return awaitAppend(d, from, what, leader, follower)
}

func awaitAppend(d *situation.Tester, from trace.Mark, what string, leader, follower raftdef.NodeID) *trace.Event {
	return d.Await(from, d.Heartbeats(2), func(e *trace.Event) bool {
		fits := len(e.Entries) >= entriesOf[what] && (what != lateHeartbeat || len(e.Entries) == 0)
		return e.SentBy(leader, wire.Append) && e.To == follower && fits
	})
}

// repeatAppends holds the replies, so that the leader sends its entries again.
func repeatAppends(d *situation.Tester) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	from, followers := d.Trace().Mark(), d.Others(leader)
	replies := d.Hold("replies", followers, nodeset.Just(leader), trace.Kinds(wire.AppendReply))
	undo := d.Duplicate(leader, followers[0])
	d.StartWrites(leader, 2)
	d.Wait(d.Heartbeats(2))
	undo()
	d.IsolateAll()
	d.Release(replies)
	if d.Listen(followers[:1]) > 0 {
		d.Tally(from, lateAppend(followers[0]))
	}
}

func lateAppendOfSeveral(follower raftdef.NodeID) situation.Classifier {
	return func(t *trace.Trace, e *trace.Event) string {
		if lateAppend(follower)(t, e) == lateEntries && len(e.Entries) > 1 {
			return lateSeveral
		}
		return ""
	}
}

// lateAppend classifies the appends that a follower handled after it had acknowledged their entries. One is late if it
// ends before those, and no append that follows it can restore them.
func lateAppend(follower raftdef.NodeID) situation.Classifier {
	return func(t *trace.Trace, e *trace.Event) string {
		if !e.DeliveredTo(follower, wire.Append) || !e.Has.All(wire.HasIndex) || !t.Handled(e) {
			return ""
		}
		// Requests that arrive together are handled in the order of their replies.
		handled := e
		if t.Paired {
			handled = t.Reply(e)
		}
		acked := handled.Node.Acked
		restored := t.First(handled.Place+1, func(r *trace.Event) bool {
			if t.Paired {
				return !r.Delivered && r.From == follower && r.Acknowledges() >= acked.Index
			}
			return r.DeliveredTo(follower, wire.Append) && r.Index <= e.End() && r.End() >= acked.Index
		})
		switch {
		case acked.Term != e.Term || e.Index >= acked.Index || e.Index == 0 && len(e.Entries) == 0:
			return ""
		case e.End() >= acked.Index:
			return repeatedAppend
		case restored != nil:
			return ""
		case len(e.Entries) > 0:
			return lateEntries
		}
		return lateHeartbeat
	}
}
