package membership

import (
	"slices"
	"strings"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/wire"
	"raftsim/internal/wire/record"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
)

// This file checks that a joint configuration needs its old voters. A request changes one node, and a single-server
// change may rightly do without them, so the entry itself must show that it is joint.

var (
	commitsWithoutOld = failure.Define(failure.Kind{
		Check: "committed-entries", Code: "old-voters-ignored", Rule: failure.RuleJoint,
		Detail: "{node}, leader of term {term}, committed the joint configuration at index {index} when it could reach " +
			"only [{group}] of the old voters [{voters}]",
		Summary: "{node} commits a joint configuration without a majority of the old voters (paper §6)",
	})
	electedWithoutOld = failure.Define(failure.Kind{
		Check: "election-safety", Code: "elected-without-old-voters", Rule: failure.RuleJoint, About: failure.Votes,
		Detail: "{node} became the leader of term {term} under the joint configuration at index {index}, when it could " +
			"reach only [{group}] of the old voters [{voters}]",
		Summary: "{node} wins term {term} in a joint configuration without a majority of the old voters (paper §6)",
	})
)

const duringJointChange = "joint change(s) reached a majority of the new voters only"

// isJoint reports whether an entry is a configuration that lists old voters, or calls itself joint.
func isJoint(e wire.Entry) bool {
	if e.Members != nil && len(e.Members.Outgoing) > 0 {
		return true
	}
	return e.Configuration && e.Command != nil && slices.ContainsFunc(e.Command.Fields, marksJoint)
}

func marksJoint(f record.Field) bool {
	mentions := func(text string, words ...string) bool {
		return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(strings.ToLower(text), word) })
	}
	enters := func(text string) bool {
		return mentions(text, "joint") && !mentions(text, "leave", "exit", "end", "non")
	}
	switch f.Kind {
	case record.Text:
		return enters(f.Text)
	case record.Bool:
		return f.Int != 0 && enters(f.Name)
	default:
		const minVoters = 3 // a shorter list may name the nodes that leave
		return len(f.Fields) >= minVoters && mentions(f.Name, "old", "outgoing", "joint") ||
			slices.ContainsFunc(f.Fields, marksJoint)
	}
}

// confineJointChange has the leader of four voters remove one while it reaches one other. The two are a majority of
// the new voters, but not of the old ones, so they must neither commit nor elect.
func confineJointChange(d *situation.Tester) {
	leader := resize(d, 4, duringJointChange)
	if leader == raftdef.None {
		return
	}
	others, from, base := d.Others(leader), d.Trace().Mark(), d.Trace().Node(leader).Led
	follower := others[0]
	f := probe.LeaderFields(d.Driver, leader, []raftdef.NodeID{leader, follower})
	confine(d, leader, follower)
	write := removeConfined(d, leader, follower, others[1])
	change := configurationSince(d, from, leader, base.Index)
	if change == nil {
		return
	}
	if !isJoint(*change) {
		d.Moot("the entry that removes one node is not joint", duringJointChange)
		return
	}
	f.Index = raftdef.Index(change.Index)
	// A single-server change may list the previous voters too. But then no entry follows that drops them, and it does
	// not wait for them.
	switch next := configurationSince(d, from, leader, change.Index); {
	case write.Outcome() == driver.WriteCommitted && next != nil && !isJoint(*next):
		d.Fail(commitsWithoutOld, f)
	case write.Outcome() == driver.WriteCommitted:
		d.Cannot("the removal committed like a single-server change", duringJointChange)
	case write.Outcome() == driver.WriteStored && next == nil:
		d.SawTested(duringJointChange, write.NoticesCommit())
		if won := electInPair(d, leader, follower); won != nil {
			f.Node, f.Term = won.From, raftdef.Term(won.Term)
			d.Fail(electedWithoutOld, f)
		}
	}
}

// electInPair restarts a confined leader, and returns the first message of a later leader among the two, or nil.
func electInPair(d *situation.Tester, leader, follower raftdef.NodeID) *trace.Event {
	if !d.Allows(subject.FaultCrash) {
		return nil
	}
	from, term := d.Trace().Mark(), d.Trace().Node(leader).Led.Term
	d.Crash(leader)
	d.Restart(leader)
	d.Pace(driver.EvenClock, leader, follower)
	return d.Await(from, d.Timeouts(driver.Patience/2)+d.BootTime(), func(e *trace.Event) bool {
		return e.Term > term && (e.Leads(leader) || e.Leads(follower))
	})
}
