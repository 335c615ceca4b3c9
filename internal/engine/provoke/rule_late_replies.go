package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/internal/wire/check"
	"raftsim/raft"
)

var _ = define(110, lateReplies, rule.Rule{
	Name: rule.LateReplies, Title: "late replies commit nothing", Area: rule.Replication, Section: "§5.3", Nodes: 5,
	Needs: rule.Messages | rule.Writes,
	About: "Replies arrive repeatedly, after the leader's log has grown, and after it was replaced.",
	Check: "committed-entries", Code: "not-acknowledged", Statements: []string{failure.RuleMajorityCopies},
}, requires(earlyCommit, lateAck, repeatedAck, lateHeartbeatReply, earlierMatch, earlierReply))

const (
	lateAck            = "acknowledgement(s) arrived after the leader's log had grown"
	repeatedAck        = "repeated acknowledgement(s)"
	repeatedRejection  = "repeated rejection(s)"
	lateHeartbeatReply = "heartbeat response(s) arrived after the leader's log had grown"
	earlierMatch       = "re-elected leader(s) had match indexes from an earlier term"
	earlierReply       = "acknowledgement(s) from an earlier term arrived"
)

// lateReplies delivers acknowledgements after the leader has appended more entries. In a cluster of five, it also has
// a leader return in a later term to a follower that acknowledged entries which have since been replaced.
func lateReplies(d *tester) {
	const unseen = "no reply arrived while the leader had a later entry in flight"
	blank := func(e *event) bool { return e.Kind == wire.AppendReply && e.OK && e.acknowledges() == 0 }
	// A leader that takes a heartbeat's reply for an acknowledgement may never repair the log of a lagging follower, and
	// then the cluster does not settle for another trial. So this trial precedes the one that leaves a follower behind.
	d.settle()
	d.wait(d.heartbeats(2))
	if d.Trace().first(0, blank) != nil {
		delayReplies(d, lateHeartbeatReply)
	}
	repeatRejections(d)
	d.try(func(d *tester) { delayReplies(d, lateAck) }, unseen, lateAck)
	d.try(func(d *tester) { delayReplies(d, repeatedAck) }, unseen, repeatedAck)
	d.cannot("the leader gives up a call before its repetition is answered", repeatedAck)
	d.settle()
	idle := d.Trace().mark()
	d.wait(d.heartbeats(2))
	answered := d.Trace().first(idle, func(e *event) bool { return e.follows(e.From) }) != nil
	if answered && d.Trace().first(0, blank) == nil && d.evidence.Count(lateAck) > 0 {
		d.moot("the replies to heartbeats are messages of their own, or name an index", lateHeartbeatReply)
	}
	d.try(func(d *tester) { delayReplies(d, lateHeartbeatReply) }, unseen, lateHeartbeatReply)
	if len(d.voters()) < 5 {
		d.cannot("replies from an earlier term need five nodes", earlierMatch, earlierReply)
	}
	d.try(returnToStaleFollower, "the old leader was not elected again with a shorter log", earlierMatch, earlierReply)
}

// repeatRejections gives a new leader more rejections of one index than there are entries before it. A leader that
// steps back for each then leaves its log. This comes early, while the log is short.
func repeatRejections(d *tester) {
	const longestLog = 16
	old, short := leaveBehind(d)
	if old == raft.None || d.Clients() == nil {
		return
	}
	from, group, leader := d.Trace().mark(), without(d.voters(), old), d.others(old, short)[0]
	replies := d.hold("replies", just(short), just(leader), kinds(wire.AppendReply))
	d.split(group)
	if !d.elect(leader, group) {
		return
	}
	d.split(d.voters())
	d.crawl(short)
	rejects := func(e *event) bool { return e.From == short && e.To == leader && e.Kind == wire.AppendReply && !e.OK }
	for range min(d.Trace().Node(old).led.index, longestLog) + 1 {
		sent := d.Trace().mark()
		d.put(leader)
		if d.await(sent, d.heartbeats(1), rejects) == nil {
			break
		}
	}
	d.release(replies)
	d.wait(d.heartbeats(2))
	d.saw(repeatedRejection, d.Trace().count(from, func(e *event) bool { return e.delivered && rejects(e) })-1)
}

// delayReplies holds the replies of just enough followers for a majority. The others still answer, so a leader that
// serves one client at a time can finish its write and append the next one, which reaches no node.
func delayReplies(d *tester, what string) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, followers, base := d.Trace().mark(), d.others(leader), d.Trace().Node(leader).led
	late := followers[:d.majority()-1]
	withEntry := what != lateHeartbeatReply
	if withEntry {
		base.index++
		d.put(leader)
	}
	replies := d.hold("replies", late, just(leader), func(m *wire.Message) bool {
		return m.Kind == wire.AppendReply && (!withEntry || check.Acknowledged(m) >= base.index)
	})
	for _, id := range late {
		answers := func(e *event) bool {
			return e.sentBy(id, wire.AppendReply) && (!withEntry || e.acknowledges() >= base.index)
		}
		first := d.await(from, d.heartbeats(2)+d.WriteDelay(1), answers)
		if first == nil {
			return
		}
		if what == repeatedAck && !awaitRepetition(d, first, answers) {
			return
		}
	}
	d.wait(d.moment())
	end := d.Trace().Node(leader).led
	d.hold("later entries", just(leader), followers, func(m *wire.Message) bool {
		return m.Kind == wire.Snapshot || m.Kind == wire.Append && m.End() > end.index
	})
	d.crawl(followers...)
	d.put(leader)
	d.until(d.heartbeats(3)+d.WriteDelay(1), func() bool { return d.Trace().Node(leader).led != end })
	d.release(replies)
	d.wait(d.heartbeats(2))
	d.tally(from, lateReply)
}

