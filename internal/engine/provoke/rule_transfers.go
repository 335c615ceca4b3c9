package provoke

import (
	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(240, disturbTransfers, rule.Rule{
	Name: "transfers", Title: "transfers finish or abort", Area: rule.Membership, Section: "dissertation §3.10", Nodes: 4,
	Needs: rule.Messages | rule.Writes | rule.Transfers, Later: true,
	About: "Every voter receives the leadership; " +
		"a successor lags, is unreachable, campaigns late, or gets its TimeoutNow in a later term.",
	Statements: []string{failure.RuleTransfer, failure.RuleSuccessorVotes, failure.RuleStaleTerm, failure.RuleUpToDate},
	Symptoms:   lostWrites(),
},
	requires(tested(successorLags), toLaggard),
	requires(armed(transferBlocks), abortedInCatchUp, abortedAfterHandover, ledAgain),
	requires(onWire("leader-completeness", (*forgery).elect), outdatedSuccessor),
	requires(tested(staleTimeoutNow), lateTimeoutNow),
	requires(tested(successorRefused), followersVoted),
	requires(armed(successorRefused), everyVoterLed))

const (
	toLaggard            = "transfer(s) to a follower that lagged"
	abortedInCatchUp     = "transfer(s) to a follower that never caught up"
	abortedAfterHandover = "transfer(s) whose election never arrived"
	outdatedSuccessor    = "successor(s) asked for votes after further commits"
	ledAgain             = "node(s) led again after a transfer"
	lateTimeoutNow       = "TimeoutNow request(s) arrived in a later term"
	followersVoted       = "successor(s) needed the votes of followers"
	everyVoterLed        = "round(s) of transfers reached every voter"
)

var (
	successorLags = failure.Define(failure.Kind{
		Check: script.Progress, Code: "successor-lags", Rule: failure.RuleTransfer,
		Detail: "{node}, leader of term {term}, told {peer} to campaign, although {peer} had not received the committed " +
			"entry {index}",
		Summary: "{node} hands over to {peer}, whose log is too short to win (dissertation §3.10)",
	})
	transferBlocks = failure.Define(failure.Kind{
		Check: script.Progress, Code: "transfer-blocks-writes", Rule: failure.RuleTransfer,
		Detail: "{node} led term {term} with a majority, and served no write for {duration} after it had been asked to " +
			"transfer its leadership to {peer} in term {other_term}",
		Summary: "{node} serves no writes after its transfer to {peer} (dissertation §3.10)",
	})
	staleTimeoutNow = failure.Define(failure.Kind{
		Check: "monotonic", Code: "stale-timeout-now", Rule: failure.RuleStaleTerm,
		Detail:  "{node} was in term {term}, and campaigned when a TimeoutNow of term {other_term} arrived from {peer}",
		Summary: "{node} obeys a TimeoutNow from {peer}, which no longer leads (paper §5.1)",
	})
)

func disturbTransfers(d *tester) {
	const failed = "the transfer did not start an election"
	d.try(transferAndReturn, failed, toLaggard, ledAgain)
	if d.evidence.Total() > 0 { // otherwise the requests may have had no effect at all
		d.try(transferToAbsent, failed, abortedInCatchUp)
	}
	d.try(delaySuccessor, failed, abortedAfterHandover, outdatedSuccessor)
	if d.Trace().first(0, func(e *event) bool { return e.Kind == wire.TimeoutNow && e.Has.All(wire.HasTerm) }) == nil {
		d.cannot("no TimeoutNow with a term was decoded", lateTimeoutNow)
	}
	d.try(delayTimeoutNow, "the successor did not enter a later term before the request arrived", lateTimeoutNow)
	transferToEach(d)
}

// lagBehind commits a write without a follower, which gets all other messages. It returns the hold, or nil.
func lagBehind(d *tester, leader, id raft.NodeID) *hold {
	base := d.Trace().Node(leader).led
	d.crawl(id)
	entries := d.hold("new entries", just(leader), just(id), func(m *wire.Message) bool {
		return m.Kind == wire.Snapshot || m.Kind == wire.Append && m.End() > base.index
	})
	if d.finish(d.timeouts(2), d.put(leader)) == 0 {
		return nil
	}
	return entries
}

// prompted reports whether an event is a node's campaign, and too early for its election timer.
func prompted(d *tester, e *event, id raft.NodeID) bool {
	return e.campaigns(id) && e.node.contacted && e.node.clock-e.node.contact < d.Cluster().ElectionTimeout.Min/2
}

// transferAndReturn transfers the leadership to a follower that lags for a moment, and then back.
func transferAndReturn(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	heir := d.others(old)[0]
	entries := lagBehind(d, old, heir)
	if entries == nil {
		return
	}
	end, transfer := d.Trace().Node(old).led, d.ask(opTransfer, old, heir)
	early := d.await(transfer.from, d.Cluster().ElectionTimeout.Min/3, func(e *event) bool {
		return e.sentBy(old, wire.TimeoutNow) && e.To == heir || prompted(d, e, heir)
	})
	if early != nil {
		d.fail(successorLags, failure.Fields{Node: old, Peer: heir, Term: raft.Term(end.term), Index: raft.Index(end.index)})
		return
	}
	d.endFaults()
	// A leader may also refuse a successor that lags.
	if !d.until(d.timeouts(2), transfer.confirmed) && !perform(d, opTransfer, old, heir) {
		return
	}
	// The handover has now been seen. One that does not decode must be able to overtake the entries.
	d.sawTested(toLaggard, d.Trace().first(transfer.from, func(e *event) bool {
		return e.sentBy(old, wire.TimeoutNow) || prompted(d, e, heir) && d.Trace().paired
	}) != nil)
	if d.settle() == heir && perform(d, opTransfer, heir, old) && resumesWrites(d, old, heir, end.term, d.voters()) {
		d.saw(ledAgain, 1)
	}
}

// resumesWrites requires a connected majority to serve a write, after its leader was asked for a transfer in a term.
func resumesWrites(d *tester, leader, heir raft.NodeID, asked int64, group []raft.NodeID) bool {
	return d.requireWrite(group, transferBlocks, failure.Fields{Node: leader, Peer: heir, OtherTerm: raft.Term(asked)})
}

func transferToAbsent(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	heir := d.others(leader)[0]
	if lagBehind(d, leader, heir) == nil {
		return
	}
	rest, term := without(d.voters(), heir), d.Trace().Node(leader).term
	d.split(rest)
	awaitHandling(d, d.ask(opTransfer, leader, heir))
	if resumesWrites(d, leader, heir, term, rest) {
		d.saw(abortedInCatchUp, 1)
	}
}

// stallSuccessor transfers the leadership, and isolates the successor with its vote requests. Its clock crawls, so that
// the election stays open. If mute is set, the leader does not get the reply to its TimeoutNow either, which is not
// decoded but may carry the new term. It reports whether the successor has campaigned.
func stallSuccessor(d *tester, leader, heir raft.NodeID, mute bool) bool {
	rest := without(d.voters(), heir)
	defer d.release(d.hold("vote requests", just(heir), rest, kinds(wire.Vote)))
	transfer := d.ask(opTransfer, leader, heir)
	campaigns := func(e *event) bool { return e.sentBy(heir, wire.Vote) }
	invited := func(e *event) bool { return e.deliveredTo(heir, wire.TimeoutNow) || campaigns(e) }
	if mute && d.await(transfer.from, d.timeouts(1), invited) != nil {
		d.holdPackets("all packets", heir, leader, nil)
	}
	if d.await(transfer.from, d.timeouts(1), campaigns) == nil {
		return false
	}
	d.split(rest)
	d.crawl(heir)
	return true
}

// delaySuccessor holds a successor's vote requests until the leader has given up and committed another entry.
func delaySuccessor(d *tester) {
	leader := d.settle()
	if leader == raft.None {
		return
	}
	heir, term := d.others(leader)[0], d.Trace().Node(leader).term
	rest := without(d.voters(), heir)
	if !stallSuccessor(d, leader, heir, false) || !resumesWrites(d, leader, heir, term, rest) {
		return
	}
	d.saw(abortedAfterHandover, 1)
	if d.Trace().Node(leader).term > term {
		d.cannot("the leader's term ended with its transfer", outdatedSuccessor)
		return
	}
	from := d.Trace().mark()
	d.split(without(d.voters(), leader))
	d.wait(d.heartbeats(1))
	d.tally(from, func(t *trace, e *event) string {
		if e.Kind == wire.Vote && e.From == heir && e.Term == term+1 && t.handled(e) && !upToDate(t, e) {
			return outdatedSuccessor
		}
		return ""
	})
}

// delayTimeoutNow delivers a TimeoutNow to a node that follows a later leader.
func delayTimeoutNow(d *tester) {
	old := d.settle()
	if old == raft.None {
		return
	}
	rest := d.others(old)
	heir, next := rest[0], rest[1]
	held := d.hold("TimeoutNow requests", just(old), just(heir), kinds(wire.TimeoutNow))
	sent := d.await(d.ask(opTransfer, old, heir).from, d.timeouts(1), func(e *event) bool {
		return e.sentBy(old, wire.TimeoutNow)
	})
	d.split(rest)
	if sent == nil || !d.elect(next, rest) || !d.followed(next, rest) {
		return
	}
	from := d.Trace().mark()
	d.release(held)
	d.only(within(rest...), func(m *wire.Message) bool { return m.From == old && m.Term <= sent.Term })
	late := d.await(from, d.heartbeats(1), func(e *event) bool { return e.deliveredTo(heir, wire.TimeoutNow) })
	if late == nil || late.Term >= late.node.term {
		return
	}
	if d.await(late.place, d.heartbeats(1), func(e *event) bool { return prompted(d, e, heir) }) != nil {
		d.fail(staleTimeoutNow, failure.Fields{
			Node: heir, Peer: old, Term: raft.Term(late.node.term), OtherTerm: raft.Term(late.Term),
		})
		return
	}
	d.sawTested(lateTimeoutNow, d.Trace().first(0, func(e *event) bool { return prompted(d, e, e.From) }) != nil)
}
