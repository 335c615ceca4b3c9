package rules

import (
	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// This file tests the quorum of CheckQuorum (Raft dissertation §6.2) at its boundary. CheckQuorum is optional, so the
// test applies only to a node that has shown it, and the situation is not required.

const oneFollowerShort = "leader(s) with CheckQuorum gave way with one follower too few"

var minorityKeepsLeader = failure.Define(failure.Kind{
	Check: script.Progress, Code: "minority-keeps-leader", About: failure.Votes,
	WaivedWith: capability.PromiseCheckQuorum,
	Rule: "with CheckQuorum, a leader steps down unless more than half of the voters answer it, because its " +
		"remaining followers refuse all candidates",
	Detail: "{node} steps down when it is alone, but led term {term} for {duration} with only {text}, and the " +
		"connected majority elected no leader",
	Summary: "{node} remains leader for {duration} although it reaches only {text}, so no write can commit " +
		"(dissertation §6.2)",
})

// leadMinority leaves a leader one follower less than it needs, while all followers reach each other. Only the outage
// is a failure: a leader that is deposed, or that commits because some nodes have no vote, does no harm.
func leadMinority(d *situation.Tester) {
	if d.Confirmations() < 3 || d.Group() != nil || d.Unsettled() ||
		d.Subject.Capabilities().Waives(capability.PromiseCheckQuorum) {
		return
	}
	leader := d.Settle()
	if leader == raftdef.None || !stepsDownAlone(d, leader) || !d.Lead(leader) || d.Settle() != leader {
		return
	}
	followers, base := d.Others(leader), d.Trace().Node(leader).Led
	loyal, term, bound := followers[:d.Confirmations()-2], d.Trace().Node(leader).Term, d.Timeouts(driver.SilenceTimeouts)
	d.Split(followers, nodeset.With(loyal, leader))
	d.Put(leader)
	ended := d.Await(d.Trace().Mark(), bound, func(e *trace.Event) bool {
		return e.Campaigns(leader) || e.Leads(e.From) && (e.Term > term || e.Commit > base.Index)
	})
	if ended != nil {
		if !ended.Leads(leader) {
			d.Saw(oneFollowerShort, 1)
		}
		return
	}
	// A leader that has fallen silent is not the cause of the outage.
	followed := d.Await(d.Trace().Mark(), d.Timeouts(1), func(e *trace.Event) bool {
		return e.Follows(loyal[0]) && e.To == leader
	})
	if followed != nil {
		d.FailAfterWait(minorityKeepsLeader, failure.Fields{
			Node: leader, Peer: loyal[0], Term: raftdef.Term(term), Text: failure.List(loyal), Duration: bound,
			Events: []uint64{followed.ID},
		})
	}
}

// stepsDownAlone isolates a leader, and reports whether it campaigns. Silence would not show that it has stepped down,
// because its senders may wait for replies.
func stepsDownAlone(d *situation.Tester, leader raftdef.NodeID) bool {
	d.IsolateAll()
	d.Crawl(d.Others(leader)...)
	campaigns := func(e *trace.Event) bool { return e.Campaigns(leader) }
	return d.Await(d.Trace().Mark(), d.Timeouts(driver.Patience), campaigns) != nil
}
