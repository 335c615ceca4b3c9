package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/raft"
)

var _ = define(230, overlappingChanges, rule.Rule{
	Name: "one-change", Title: "one change at a time", Area: rule.Membership, Section: "dissertation §4.1", Nodes: 5,
	Needs: rule.Messages | rule.Writes | rule.Members, Later: true,
	About: "A leader without a majority is asked for a second removal, " +
		"and a new leader for one before its first commit.",
	Statements: []string{failure.RuleOneChange, failure.RuleOwnEntryFirst}, Symptoms: lostWrites(),
},
	requires(armed(changesOverlap), duringOwnChange, duringInheritedChange),
	requires(armed(changeTooEarly), beforeFirstCommit))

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

func overlappingChanges(d *driver) {
	const lost = "no leader lasted until it had handled the request"
	if supports(d, opRemove, duringOwnChange, duringInheritedChange, beforeFirstCommit) {
		try(d, removeTwo, lost, duringOwnChange, duringInheritedChange)
		try(d, removeAtNewLeader, lost, beforeFirstCommit)
	}
}

// confine lets a leader reach only one follower. Its clock slows down, so that it outlasts a few requests.
func confine(d *driver, leader, follower raft.NodeID) {
	d.split([]raft.NodeID{leader, follower})
	crawl(d, without(d.voters(), leader, follower)...)
	pace(d, slowClock, leader, follower)
}

// electConfined elects a node whose entries reach only one follower, and reports whether that has accepted them.
func electConfined(d *driver, id, follower, old raft.NodeID) bool {
	rest := without(d.voters(), old)
	d.hold("appends", just(id), without(d.voters(), id, follower), fromLeader)
	d.split(rest)
	if !d.elect(id, rest) {
		return false
	}
	confine(d, id, follower)
	return d.followed(id, just(follower))
}

// removeConfined asks a confined leader for a removal, and then for a write. It reports whether the write has
// succeeded, and whether the node has led until then.
func removeConfined(d *driver, leader, target raft.NodeID) (committed, led bool) {
	term := d.trace.nodes[leader].led.term
	awaitHandling(d, d.ask(opRemove, leader, target))
	from := d.trace.mark()
	committed = d.finish(d.heartbeats(2), d.put(leader)) > 0
	led = d.await(from, d.heartbeats(4), func(e *event) bool { return e.leads(leader) && e.Term == term }) != nil
	// A later leader could have got the write by forwarding.
	led = led && answersShowCommits(d) && d.leader() == leader
	return committed && led, led
}

// removeTwo confines the leader of five voters to one follower. The two are a majority only after two removals, so a
// commit shows a second change even if no entry does.
func removeTwo(d *driver) {
	leader := resize(d, 5, duringOwnChange, duringInheritedChange)
	if leader == raft.None {
		return
	}
	others, voters, from, base := d.others(leader), d.voters(), d.trace.mark(), d.trace.nodes[leader].led
	heir, first, second := others[0], others[2], others[3]
	confine(d, leader, heir)
	d.ask(opRemove, leader, first)
	if !d.until(d.heartbeats(4), func() bool { return d.trace.nodes[heir].acked.index > base.index }) {
		return
	}
	marked := configurationSince(d, from, leader, base.index) != nil
	sentTo := func(id raft.NodeID) bool {
		entry := func(e *event) bool { return e.leads(leader) && e.To == id && e.End() > base.index }
		return d.trace.first(from, entry) != nil
	}
	// A leader that has already dropped the first node uses a change as soon as it has appended it.
	d.wait(d.moment())
	atOnce := sentTo(second) && !sentTo(first)
	askSecond := func(at, follower raft.NodeID, what string) {
		from, end := d.trace.mark(), d.trace.nodes[at].led
		committed, led := removeConfined(d, at, second)
		switch {
		case committed || marked && len(configurationsAfter(d, from, at, end)) > 0:
			d.fail(changesOverlap, failure.Fields{
				Node: at, Peer: second, Other: first, Term: raft.Term(end.term), Voters: voters,
				Group: slices.Sorted(slices.Values([]raft.NodeID{at, follower})),
			})
		case led && (marked || atOnce):
			d.saw(what, 1)
		case led:
			cannot(d, "neither the entries nor the leader's quorum would show a second change", what)
		}
	}
	askSecond(leader, heir, duringOwnChange)
	if electConfined(d, heir, others[1], leader) {
		askSecond(heir, others[1], duringInheritedChange)
	}
}

// configurationsAfter returns the indexes of a leader's configuration entries beyond the end of its log at a mark. It
// returns nil if its last entry, which is a client's write, looks like a configuration too.
func configurationsAfter(d *driver, from mark, leader raft.NodeID, end position) (indexes []int64) {
	for e := configurationSince(d, from, leader, end.index); e != nil; e = configurationSince(d, from, leader, e.Index) {
		if e.Index == d.trace.nodes[leader].led.index {
			return nil
		}
		indexes = append(indexes, e.Index)
	}
	return indexes
}

// removeAtNewLeader confines a new leader of four voters to one follower. The two are a majority only if a removal
// takes effect at once, when it may compete with a change of the previous leader. A joint change, or one that takes
// effect when it is applied, is safe at this point, and commits nothing.
func removeAtNewLeader(d *driver) {
	old := resize(d, 4, beforeFirstCommit)
	if old == raft.None {
		return
	}
	others := d.others(old)
	if !electConfined(d, others[0], others[1], old) {
		return
	}
	f := leaderFields(d, others[0], others[:2])
	f.Peer = others[2]
	switch committed, led := removeConfined(d, f.Node, f.Peer); {
	case committed:
		d.fail(changeTooEarly, f)
	case led:
		d.saw(beforeFirstCommit, 1)
	}
}
