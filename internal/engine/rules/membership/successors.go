package membership

import (
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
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
func transferToEach(d *situation.Tester) {
	defer d.BeginTrial(followersVoted, everyVoterLed)()
	voters := d.Voters()
	if len(voters) < 4 {
		d.Cannot("the old leader's vote is enough among fewer than four voters", followersVoted)
	}
	waiting, losses := voters, 0
	for i := 0; i < len(voters)+2*trace.Repetitions && len(waiting) > 0 && d.Wanted(everyVoterLed); i++ {
		old := d.Settle()
		if old == raftdef.None {
			break
		}
		heir, term := nodeset.Without(nodeset.With(waiting, voters...), old)[0], d.Trace().Node(old).Term
		events := promptSuccessor(d, old, heir)
		if slices.ContainsFunc(events, func(e *trace.Event) bool { return e.Leads(heir) }) {
			if d.Wanted(followersVoted) {
				wrong := withRefusals(events, nodeset.Without(voters, old)...)
				d.SawTested(followersVoted, blockingVoters(d.Trace(), wrong, heir, voters) != nil)
			}
			waiting, losses = nodeset.Without(waiting, heir), 0
			continue
		}
		if slices.Contains(waiting, heir) { // the other voters go first
			waiting = nodeset.With(nodeset.Without(waiting, heir), heir)
		}
		blocking := blockingVoters(d.Trace(), events, heir, voters)
		if blocking != nil {
			losses++
		}
		if losses == trace.Repetitions {
			d.FailAfterWait(successorRefused, failure.Fields{
				Node: heir, Peer: old, OtherTerm: raftdef.Term(term), Count: trace.Repetitions, Group: blocking, Voters: voters,
			})
			return
		}
		d.Wait(d.Timeouts(1)) // the leader gives up its transfer
	}
	if len(waiting) == 0 {
		d.Saw(everyVoterLed, 1)
		return
	}
	d.MissedBecause("no transfer made "+failure.List(slices.Sorted(slices.Values(waiting)))+" the leader",
		followersVoted, everyVoterLed)
}

// promptSuccessor asks for a transfer, and returns the events of the successor's election, or nil if it did not
// campaign at once. They end before the followers' leases do, if the network allows.
func promptSuccessor(d *situation.Tester, old, heir raftdef.NodeID) []*trace.Event {
	transfer := d.Ask(driver.OpTransfer, old, heir)
	began := d.Await(transfer.From, d.Timeouts(2), func(e *trace.Event) bool { return prompted(d, e, heir) })
	if began == nil {
		return nil
	}
	limit := max(d.Cluster().ElectionTimeout.Min/2, d.Moment())
	if d.Await(began.Place, limit, func(e *trace.Event) bool { return e.Leads(heir) }) != nil {
		d.Wait(d.Moment()) // for the remaining votes
	}
	return d.Trace().Events(began.Place)
}

// blockingVoters returns the voters that have handled a candidate's latest request, had no newer log, and did not grant
// it. It returns nil if the other voters are a majority, or if a rival has campaigned.
func blockingVoters(
	t *trace.Trace, events []*trace.Event, candidate raftdef.NodeID, voters []raftdef.NodeID,
) (ids []raftdef.NodeID) {
	kind := wire.PreVote
	if slices.ContainsFunc(events, func(e *trace.Event) bool { return e.SentBy(candidate, wire.Vote) }) {
		kind = wire.Vote
	}
	var granted []raftdef.NodeID
	for _, e := range events {
		switch {
		case e.From != candidate && e.Campaigns(e.From):
			return nil
		case e.From == candidate && e.Kind == kind && slices.Contains(voters, e.To) && t.Handled(e) &&
			situation.UpToDate(t, e):
			ids = append(ids, e.To)
		case e.To == candidate && e.Kind == kind+1 && e.OK:
			granted = append(granted, e.From)
		}
	}
	ids = slices.Compact(slices.Sorted(slices.Values(nodeset.Without(ids, granted...))))
	if len(voters)-len(ids) > len(voters)/2 {
		return nil
	}
	return ids
}
