package provoke

import (
	"cmp"
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(230, overlappingChanges, rule.Rule{
	Name: "one-change", Title: "one change at a time", Area: rule.Membership, Section: "dissertation §4.1", Nodes: 5,
	Needs: rule.Messages | rule.Writes | rule.Members, Later: true,
	About: "A leader without a majority is asked for a second removal, " +
		"and a new leader for one before its first commit.",
	Statements: []string{failure.RuleOneChange, failure.RuleOwnEntryFirst, failure.RuleJoint}, Symptoms: lostWrites(),
},
	requires(tested(changesOverlap), duringOwnChange, duringInheritedChange),
	requires(tested(changeTooEarly), beforeFirstCommit),
	requiresOfDesign(tested(commitsWithoutOld), duringJointChange))

const (
	duringOwnChange       = "change(s) requested during the leader's own change"
	duringInheritedChange = "change(s) requested during an earlier leader's change"
	beforeFirstCommit     = "change(s) requested before a new leader's first commit"
)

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

func overlappingChanges(d *tester) {
	const lost = "no leader lasted until it had handled the request"
	if supports(d, opRemove, duringOwnChange, duringInheritedChange, beforeFirstCommit) {
		d.try(removeTwo, lost, duringOwnChange, duringInheritedChange)
		d.try(removeAtNewLeader, lost, beforeFirstCommit)
		if d.Trace().first(0, func(e *event) bool { return slices.ContainsFunc(e.Entries, isJoint) }) != nil {
			d.try(confineJointChange, lost, duringJointChange)
		}
	}
}

// confine lets a leader reach only one follower. Its clock slows down, so that it outlasts a few requests.
func confine(d *tester, leader, follower raft.NodeID) {
	d.split(slices.Compact([]raft.NodeID{leader, follower}))
	d.crawl(without(d.voters(), leader, follower)...)
	d.pace(slowClock, leader, follower)
}

// electConfined elects a node whose entries reach only one follower, and reports whether that has accepted them.
func electConfined(d *tester, id, follower, old raft.NodeID) bool {
	rest := without(d.voters(), old)
	d.hold("appends", just(id), without(d.voters(), id, follower), fromLeader)
	d.split(rest)
	if !d.elect(id, rest) {
		return false
	}
	confine(d, id, follower)
	return d.followed(id, just(follower))
}

// removeConfined asks a confined leader for a removal, and then for a write. A leader alone is its own follower.
func removeConfined(d *tester, leader, follower, target raft.NodeID) groupWrite {
	term := d.Trace().Node(leader).led.term
	awaitHandling(d, d.ask(opRemove, leader, target))
	from, call := d.Trace().mark(), d.put(leader)
	d.finish(d.heartbeats(2), call)
	led := d.await(from, d.heartbeats(4), func(e *event) bool { return e.leads(leader) && e.Term == term }) != nil
	sent := d.Trace().Node(leader).led
	d.finish(d.moment(), call) // that message may have been the first with the entry
	has := d.Trace().Node(follower).end()
	return groupWrite{
		// A later leader could have got the write by forwarding.
		handled: (led || call.OK) && d.answersShowCommits() && d.leader() == leader,
		stored:  later(has, sent) == has, succeeded: call.OK,
	}
}

// removeTwo confines the leader of five voters to one follower, or isolates the leader of three. Its group is a
// majority only after two removals, so a commit shows a second change even if no entry does.
func removeTwo(d *tester) {
	size := 5
	if limitedToThree(d, duringInheritedChange, beforeFirstCommit) {
		size = 3
	}
	leader := resize(d, size, duringOwnChange, duringInheritedChange)
	if leader == raft.None {
		return
	}
	others, voters, from, base := d.others(leader), d.voters(), d.Trace().mark(), d.Trace().Node(leader).led
	heir, first, second := others[0], others[size-3], others[size-2]
	if size == 3 {
		heir = leader
	}
	confine(d, leader, heir)
	d.ask(opRemove, leader, first)
	if !d.until(d.heartbeats(4), func() bool { return d.Trace().Node(heir).end().index > base.index }) {
		return
	}
	marked := configurationSince(d, from, leader, base.index) != nil
	sentTo := func(id raft.NodeID) bool {
		entry := func(e *event) bool { return e.leads(leader) && e.To == id && e.End() > base.index }
		return d.Trace().first(from, entry) != nil
	}
	// A leader that has already dropped the first node uses a change as soon as it has appended it.
	d.wait(d.moment())
	atOnce := sentTo(second) && !sentTo(first)
	askSecond := func(at, follower raft.NodeID, what string) {
		from, end := d.Trace().mark(), d.Trace().Node(at).led
		write := removeConfined(d, at, follower, second)
		entries := entriesAfter(d.Trace(), from, at, end.index)
		switch {
		case write.outcome() == writeCommitted || marked && addsChange(entries):
			d.fail(changesOverlap, failure.Fields{
				Node: at, Peer: second, Other: first, Term: raft.Term(end.term), Voters: voters,
				Group: slices.Compact(slices.Sorted(slices.Values([]raft.NodeID{at, follower}))),
			})
		case write.handled && (marked || atOnce):
			d.sawTested(what, atOnce && write.noticesCommit() || marked && addsChange(withChange(entries, end.index)))
		case write.handled:
			d.cannot("neither the entries nor the leader's quorum would show a second change", what)
		}
	}
	askSecond(leader, heir, duringOwnChange)
	if heir != leader && electConfined(d, heir, others[1], leader) {
		askSecond(heir, others[1], duringInheritedChange)
	}
}

// entriesAfter returns the entries beyond an index that a leader has sent since a mark.
func entriesAfter(t *trace, from mark, leader raft.NodeID, index int64) (entries []wire.Entry) {
	for _, e := range t.since(from, func(e *event) bool { return e.leads(leader) }) {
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
func removeAtNewLeader(d *tester) {
	old := resize(d, 4, beforeFirstCommit)
	if old == raft.None {
		return
	}
	others := d.others(old)
	if !electConfined(d, others[0], others[1], old) {
		return
	}
	f := leaderFields(d.driver, others[0], others[:2])
	f.Peer = others[2]
	write := removeConfined(d, f.Node, others[1], f.Peer)
	switch {
	case write.outcome() == writeCommitted:
		d.fail(changeTooEarly, f)
	case write.handled:
		d.sawTested(beforeFirstCommit, write.noticesCommit())
	}
}
