package rules

import (
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(100, minorityEntry, rule.Rule{
	Name: rule.MajorityCommits, Title: "only a majority commits", Area: rule.Replication, Section: "§5.3", Nodes: 4,
	Needs: rule.Messages | rule.Writes,
	About: "A leader's entry reaches at most half of the nodes, which acknowledge it repeatedly. A leader with " +
		"CheckQuorum is left one follower short.",
	Check: "committed-entries", Code: "not-acknowledged", Statements: []string{failure.RuleMajorityCopies},
	Failures: []string{"refinement/uncommitted-announced", "progress/commit-withheld"},
}, situation.Requires(situation.EarlyCommit, oneCopyShort))

const oneCopyShort = "write(s) stayed one copy short of a majority"

func minorityEntry(d *situation.Tester) {
	if d.Copies() == 1 {
		d.Moot("the leader's own copy is a quorum", oneCopyShort)
	}
	d.Try(replicateToMinority, "the leader did not show its commit index while an entry lacked a majority", oneCopyShort)
	if d.UsesOwnWrites() {
		commitLastEntry(d)
	}
	leadMinority(d)
}

// replicateToMinority lets a leader's entry reach one node less than a majority. The other nodes first answer
// heartbeats, and then nothing.
func replicateToMinority(d *situation.Tester) {
	leader := d.Settle()
	if leader == raftdef.None {
		return
	}
	from, followers, base := d.Trace().Mark(), d.Others(leader), d.Trace().Node(leader).Led
	reached, lacking := followers[:d.Copies()-2], followers[d.Copies()-2:]
	d.Hold("new entries", nodeset.Just(leader), lacking, func(m *wire.Message) bool {
		return m.Kind == wire.Snapshot || m.Kind == wire.Append && m.End() > base.Index
	})
	d.Crawl(lacking...)
	replies := d.Hold("replies", reached, nodeset.Just(leader), trace.Kinds(wire.AppendReply))
	undo := func() {}
	if len(reached) > 0 {
		undo = d.Duplicate(reached[0], leader)
	}
	d.StartWrites(leader, 2)
	d.Wait(d.Heartbeats(1))
	d.Release(replies)
	d.Wait(d.Heartbeats(4))
	undo()
	if d.Tally(from, minorityCopy) == 0 { // the leader sends nothing while its appends are unanswered
		d.Expire(leader)
		d.Wait(d.Heartbeats(2))
		d.Tally(from, minorityCopy)
	}
}

// minorityCopy classifies a leader's new entry if the leader shows its commit index while one copy is missing.
func minorityCopy(t *trace.Trace, e *trace.Event) string {
	if !e.SentBy(e.From, wire.Append) || e.Term != e.Node.Led.Term || e.End() <= e.Node.Led.Index {
		return ""
	}
	last, copies := e, map[raftdef.NodeID]bool{e.From: true}
	for _, r := range t.Events(e.Place) {
		if r.Delivered && r.To == e.From && trace.RequestTerm(r.Message) == e.Term && r.Acknowledges() >= e.End() &&
			!copies[r.From] {
			last, copies[r.From] = r, true
		}
	}
	if len(copies)+1 == t.Habits.Copies() && t.ShowsCommit(e.From, last) {
		return oneCopyShort
	}
	return ""
}
