package rules

import (
	"time"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

// This file tests that an entry commits without a later one. A client's last write shows that, but a leader that
// appends entries by itself never has a last one.

const lastCommitted = "commit(s) announced while all later entries were held"

var commitWithheld = failure.Define(failure.Kind{
	Check: script.Progress, Code: "commit-withheld",
	Rule: "in Raft, a leader commits an entry of its own term once a majority has stored it",
	Detail: "{node}, leader of term {term}, still announced commit index {other_index} {duration} after every " +
		"follower had acknowledged its entry {index}",
	Summary: "{node} does not commit entry {index}, although every follower has acknowledged it (paper Figure 2)",
})

func commitLastEntry(d *situation.Tester) {
	leader := d.Settle()
	if leader == raftdef.None || observe.CommitInexact(d.Watch()) {
		return
	}
	t, from, followers := d.Trace(), d.Trace().Mark(), d.Others(leader)
	d.StartWrites(leader, 1)
	last := t.Node(leader).Led
	d.Hold("later entries", nodeset.Just(leader), followers, func(m *wire.Message) bool {
		return m.Kind == wire.Snapshot || m.Kind == wire.Append && m.End() > last.Index
	})
	d.Crawl(followers...)
	for _, id := range followers {
		if d.Await(from, d.Heartbeats(1), func(e *trace.Event) bool {
			return e.Delivered && e.From == id && trace.RequestTerm(e.Message) == last.Term && e.Acknowledges() >= last.Index
		}) == nil {
			return
		}
	}
	announces := func(e *trace.Event) bool { return e.Leads(leader) && e.Term == last.Term && e.Has.All(wire.HasCommit) }
	began, limit := d.World().Now(), d.Timeouts(driver.Patience/2)+d.WriteDelay(trace.Repetitions)
	if d.Await(from, limit, func(e *trace.Event) bool { return announces(e) && e.Commit >= last.Index }) != nil {
		d.Saw(lastCommitted, 1)
		return
	}
	// An append that begins after the entry and has a new one was built just now, by a leader that knows of the copy.
	proof := t.Last(t.Mark(), func(e *trace.Event) bool {
		return announces(e) && e.Index >= last.Index && e.End() > e.Node.Led.Index && e.At-began > limit/2
	})
	if proof != nil {
		d.FailAfterWait(commitWithheld, failure.Fields{
			Node: leader, Term: raftdef.Term(last.Term), Index: raftdef.Index(last.Index),
			OtherIndex: raftdef.Index(proof.Commit), Duration: (proof.At - began).Round(time.Millisecond),
		})
	}
}
