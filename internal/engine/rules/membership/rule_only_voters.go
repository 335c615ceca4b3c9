package membership

import (
	"slices"

	"raftsim/internal/engine/driver"
	"raftsim/internal/engine/nodeset"
	"raftsim/internal/engine/probe"
	"raftsim/internal/engine/situation"
	"raftsim/internal/engine/trace"
	"raftsim/internal/failure"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft/raftdef"
)

var _ = situation.Define(210, countNonVoters, rule.Rule{
	Name: "only-voters", Title: "the current voters decide", Area: rule.Membership, Section: "dissertation §4.2",
	Nodes: 3, Needs: rule.Messages | rule.Writes | rule.Members, Later: true,
	About: "A majority depends in turn on a learner, a new voter, and a leader that is removing itself. A removed " +
		"node times out.",
	Statements: append(aboutVoters(), failure.RuleVoteForAnyone,
		failure.RuleRemovedLeader, failure.RuleLeavingCampaigns), Symptoms: situation.LostWrites(),
	Failures: []string{"election-safety/learner-leads"},
},
	situation.Requires(situation.WrongMembers, besideLearner, afterJoin, duringOwnRemoval, afterRemoval),
	situation.Requires(situation.Tested(wrongElectorate), candidateWithLearner),
	situation.Requires(situation.Tested(learnerLeads), learnerTimedOut),
	situation.Requires(situation.StaleRead, readWithLearner),
	situation.Requires(situation.Tested(voteWithheld), unawareVoter),
	situation.Requires(situation.Tested(removedLeaderLeads), leaderRemoved),
	situation.RequiresOfDesign(situation.Tested(learnerLeads), learnerAsSuccessor),
	situation.Requires(situation.Tested(leavingNodeAbstains), leavingCandidate),
	situation.Requires(situation.Armed(removedLeaderLeads), removedCandidate))

const (
	besideLearner        = "write(s) reached a minority and a learner"
	readWithLearner      = "read(s) at a deposed leader that a learner followed"
	candidateWithLearner = "candidate(s) reached a minority and a learner"
	learnerTimedOut      = "learner(s) went without a leader"
	learnerAsSuccessor   = "transfer(s) to a learner requested"
	unawareVoter         = "election(s) needed a voter that had missed its promotion"
	afterJoin            = "leader(s) checked after a join"
	duringOwnRemoval     = "leader(s) reached a minority while removing themselves"
	leaderRemoved        = "removed leader(s) replaced"
	afterRemoval         = "leader(s) checked after a removal"
	leavingCandidate     = "election(s) needed a node whose removal was uncommitted"
	removedCandidate     = "removed node(s) went without a leader"
)

var (
	wrongElectorate = failure.Define(failure.Kind{
		Check: "election-safety", Code: "non-voter-counted", Rule: failure.RuleOnlyVotersCount, About: failure.Votes,
		Detail: "{node} became the leader of term {term} among [{group}], of which {peer} is a learner; the voters are " +
			"[{voters}]",
		Summary: "{node} wins term {term} by counting the learner {peer} (dissertation §4.2.1)",
	})
	learnerLeads = failure.Define(failure.Kind{
		Check: "election-safety", Code: "learner-leads", Rule: failure.RuleVotersCampaign, About: failure.Votes,
		Detail:  "the learner {node} became the leader of term {term}; the voters are [{voters}]",
		Summary: "{node} leads term {term}, although it is a learner (dissertation §4.2.1)",
	})
	voteWithheld = failure.Define(failure.Kind{
		Check: script.Progress, Code: "new-voter-abstains", Rule: failure.RuleVoteForAnyone, About: failure.Votes,
		Detail: "[{group}], a majority of the voters [{voters}], elected no leader in {duration}: {node}, which has not " +
			"received its promotion, granted none of {count} requests",
		Summary: "{node} grants no vote until it learns that it is a voter, so no leader can be elected (dissertation §4.1)",
	})
	removedLeaderLeads = failure.Define(failure.Kind{
		Check: script.Progress, Code: "removed-leader-leads",
		Rule: failure.RuleRemovedLeader, WaivedWith: capability.PromiseRemovedLeader,
		Detail:  "{node} still led term {term} {duration} after its own removal was committed; the voters are [{voters}]",
		Summary: "{node} keeps leading after its removal (dissertation §4.2.2)",
	})
)

