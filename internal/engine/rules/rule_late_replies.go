package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(110, lateReplies, rule.Rule{
	Name: rule.LateReplies, Title: "late replies commit nothing", Area: rule.Replication, Section: "§5.3", Nodes: 5,
	Needs: rule.Messages | rule.Writes,
	About: "Replies arrive repeatedly, after the leader's log has grown, and after it was replaced.",
	Check: "committed-entries", Code: "not-acknowledged", Statements: []string{failure.RuleMajorityCopies},
}, situation.Requires(situation.EarlyCommit, lateAck, repeatedAck, lateHeartbeatReply, earlierMatch, earlierReply))

const (
	lateAck            = "acknowledgement(s) arrived after the leader's log had grown"
	repeatedAck        = "repeated acknowledgement(s)"
	repeatedRejection  = "repeated rejection(s)"
	lateHeartbeatReply = "heartbeat response(s) arrived after the leader's log had grown"
	earlierMatch       = "re-elected leader(s) had match indexes from an earlier term"
	earlierReply       = "acknowledgement(s) from an earlier term arrived"
)

const notElectedAgain = "the old leader was not elected again with a shorter log"

// lateReplies delivers acknowledgements after the leader has appended more entries. It also has
// a leader return in a later term to a follower that acknowledged entries which have since been replaced.
func lateReplies(d *situation.Tester) {
	const unseen = "no reply arrived while the leader had a later entry in flight"
	blank := func(e *trace.Event) bool { return e.Kind == wire.AppendReply && e.OK && e.Acknowledges() == 0 }
	// A leader that takes a heartbeat's reply for an acknowledgement may never repair the log of a lagging follower, and
	// then the cluster does not settle for another trial. So this trial precedes the one that leaves a follower behind.
	d.Settle()
	d.Wait(d.Heartbeats(2))
	if d.Trace().First(0, blank) != nil {
		delayReplies(d, lateHeartbeatReply)
	}
	repeatRejections(d)
	d.Try(func(d *situation.Tester) { delayReplies(d, lateAck) }, unseen, lateAck)
	d.Try(func(d *situation.Tester) { delayReplies(d, repeatedAck) }, unseen, repeatedAck)
	d.Cannot("the leader gives up a call before its repetition is answered", repeatedAck)
	d.Settle()
	idle := d.Trace().Mark()
	d.Wait(d.Heartbeats(2))
	answered := d.Trace().First(idle, func(e *trace.Event) bool { return e.Follows(e.From) }) != nil
	if answered && d.Trace().First(0, blank) == nil && d.Evidence.Count(lateAck) > 0 {
		d.Moot("the replies to heartbeats are messages of their own, or name an index", lateHeartbeatReply)
	}
	d.Try(func(d *situation.Tester) { delayReplies(d, lateHeartbeatReply) }, unseen, lateHeartbeatReply)
	if len(d.Voters()) < 5 {
		returnWithThreeNodes(d)
		return
	}
	d.Try(returnToStaleFollower, notElectedAgain, earlierMatch, earlierReply)
}

// repeatRejections gives a new leader more rejections of one index than there are entries before it. A leader that
// steps back for each then leaves its log. This comes early, while the log is short.
func repeatRejections(d *situation.Tester) {
	const longestLog = 16
	old, short := leaveBehind(d)
	if old == raftdef.None || d.Clients() == nil {
		return
	}
	from, group, leader := d.Trace().Mark(), nodeset.Without(d.Voters(), old), d.Others(old, short)[0]
	replies := d.Hold("replies", nodeset.Just(short), nodeset.Just(leader), trace.Kinds(wire.AppendReply))
	d.Split(group)
	if !d.Elect(leader, group) {
		return
	}
	d.Split(d.Voters())
	d.Crawl(short)
	rejects := func(e *trace.Event) bool {
		return e.From == short && e.To == leader && e.Kind == wire.AppendReply && !e.OK
	}
	for range min(d.Trace().Node(old).Led.Index, longestLog) + 1 {
		sent := d.Trace().Mark()
		d.Put(leader)
		if d.Await(sent, d.Heartbeats(1), rejects) == nil {
			break
		}
	}
	d.Release(replies)
	d.Wait(d.Heartbeats(2))
	d.Saw(repeatedRejection, d.Trace().Count(from, func(e *trace.Event) bool { return e.Delivered && rejects(e) })-1)
}

