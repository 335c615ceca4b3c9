package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
)

// This file passes the leadership to every voter of a fault-free cluster.

var successorRefused = failure.Define(failure.Kind{
	Check: script.Progress, Code: "successor-refused", Rule: failure.RuleSuccessorVotes,
	Detail: "{count} successors in a row lost their elections without any fault; the last, {node}, had the whole log " +
		"and campaigned at the request of {peer}, leader of term {other_term}, but got no vote from [{group}] of the " +
		"voters [{voters}]",
	Summary: "{node}, the successor that {peer} has chosen, gets no vote from {group:and} (dissertation §4.2.3)",
})

// transferToEach transfers the leadership until every voter has received it. A leader may decline a transfer, so that
// is no failure. Once it has prompted a successor with the whole log, the voters have no reason to refuse.
func transferToEach(d *tester) {
	defer d.beginTrial(followersVoted, everyVoterLed)()
	voters := d.voters()
	if len(voters) < 4 {
		d.cannot("the old leader's vote is enough among fewer than four voters", followersVoted)
	}
	waiting, losses := voters, 0
	for i := 0; i < len(voters)+2*repetitions && len(waiting) > 0 && d.wanted(everyVoterLed); i++ {
		old := d.settle()
		if old == raft.None {
			break
		}
		heir, term := without(with(waiting, voters...), old)[0], d.Trace().Node(old).term
		events := promptSuccessor(d, old, heir)
		if slices.ContainsFunc(events, func(e *event) bool { return e.leads(heir) }) {
			if d.wanted(followersVoted) {
				wrong := withRefusals(events, without(voters, old)...)
				d.sawTested(followersVoted, blockingVoters(d.Trace(), wrong, heir, voters) != nil)
			}
			waiting, losses = without(waiting, heir), 0
			continue
		}
		if slices.Contains(waiting, heir) { // the other voters go first
			waiting = with(without(waiting, heir), heir)
		}
		blocking := blockingVoters(d.Trace(), events, heir, voters)
		if blocking != nil {
			losses++
		}
		if losses == repetitions {
			d.failAfterWait(successorRefused, failure.Fields{
				Node: heir, Peer: old, OtherTerm: raft.Term(term), Count: repetitions, Group: blocking, Voters: voters,
			})
			return
		}
		d.wait(d.timeouts(1)) // the leader gives up its transfer
	}
	if len(waiting) == 0 {
		d.saw(everyVoterLed, 1)
		return
	}
	d.missedBecause("no transfer made "+failure.List(slices.Sorted(slices.Values(waiting)))+" the leader",
		followersVoted, everyVoterLed)
}

// promptSuccessor asks for a transfer, and returns the events of the successor's election, or nil if it did not
// campaign at once. They end before the followers' leases do, if the network allows.
func promptSuccessor(d *tester, old, heir raft.NodeID) []*event {
	transfer := d.ask(opTransfer, old, heir)
	began := d.await(transfer.from, d.timeouts(2), func(e *event) bool { return prompted(d, e, heir) })
	if began == nil {
		return nil
	}
	limit := max(d.Cluster().ElectionTimeout.Min/2, d.moment())
	if d.await(began.place, limit, func(e *event) bool { return e.leads(heir) }) != nil {
		d.wait(d.moment()) // for the remaining votes
	}
	return d.Trace().Events(began.place)
}

// blockingVoters returns the voters that have handled a candidate's latest request, had no newer log, and did not grant
// it. It returns nil if the other voters are a majority, or if a rival has campaigned.
func blockingVoters(t *trace, events []*event, candidate raft.NodeID, voters []raft.NodeID) (ids []raft.NodeID) {
	kind := wire.PreVote
	if slices.ContainsFunc(events, func(e *event) bool { return e.sentBy(candidate, wire.Vote) }) {
		kind = wire.Vote
	}
	var granted []raft.NodeID
	for _, e := range events {
		switch {
		case e.From != candidate && e.campaigns(e.From):
			return nil
		case e.From == candidate && e.Kind == kind && slices.Contains(voters, e.To) && t.handled(e) && upToDate(t, e):
			ids = append(ids, e.To)
		case e.To == candidate && e.Kind == kind+1 && e.OK:
			granted = append(granted, e.From)
		}
	}
	ids = slices.Compact(slices.Sorted(slices.Values(without(ids, granted...))))
	if len(voters)-len(ids) > len(voters)/2 {
		return nil
	}
	return ids
}