func countNonVoters(d *situation.Tester) {
	const unchanged = "the change did not complete, or the leader did not last"
	if supports(d, driver.OpLearn, besideLearner, readWithLearner, candidateWithLearner, learnerTimedOut, unawareVoter) {
		d.Try(writeBesideLearner, unchanged, besideLearner)
		d.Try(readBesideLearner, unchanged, readWithLearner)
		d.Try(electBesideLearner, unchanged, candidateWithLearner)
		d.Try(timeOutLearner, "the learner campaigned, but was not elected", learnerTimedOut)
		checkLeaderIsNoLearner(d)
		if !driver.OperationGap(d.Subject, d.Watch().Capabilities(), driver.OpTransfer).Open() {
			d.Try(transferToLearner, unchanged, learnerAsSuccessor)
		}
		d.Try(electWithUnawareVoter, "the promotion did not commit without its node", unawareVoter)
	}
	if supports(d, driver.OpJoin, afterJoin) {
		d.Try(checkGrownCluster, unchanged, afterJoin)
	}
	if supports(d, driver.OpRemove, duringOwnRemoval, leaderRemoved, afterRemoval, leavingCandidate, removedCandidate) {
		d.Waive(capability.PromiseRemovedLeader, leaderRemoved)
		trial := removeLeader
		if limitedToThree(d, duringOwnRemoval, leavingCandidate, removedCandidate) {
			trial = removeLeaderOfThree
		}
		d.Try(trial, unchanged, duringOwnRemoval, leaderRemoved, afterRemoval)
		d.Try(electLeavingNode, "the leader was not deposed with its removal in its log", leavingCandidate)
		d.Try(timeOutRemovedNode, unchanged, removedCandidate)
	}
}

func writeBesideLearner(d *situation.Tester) {
	leader := settleMembers(d)
	if learnerOf(d, leader) != raftdef.None && situation.CheckMembers(d, leader) {
		d.Saw(besideLearner, 1)
	}
}

// readBesideLearner reads at a deposed leader that would keep its majority if the learner's replies counted.
func readBesideLearner(d *situation.Tester) {
	if !d.ChecksReads() {
		d.Cannot("the client cannot read the leader's state", readWithLearner)
		return
	}
	old := resize(d, len(d.Voters())|1, readWithLearner)
	learner := learnerOf(d, old)
	if learner == raftdef.None || d.Overwrite(d.Voters()) != old {
		return
	}
	others := d.Others(old)
	loyal := max(d.Confirmations()-2, 0)
	rest := others[loyal:]
	d.Split(nodeset.With(others[:loyal], old, learner), rest)
	if d.Overwrite(rest) != raftdef.None && !d.Over() {
		d.Finish(d.Heartbeats(2), d.ReadContested(old))
		d.CheckHistory()
		d.Saw(readWithLearner, 1)
	}
}

// electBesideLearner lets a candidate's requests reach a learner, and one voter less than it needs.
func electBesideLearner(d *situation.Tester) {
	leader := settleMembers(d)
	learner := learnerOf(d, leader)
	if learner == raftdef.None {
		return
	}
	v := situation.OpenElection(d, leader, d.Others(leader), 1)
	if v == nil {
		return
	}
	candidate, from := v.Candidates[0], d.Trace().Mark()
	asked := nodeset.With(d.Others(leader, candidate)[:d.Votes()-2], learner)
	d.RunFor(d.Timeouts(1), learner) // after that, it does not protect the leader
	if v.Win(d, candidate, asked) != nil {
		f := probe.LeaderFields(d.Driver, candidate, nodeset.With(asked, candidate))
		f.Term, f.Peer = raftdef.Term(v.Term), learner
		d.Fail(wrongElectorate, f)
		return
	}
	// Each request to the learner must have been handled, if there was one.
	request := func(e *trace.Event) bool { return e.Kind == wire.Vote && e.To == learner && e.Term == v.Term }
	handled := d.Trace().First(from, func(e *trace.Event) bool { return request(e) && d.Trace().Handled(e) }) != nil
	granted := d.Trace().Count(from, func(e *trace.Event) bool { return e.Delivered && e.Grants() && e.From != learner })
	if granted >= d.Votes()-2 && (handled || d.Trace().First(0, request) == nil) {
		d.SawTested(candidateWithLearner, noticesRequest(d.Trace(), candidate, wire.Append, v.WonBy(candidate)))
	}
}