// delayReplies holds the replies of just enough followers for a majority. The others still answer, so a leader that
// serves one client at a time can finish its write and append the next one, which reaches no node.
func delayReplies(d *situation.Tester, what string) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	from, followers, base := d.Trace().Mark(), d.Others(leader), d.Trace().Node(leader).Led
	late := followers[:d.Copies()-1]
	withEntry := what != lateHeartbeatReply
	if withEntry {
		base.Index++
		d.Put(leader)
	}
	replies := d.Hold("replies", late, nodeset.Just(leader), func(m *wire.Message) bool {
		return m.Kind == wire.AppendReply && (!withEntry || check.Acknowledged(m) >= base.Index)
	})
	for _, id := range late {
		answers := func(e *trace.Event) bool {
			return e.SentBy(id, wire.AppendReply) && (!withEntry || e.Acknowledges() >= base.Index)
		}
		first := d.Await(from, d.Heartbeats(2)+d.WriteDelay(1), answers)
		if first == nil {
			return
		}
		if what == repeatedAck && !awaitRepetition(d, first, answers) {
			return
		}
	}
	d.Wait(d.Moment())
	end := d.Trace().Node(leader).Led
	d.Hold("later entries", nodeset.Just(leader), followers, func(m *wire.Message) bool {
		return m.Kind == wire.Snapshot || m.Kind == wire.Append && m.End() > end.Index
	})
	d.Crawl(followers...)
	d.Put(leader)
	d.Until(d.Heartbeats(3)+d.WriteDelay(1), func() bool { return d.Trace().Node(leader).Led != end })
	d.Release(replies)
	d.Wait(d.Heartbeats(2))
	d.Tally(from, lateReply)
}

// awaitRepetition reports whether a follower whose reply is held answers again. A leader that lets a whole election
// timeout pass instead has only one append in flight, because a slower repetition would not keep its follower.
func awaitRepetition(d *situation.Tester, first *trace.Event, answers func(*trace.Event) bool) bool {
	if d.Await(first.Place+1, d.Heartbeats(2), answers) != nil {
		return true
	}
	d.Crawl(nodeset.Without(d.Voters(), first.To)...)
	if d.Await(first.Place+1, d.Timeouts(1), answers) != nil {
		return true
	}
	if d.Leader() == first.To {
		d.Moot("the leader waited for a whole election timeout for the reply to one append", repeatedAck)
	}
	return false
}

// lateReply classifies the reply that would complete a majority for the leader's last entry, if replies were taken to
// cover the whole log.
func lateReply(t *trace.Trace, e *trace.Event) string {
	led := e.Node.Led
	late := func(r *trace.Event) bool {
		return r.Kind == wire.AppendReply && r.OK && r.Node.Led == led && trace.RequestTerm(r.Message) == led.Term
	}
	if !e.DeliveredTo(e.To, wire.AppendReply) || !e.Node.Leading() || !t.ShowsCommit(e.To, e) {
		return ""
	}
	justified := t.First(0, func(r *trace.Event) bool {
		return r.Delivered && r.To == e.To && trace.RequestTerm(r.Message) == led.Term && r.Acknowledges() >= led.Index
	})
	repeats := func(r *trace.Event) bool {
		return r.Acknowledges() > 0 && late(r) && t.First(0, func(q *trace.Event) bool {
			return q.Delivered && q.From == r.From && q.To == r.To && q.Acknowledges() == r.Acknowledges() &&
				trace.RequestTerm(q.Message) == led.Term
		}) != r
	}
	switch {
	case justified != nil:
	case t.CompletesMajority(e, func(r *trace.Event) bool { return r.Acknowledges() > 0 && late(r) }):
		return lateAck
	case t.CompletesMajority(e, repeats):
		return repeatedAck
	case t.CompletesMajority(e, func(r *trace.Event) bool { return r.Acknowledges() == 0 && late(r) }):
		return lateHeartbeatReply
	}
	return ""
}

