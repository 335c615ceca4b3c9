package membership

import (
	"cmp"
	"slices"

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

var _ = situation.Define(230, overlappingChanges, rule.Rule{
	Name: "one-change", Title: "one change at a time", Area: rule.Membership, Section: "dissertation §4.1", Nodes: 5,
	Needs: rule.Messages | rule.Writes | rule.Members, Later: true,
	About: "A leader without a majority is asked for a second removal, " +
		"and a new leader for one before its first commit.",
	Statements: []string{failure.RuleOneChange, failure.RuleOwnEntryFirst,
		failure.RuleJoint}, Symptoms: situation.LostWrites(),
},
	situation.Requires(situation.Tested(changesOverlap), duringOwnChange, duringInheritedChange),
	situation.Requires(situation.Tested(changeTooEarly), beforeFirstCommit),
	situation.RequiresOfDesign(situation.Tested(commitsWithoutOld), duringJointChange))

const (
	duringOwnChange       = "change(s) requested during the leader's own change"
	duringInheritedChange = "change(s) requested during an earlier leader's change"
	beforeFirstCommit     = "change(s) requested before a new leader's first commit"
)

const needsMajorities = "with the declared quorums, a confined leader may commit"

var (
	changesOverlap = failure.Define(failure.Kind{
		Check: "committed-entries", Code: "changes-overlap", Rule: failure.RuleOneChange,
		Detail: "{node}, leader of term {term}, began to remove {peer} while the removal of {other} had reached only " +
			"[{group}] of the voters [{voters}]",
		Summary: "{node} removes {peer} before the removal of {other} is committed (dissertation §4.1)",
	})
	changeTooEarly = failure.Define(failure.Kind{
		Check: "committed-entries", Code: "change-too-early", Rule: failure.RuleOwnEntryFirst,
		Detail: "{node}, leader of term {term}, committed without {peer}, whose removal it had begun when the entries " +
			"of its term had reached only [{group}] of the voters [{voters}]",
		Summary: "{node} changes the members before it has committed an entry of term {term} " +
			"(dissertation §4.1, as corrected in 2015)",
	})
)

func overlappingChanges(d *situation.Tester) {
	const lost = "no leader lasted until it had handled the request"
	if supports(d, driver.OpRemove, duringOwnChange, duringInheritedChange, beforeFirstCommit) {
		d.Try(removeTwo, lost, duringOwnChange, duringInheritedChange)
		d.Try(removeAtNewLeader, lost, beforeFirstCommit)
		if d.Trace().First(0, func(e *trace.Event) bool { return slices.ContainsFunc(e.Entries, isJoint) }) != nil {
			d.Try(confineJointChange, lost, duringJointChange)
		}
	}
}

// confine lets a leader reach only one follower. Its clock slows down, so that it outlasts a few requests.
func confine(d *situation.Tester, leader, follower raftdef.NodeID) {
	d.Split(slices.Compact([]raftdef.NodeID{leader, follower}))
	d.Crawl(nodeset.Without(d.Voters(), leader, follower)...)
	d.Pace(driver.SlowClock, leader, follower)
}

// electConfined elects a node whose entries reach only one follower, and reports whether that has accepted them.
func electConfined(d *situation.Tester, id, follower, old raftdef.NodeID) bool {
	rest := nodeset.Without(d.Voters(), old)
	d.Hold("appends", nodeset.Just(id), nodeset.Without(d.Voters(), id, follower), trace.FromLeader)
	d.Split(rest)
	if !d.Elect(id, rest) {
		return false
	}
	confine(d, id, follower)
	return d.Followed(id, nodeset.Just(follower))
}

// removeConfined asks a confined leader for a removal, and then for a write. A leader alone is its own follower.
func removeConfined(d *situation.Tester, leader, follower, target raftdef.NodeID) driver.GroupWrite {
	term := d.Trace().Node(leader).Led.Term
	awaitHandling(d, d.Ask(driver.OpRemove, leader, target))
	from, call := d.Trace().Mark(), d.Put(leader)
	d.Finish(d.Heartbeats(2), call)
	led := d.Await(from, d.Heartbeats(4), func(e *trace.Event) bool { return e.Leads(leader) && e.Term == term }) != nil
	sent := d.Trace().Node(leader).Led
	d.Finish(d.Moment(), call) // that message may have been the first with the entry
	has := d.Trace().Node(follower).End()
	return driver.GroupWrite{
		// A later leader could have got the write by forwarding.
		Handled: (led || call.OK) && d.AnswersShowCommits() && d.Leader() == leader,
		Stored:  trace.Later(has, sent) == has, Succeeded: call.OK,
	}
}

// removeTwo confines the leader of five voters to one follower, or isolates the leader of three. Its group is a
// majority only after two removals, so a commit shows a second change even if no entry does.
func removeTwo(d *situation.Tester) {
	size := 5
	if limitedToThree(d, duringInheritedChange, beforeFirstCommit) {
		size = 3
	}
	if d.Quorums().Departs(size) || d.Quorums().Departs(size-1) && d.Quorums().Overlap(size, size-1) {
		d.Cannot(needsMajorities, duringOwnChange, duringInheritedChange)
		return
	}
	leader := resize(d, size, duringOwnChange, duringInheritedChange)
	if leader == raftdef.None {
		return
	}
	others, voters, from, base := d.Others(leader), d.Voters(), d.Trace().Mark(), d.Trace().Node(leader).Led
	heir, first, second := others[0], others[size-3], others[size-2]
	if size == 3 {
		heir = leader
	}
	confine(d, leader, heir)
	d.Ask(driver.OpRemove, leader, first)
	if !d.Until(d.Heartbeats(4), func() bool { return d.Trace().Node(heir).End().Index > base.Index }) {
		return
	}
	marked := configurationSince(d, from, leader, base.Index) != nil
	sentTo := func(id raftdef.NodeID) bool {
		entry := func(e *trace.Event) bool { return e.Leads(leader) && e.To == id && e.End() > base.Index }
		return d.Trace().First(from, entry) != nil
	}
	// A leader that has already dropped the first node uses a change as soon as it has appended it.
	d.Wait(d.Moment())
	atOnce := sentTo(second) && !sentTo(first)
	askSecond := func(at, follower raftdef.NodeID, what string) {
		from, end := d.Trace().Mark(), d.Trace().Node(at).Led
		write := removeConfined(d, at, follower, second)
		entries := entriesAfter(d.Trace(), from, at, end.Index)
		switch {
		case write.Outcome() == driver.WriteCommitted || marked && addsChange(entries):
			d.Fail(changesOverlap, failure.Fields{
				Node: at, Peer: second, Other: first, Term: raftdef.Term(end.Term), Voters: voters,
				Group: slices.Compact(slices.Sorted(slices.Values([]raftdef.NodeID{at, follower}))),
			})
		case write.Handled && (marked || atOnce):
			d.SawTested(what, atOnce && write.NoticesCommit() || marked && addsChange(withChange(entries, end.Index)))
		case write.Handled:
			d.Cannot("neither the entries nor the leader's quorum would show a second change", what)
		}
	}
	askSecond(leader, heir, duringOwnChange)
	if heir != leader && electConfined(d, heir, others[1], leader) {
		askSecond(heir, others[1], duringInheritedChange)
	}
}

// entriesAfter returns the entries beyond an index that a leader has sent since a mark.
func entriesAfter(t *trace.Trace, from trace.Mark, leader raftdef.NodeID, index int64) (entries []wire.Entry) {
	for _, e := range t.Since(from, func(e *trace.Event) bool { return e.Leads(leader) }) {
		entries = append(entries, e.Entries...)
	}
	return slices.DeleteFunc(entries, func(e wire.Entry) bool { return e.Index <= index })
}

// addsChange reports whether some entries include a configuration. They show nothing if the last one, which is a
// client's write, looks like a configuration too.
func addsChange(entries []wire.Entry) bool {
	byIndex := func(a, b wire.Entry) int { return cmp.Compare(a.Index, b.Index) }
	return slices.ContainsFunc(entries, func(e wire.Entry) bool { return e.Configuration }) &&
		!slices.MaxFunc(entries, byIndex).Configuration
}

// removeAtNewLeader confines a new leader of four voters to one follower. The two are a majority only if a removal
// takes effect at once, when it may compete with a change of the previous leader. A joint change, or one that takes
// effect when it is applied, is safe at this point, and commits nothing.
func removeAtNewLeader(d *situation.Tester) {
	if d.Quorums().Commit(4) <= 2 {
		d.Cannot(needsMajorities, beforeFirstCommit)
		return
	}
	old := resize(d, 4, beforeFirstCommit)
	if old == raftdef.None {
		return
	}
	others := d.Others(old)
	if !electConfined(d, others[0], others[1], old) {
		return
	}
	f := probe.LeaderFields(d.Driver, others[0], others[:2])
	f.Peer = others[2]
	write := removeConfined(d, f.Node, others[1], f.Peer)
	switch {
	case write.Outcome() == driver.WriteCommitted:
		d.Fail(changeTooEarly, f)
	case write.Handled:
		d.SawTested(beforeFirstCommit, write.NoticesCommit())
	}
}