// timeOutLearner isolates a learner. If it campaigns, the voters get the chance to elect it.
func timeOutLearner(d *situation.Tester) {
	leader := settleMembers(d)
	learner := learnerOf(d, leader)
	if learner == raftdef.None {
		return
	}
	d.Split(d.Voters())
	d.Pace(driver.FastClock, learner)
	campaigns := func(e *trace.Event) bool { return e.Campaigns(learner) }
	if d.Await(d.Trace().Mark(), d.Timeouts(2), campaigns) == nil {
		n := d.Trace().Refresh(learner)
		due := d.World().Up(learner) && n.Clock-n.Contact >= d.Timeouts(1)
		d.SawTested(learnerTimedOut, due && noticesRequest(d.Trace(), learner, wire.Vote, campaigns))
		return
	}
	group := nodeset.With(nodeset.Without(d.Voters(), leader), learner)
	d.Split(group)
	if d.Elect(learner, group) {
		d.Fail(learnerLeads, probe.LeaderFields(d.Driver, learner, nil))
	}
}

// checkLeaderIsNoLearner reports a learner that has won an election between the trials, none of which has asked for its
// promotion. The cluster cannot settle under it, so no later trial would.
func checkLeaderIsNoLearner(d *situation.Tester) {
	for _, m := range d.Watch().Members.Configuration.Learners {
		if m.ID == d.Leader() && d.Play.AskedAbout(m.ID) && !d.Over() {
			d.Fail(learnerLeads, probe.LeaderFields(d.Driver, m.ID, nil))
		}
	}
}

// transferToLearner asks for a transfer that the leader, the learner or the voters must refuse. A leader may also
// promote its successor first, so nothing follows if it appends an entry.
func transferToLearner(d *situation.Tester) {
	if !supports(d, driver.OpTransfer, learnerAsSuccessor) {
		return
	}
	leader := settleMembers(d)
	learner := learnerOf(d, leader)
	if learner == raftdef.None {
		return
	}
	end, transfer := d.Trace().Node(leader).Led, d.Ask(driver.OpTransfer, leader, learner)
	leads := func(e *trace.Event) bool { return e.Leads(learner) }
	switch led := d.Await(transfer.From, d.Timeouts(1), leads); {
	case led == nil:
		d.SawTested(learnerAsSuccessor, noticesRequest(d.Trace(), learner, wire.Append, leads))
	case d.Trace().Node(leader).Led != end:
		d.Cannot("the leader may have promoted the learner first", learnerAsSuccessor)
	default:
		defer mentionHistory(d, learner, "was named as the successor in a transfer")()
		f := probe.LeaderFields(d.Driver, learner, nil)
		f.Term = raftdef.Term(led.Term)
		d.Fail(learnerLeads, f)
	}
}

// electWithUnawareVoter keeps a promotion from its node, and then needs that node's vote.
func electWithUnawareVoter(d *situation.Tester) {
	leader := resize(d, 3, unawareVoter)
	learner := learnerOf(d, leader)
	if learner == raftdef.None {
		return
	}
	withhold := func(after int64) *driver.Hold {
		return d.Hold("new entries", nodeset.Just(leader), nodeset.Just(learner), func(m *wire.Message) bool {
			return m.Kind == wire.Snapshot || m.End() > after
		})
	}
	held, promotion := withhold(d.Trace().Node(leader).Led.Index), d.Ask(driver.OpPromote, leader, learner)
	if !d.Until(d.Heartbeats(1), promotion.Confirmed) { // a first entry may only record the intention
		withhold(d.Trace().Node(leader).Led.Index)
		d.Release(held)
	}
	if !d.Until(d.Timeouts(2), promotion.Confirmed) {
		return
	}
	unaware := d.Trace().Node(learner).Acked.Index < d.Trace().Node(leader).Led.Index
	if !unaware || d.Commit(nodeset.Just(leader), 1) != leader ||
		!d.Followed(leader, nodeset.Without(d.Voters(), learner)) {
		return
	}
	from, group := d.Trace().Mark(), nodeset.Without(d.Voters(), leader)
	d.Split(group)
	if d.LeaderAmong(group, d.Timeouts(driver.SilenceTimeouts)) != raftdef.None {
		// A refusal matters only if the winner had this vote. The election would then have been repeated.
		events := d.Trace().Events(from)
		wrong := slices.Repeat(withRefusals(events, learner), trace.Repetitions)
		d.SawTested(unawareVoter, requestsInVain(events, learner) == 0 && requestsInVain(wrong, learner) >= trace.Repetitions)
		return
	}
	if asked := requestsInVain(d.Trace().Events(from), learner); asked >= trace.Repetitions {
		d.FailAfterWait(voteWithheld, failure.Fields{
			Node: learner, Group: group, Voters: d.Voters(), Count: uint64(asked), Duration: d.Timeouts(driver.SilenceTimeouts),
		})
	}
}