func returnToStaleFollower(d *situation.Tester) {
	old := d.Settle()
	if old == raftdef.None {
		return
	}
	followers := d.Others(old)
	stale, rest := followers[0], followers[1:]
	// The follower acknowledges entries that cannot commit. Its replies to the later ones stay in flight.
	d.Split([]raftdef.NodeID{old, stale})
	d.Crawl(rest...)
	v := &divergence{old: old}
	v.calls, v.base = d.StartWrites(old, 2*driver.StaleWrites)
	lengthen(d, v)
	d.Wait(d.Heartbeats(1))
	replies := d.Hold("replies", nodeset.Just(stale), nodeset.Just(old), trace.Kinds(wire.AppendReply))
	d.StartWrites(old, 1)
	if d.Trace().Node(old).Led == d.Trace().Node(stale).Acked {
		d.Expire(old)
	}
	d.Wait(d.Heartbeats(1))
	d.Crawl(old, stale)
	d.Pace(driver.EvenClock, rest...)
	d.Split(rest)
	leader := d.Commit(rest, 1)
	group := nodeset.With(rest, old)
	d.Split(group)
	if leader == raftdef.None {
		return
	}
	d.RunFor(d.Heartbeats(1), old)
	if !d.Followed(leader, group) {
		return
	}
	// The old leader returns, and its next entry reaches one node less than a majority.
	group = nodeset.Without(group, leader)
	d.Split(group)
	if !d.Elect(old, group) {
		return
	}
	from := d.Trace().Mark()
	d.Split(nodeset.With(nodeset.Without(group, old)[:max(d.Copies()-2, 0)], old), []raftdef.NodeID{old, stale})
	d.Hold("appends", nodeset.Just(old), nodeset.Just(stale), trace.FromLeader)
	d.Crawl(followers...)
	d.Pace(driver.SlowClock, old) // with CheckQuorum, it must not step down yet
	d.StartWrites(old, 1)
	d.Wait(d.Heartbeats(1))
	// A leader may discard an acknowledgement that exceeds its log, so the log grows to the index in the held replies.
	acked := d.Trace().Node(stale).Acked.Index
	if missing := acked - d.Trace().Node(old).Led.Index; missing > 0 && d.Clients() != nil {
		d.StartWrites(old, int(missing))
		d.Until(d.Heartbeats(4), func() bool { return d.Trace().Node(old).Led.Index >= acked })
		d.Wait(d.Heartbeats(1))
	}
	d.Release(replies)
	d.Pace(driver.EvenClock, old)
	d.Wait(d.Heartbeats(3))
	d.Tally(from, staleAcknowledgement)
	if d.Evidence.Count(earlierMatch) > 0 {
		d.Cannot("the leader's calls time out before it is elected again", earlierReply)
	}
}

// staleAcknowledgement classifies the acknowledgement after which a leader's last entry lacks one copy, and another
// follower's acknowledgement from an earlier term would supply it.
func staleAcknowledgement(t *trace.Trace, e *trace.Event) string {
	led := e.Node.Led
	if !e.Delivered || !e.Node.Leading() || led.Term != e.Node.Term || e.Acknowledges() < led.Index ||
		!t.ShowsCommit(e.To, e) {
		return ""
	}
	copies, kept := map[raftdef.NodeID]bool{e.To: true}, false
	for _, r := range t.Since(0, func(r *trace.Event) bool { return r.Delivered && r.To == e.To }) {
		if r.Acknowledges() >= led.Index && trace.RequestTerm(r.Message) == led.Term {
			copies[r.From] = true
		}
	}
	for _, r := range t.Events(0)[:e.Place] {
		kept = kept || r.Delivered && r.To == e.To && !copies[r.From] && r.Acknowledges() >= led.Index &&
			trace.RequestTerm(r.Message) == r.Node.Term
	}
	switch {
	case len(copies)+1 != t.Habits.Copies():
	case e.Has.All(wire.HasIndex) && e.Index > led.Index:
	case trace.RequestTerm(e.Message) < led.Term && !copies[e.From]:
		return earlierReply
	case trace.RequestTerm(e.Message) == led.Term && kept:
		return earlierMatch
	}
	return ""
}
