package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
	"raftsim/scenarios/subject"
)

var _ = define(40, outdatedCandidates, rule.Rule{
	Name: rule.UpToDate, Title: "up-to-date logs win", Area: rule.Elections, Section: "§5.4.1", Nodes: 3,
	Needs: rule.Messages | rule.Writes,
	About: "A node with a shorter log campaigns, and then one with a longer log that ends in an earlier term.",
	Check: "leader-completeness", Code: "elected-without-entry", Statements: []string{failure.RuleUpToDate},
	Symptoms: []string{"leader-completeness/elected-with-short-log"},
})

// outdatedCandidates lets two nodes campaign that must not win: one whose log is too short, and one whose log is longer
// but ends in an earlier term. The second one must then vote for a node with a shorter log.
func outdatedCandidates(d *driver) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	followers := d.others(leader)
	short := followers[0]
	d.split(without(d.voters(), short))
	voters := without(d.voters(), leader)
	if d.finish(d.heartbeats(1), d.put(leader), d.put(leader)) > 0 {
		d.wait(d.heartbeats(2)) // for the leader to announce the commit
	} else {
		// The leader may call its followers in turn, and be waiting for the isolated one. A candidate would then wait
		// for an isolated leader too.
		voters = d.voters()
		d.hold("appends", just(leader), voters, fromLeader)
	}
	askInVain(d, short, voters, "request(s) with a shorter log", func(e *event) bool {
		if e.Has.All(wire.HasIndex) {
			return e.Index < e.acked.index
		}
		return d.trace.nodes[short].acked.index < e.acked.index
	})

	v := d.diverge(d.settle(), 1)
	if v == nil {
		return
	}
	group := without(d.voters(), v.leader)
	askInVain(d, v.old, group, "request(s) with a longer log of an earlier term", func(e *event) bool {
		return e.Has.All(wire.HasIndex|wire.HasLogTerm) && e.Index > e.acked.index && e.LogTerm < e.acked.term
	})
	if d.allows(subject.FaultCrash) && !d.over && d.group == nil { // progress refers to the primary group
		d.crash(with(without(group, v.old)[d.majority()-1:], v.leader)...)
		d.endFaults()
		d.over = d.over || !d.CheckProgress()
	}
}

// askInVain connects a candidate with a group, and counts its requests that an outdated log makes unacceptable.
func askInVain(d *driver, candidate raft.NodeID, group []raft.NodeID, what string, outdated func(*event) bool) {
	from := d.trace.mark()
	d.favor(candidate)
	d.split(group)
	// A request counts only if nothing but its log is a reason to refuse it.
	matters := func(e *event) bool {
		// Some pre-votes carry the candidate's current term instead of the next one.
		current := e.Kind == wire.Vote && e.Term > e.acked.term || e.Kind == wire.PreVote && e.Term >= e.acked.term
		return e.delivered && e.From == candidate && current && outdated(e)
	}
	// Followers may ignore candidates until their leader has been silent for a timeout, by their slowed clocks.
	d.wait(d.timeouts(4))
	d.saw(what, d.trace.count(from, func(e *event) bool { return matters(e) && d.trace.handled(e) }))
	d.favor(raft.None)
	d.missed("no vote request with an outdated log was answered")
}