// requestsInVain returns how often a node was asked for a vote or a pre-vote, or 0 if it has granted a vote.
func requestsInVain(events []*trace.Event, id raftdef.NodeID) (asked int) {
	for _, e := range events {
		switch {
		case e.From == id && e.Grants():
			return 0
		case e.DeliveredTo(id, wire.Vote), e.DeliveredTo(id, wire.PreVote):
			asked++
		}
	}
	return asked
}

// checkGrownCluster checks the leader of a cluster whose majority a join has raised.
func checkGrownCluster(d *situation.Tester) {
	leader := resize(d, d.Cluster().Nodes/2*2+2, afterJoin)
	if leader != raftdef.None && situation.CheckMembers(d, leader) {
		d.Saw(afterJoin, 1)
	}
}

// removeLeader has the leader of four voters remove itself while it reaches one follower. The two are a majority of
// neither configuration, unless the leader counts itself toward the new one.
func removeLeader(d *situation.Tester) {
	old := resize(d, 4, duringOwnRemoval, leaderRemoved, afterRemoval)
	if old == raftdef.None {
		return
	}
	follower, from, base := d.Others(old)[0], d.Trace().Mark(), d.Trace().Node(old).Led
	f := probe.LeaderFields(d.Driver, old, []raftdef.NodeID{old, follower})
	confine(d, old, follower)
	removal := d.Ask(driver.OpRemove, old, old)
	stored := d.Until(d.Heartbeats(4), func() bool { return d.Trace().Node(follower).Acked.Index > base.Index })
	awaitHandling(d, removal)
	switch {
	case removal.Confirmed() && d.Trace().First(from, func(e *trace.Event) bool { return e.Term > base.Term }) == nil:
		d.Fail(removalWithoutQuorum, f)
	case !stored:
		d.Cannot("the leader did not append its own removal", duringOwnRemoval)
	case d.Await(d.Trace().Mark(), d.Heartbeats(4), func(e *trace.Event) bool { return e.Leads(old) }) != nil:
		d.Saw(duringOwnRemoval, 1) // after a commit, it would have stepped down
	}
	d.EndFaults()
	awaitReplacement(d, old, removal)
}

// removeLeaderOfThree injects no fault, because the leader and one follower would be a majority of the old voters.
func removeLeaderOfThree(d *situation.Tester) {
	old := settleMembers(d)
	if old != raftdef.None && len(d.Voters()) == 3 {
		awaitReplacement(d, old, d.Ask(driver.OpRemove, old, old))
	}
}

// awaitReplacement requires a leader to step down after its removal, and checks the next one. If the subject waives
// the first, the leader is stopped as its operator would stop it.
func awaitReplacement(d *situation.Tester, old raftdef.NodeID, removal *driver.Request) {
	stays := func(e *trace.Event) bool { return e.Leads(old) }
	d.Until(d.Timeouts(1), removal.Confirmed)
	if !d.ResolveMembers() || d.Watch().Members.Voter(old) {
		return
	}
	waived := d.Watch().Capabilities().Waives(capability.PromiseRemovedLeader)
	if waived && d.LeaderAmong(d.Voters(), d.Timeouts(2)) == raftdef.None {
		d.Stop(old)
	}
	leader := d.LeaderAmong(d.Voters(), d.Timeouts(driver.SilenceTimeouts))
	if leader == raftdef.None {
		if !waived && d.Await(d.Trace().Mark(), d.Timeouts(1), stays) != nil {
			f := probe.LeaderFields(d.Driver, old, nil)
			f.Duration = d.Timeouts(driver.SilenceTimeouts)
			d.FailAfterWait(removedLeaderLeads, f)
		}
		d.Stop(old) // as its operator would
		return
	}
	if d.Wanted(leaderRemoved) {
		d.SawTested(leaderRemoved, noticesRequest(d.Trace(), old, wire.Append, stays))
	}
	if d.Lead(leader) && situation.CheckMembers(d, leader) {
		d.Saw(afterRemoval, 1)
	}
}

var removalWithoutQuorum = failure.Define(failure.Kind{
	Check: "committed-entries", Code: "removal-without-majority", Rule: failure.RuleOnlyVotersCount,
	Detail: "{node}, leader of term {term}, confirmed its own removal when it could reach only [{group}] of the voters " +
		"[{voters}]; it has counted itself, or members.remove succeeds before the change is committed",
	Summary: "{node} confirms its own removal without a majority of the old or the new voters (dissertation §4.2.2)",
})