// awaitRepetition reports whether a follower whose reply is held answers again. A leader that lets a whole election
// timeout pass instead has only one append in flight, because a slower repetition would not keep its follower.
func awaitRepetition(d *tester, first *event, answers func(*event) bool) bool {
	if d.await(first.place+1, d.heartbeats(2), answers) != nil {
		return true
	}
	d.crawl(without(d.voters(), first.To)...)
	if d.await(first.place+1, d.timeouts(1), answers) != nil {
		return true
	}
	if d.leader() == first.To {
		d.moot("the leader waited for a whole election timeout for the reply to one append", repeatedAck)
	}
	return false
}

// lateReply classifies the reply that would complete a majority for the leader's last entry, if replies were taken to
// cover the whole log.
func lateReply(t *trace, e *event) string {
	led := e.node.led
	late := func(r *event) bool {
		return r.Kind == wire.AppendReply && r.OK && r.node.led == led && requestTerm(r.Message) == led.term
	}
	if !e.deliveredTo(e.To, wire.AppendReply) || !e.node.leading() || !t.showsCommit(e.To, e) {
		return ""
	}
	justified := t.first(0, func(r *event) bool {
		return r.delivered && r.To == e.To && requestTerm(r.Message) == led.term && r.acknowledges() >= led.index
	})
	repeats := func(r *event) bool {
		return r.acknowledges() > 0 && late(r) && t.first(0, func(q *event) bool {
			return q.delivered && q.From == r.From && q.To == r.To && q.acknowledges() == r.acknowledges() &&
				requestTerm(q.Message) == led.term
		}) != r
	}
	switch {
	case justified != nil:
	case t.completesMajority(e, func(r *event) bool { return r.acknowledges() > 0 && late(r) }):
		return lateAck
	case t.completesMajority(e, repeats):
		return repeatedAck
	case t.completesMajority(e, func(r *event) bool { return r.acknowledges() == 0 && late(r) }):
		return lateHeartbeatReply
	}
	return ""
}

func returnToStaleFollower(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	followers := d.others(old)
	stale, rest := followers[0], followers[1:]
	// The follower acknowledges entries that cannot commit. Its replies to the later ones stay in flight.
	d.split([]raft.NodeID{old, stale})
	d.crawl(rest...)
	v := &divergence{old: old}
	v.calls, v.base = d.startWrites(old, 2*staleWrites)
	lengthen(d, v)
	d.wait(d.heartbeats(1))
	replies := d.hold("replies", just(stale), just(old), kinds(wire.AppendReply))
	d.startWrites(old, 1)
	if d.Trace().Node(old).led == d.Trace().Node(stale).acked {
		d.expire(old)
	}
	d.wait(d.heartbeats(1))
	d.crawl(old, stale)
	d.pace(evenClock, rest...)
	d.split(rest)
	leader := d.commit(rest, 1)
	group := with(rest, old)
	d.split(group)
	if leader == raft.None {
		return
	}
	d.runFor(d.heartbeats(1), old)
	if !d.followed(leader, group) {
		return
	}
	// The old leader returns, and its next entry reaches one node less than a majority.
	group = without(group, leader)
	d.split(group)
	if !d.elect(old, group) {
		return
	}
	from := d.Trace().mark()
	d.split(with(without(group, old)[:d.majority()-2], old), []raft.NodeID{old, stale})
	d.hold("appends", just(old), just(stale), fromLeader)
	d.crawl(followers...)
	d.startWrites(old, 1)
	d.wait(d.heartbeats(1))
	d.release(replies)
	d.wait(d.heartbeats(3))
	d.tally(from, staleAcknowledgement)
	if d.evidence.Count(earlierMatch) > 0 {
		d.cannot("the leader's calls time out before it is elected again", earlierReply)
	}
}

// staleAcknowledgement classifies the acknowledgement after which a leader's last entry lacks one copy, and another
// follower's acknowledgement from an earlier term would supply it.
func staleAcknowledgement(t *trace, e *event) string {
	led := e.node.led
	if !e.delivered || !e.node.leading() || led.term != e.node.term || e.acknowledges() < led.index ||
		!t.showsCommit(e.To, e) {
		return ""
	}
	copies, kept := map[raft.NodeID]bool{e.To: true}, false
	for _, r := range t.since(0, func(r *event) bool { return r.delivered && r.To == e.To }) {
		if r.acknowledges() >= led.index && requestTerm(r.Message) == led.term {
			copies[r.From] = true
		}
	}
	for _, r := range t.Events(0)[:e.place] {
		kept = kept || r.delivered && r.To == e.To && !copies[r.From] && r.acknowledges() >= led.index &&
			requestTerm(r.Message) == r.node.term
	}
	switch {
	case len(copies)+1 != t.habits.majority():
	case requestTerm(e.Message) < led.term && !copies[e.From]:
		return earlierReply
	case requestTerm(e.Message) == led.term && kept:
		return earlierMatch
	}
	return ""
}
