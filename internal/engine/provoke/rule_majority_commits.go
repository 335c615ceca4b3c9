package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(100, minorityEntry, rule.Rule{
	Name: rule.MajorityCommits, Title: "only a majority commits", Area: rule.Replication, Section: "§5.3", Nodes: 4,
	Needs: rule.Messages | rule.Writes,
	About: "A leader's entry reaches at most half of the nodes, which acknowledge it repeatedly.",
	Check: "committed-entries", Code: "not-acknowledged", Statements: []string{failure.RuleMajorityCopies},
}, requires(earlyCommit, oneCopyShort))

const oneCopyShort = "write(s) stayed one copy short of a majority"

func minorityEntry(d *tester) {
	d.try(replicateToMinority, "the leader did not show its commit index while an entry lacked a majority", oneCopyShort)
}

// replicateToMinority lets a leader's entry reach one node less than a majority. The other nodes first answer
// heartbeats, and then nothing.
func replicateToMinority(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	from, followers, base := d.Trace().mark(), d.others(leader), d.Trace().Node(leader).led
	reached, lacking := followers[:d.majority()-2], followers[d.majority()-2:]
	d.hold("new entries", just(leader), lacking, func(m *wire.Message) bool {
		return m.Kind == wire.Snapshot || m.Kind == wire.Append && m.End() > base.index
	})
	d.crawl(lacking...)
	replies := d.hold("replies", reached, just(leader), kinds(wire.AppendReply))
	undo := func() {}
	if len(reached) > 0 {
		undo = d.duplicate(reached[0], leader)
	}
	d.startWrites(leader, 2)
	d.wait(d.heartbeats(1))
	d.release(replies)
	d.wait(d.heartbeats(4))
	undo()
	if d.tally(from, minorityCopy) == 0 { // the leader sends nothing while its appends are unanswered
		d.expire(leader)
		d.wait(d.heartbeats(2))
		d.tally(from, minorityCopy)
	}
}

// minorityCopy classifies a leader's new entry if the leader shows its commit index while one copy is missing.
func minorityCopy(t *trace, e *event) string {
	if !e.sentBy(e.From, wire.Append) || e.Term != e.node.led.term || e.End() <= e.node.led.index {
		return ""
	}
	last, copies := e, map[raft.NodeID]bool{e.From: true}
	for _, r := range t.Events(e.place) {
		if r.delivered && r.To == e.From && requestTerm(r.Message) == e.Term && r.acknowledges() >= e.End() &&
			!copies[r.From] {
			last, copies[r.From] = r, true
		}
	}
	if len(copies)+1 == t.habits.majority() && t.showsCommit(e.From, last) {
		return oneCopyShort
	}
	return ""
}
