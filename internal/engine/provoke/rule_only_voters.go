package provoke

import (
	"slices"

	"raftsim/internal/failure"
	"raftsim/internal/model/rule"
	"raftsim/internal/model/script"
	"raftsim/internal/wire"
	"raftsim/raft"
)

var _ = define(210, countNonVoters, rule.Rule{
	Name: "only-voters", Title: "the current voters decide", Area: rule.Membership, Section: "dissertation §4.2",
	Nodes: 3, Needs: rule.Messages | rule.Writes | rule.Members, Later: true,
	About:      "A majority depends in turn on a learner, a new voter, and a leader that is removing itself.",
	Statements: append(aboutVoters(), failure.RuleVoteForAnyone, failure.RuleRemovedLeader), Symptoms: lostWrites(),
	Failures: []string{"election-safety/learner-leads"},
},
	requires(wrongMembers, besideLearner, afterJoin, duringOwnRemoval, afterRemoval),
	requires(tested(wrongElectorate), candidateWithLearner),
	requires(tested(learnerLeads), learnerTimedOut),
	requires(staleRead, readWithLearner),
	requires(tested(voteWithheld), unawareVoter),
	requires(tested(removedLeaderLeads), leaderRemoved),
	requiresOfDesign(tested(learnerLeads), learnerAsSuccessor))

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
		Check: script.Progress, Code: "removed-leader-leads", Rule: failure.RuleRemovedLeader,
		Detail:  "{node} still led term {term} {duration} after its own removal was committed; the voters are [{voters}]",
		Summary: "{node} keeps leading after its removal (dissertation §4.2.2)",
	})
)

// stepsDown is the guarantee that a subject waives if its removed leaders go on leading.
const stepsDown = "promises/removed-leader"

func countNonVoters(d *tester) {
	const unchanged = "the change did not complete, or the leader did not last"
	if supports(d, opLearn, besideLearner, readWithLearner, candidateWithLearner, learnerTimedOut, unawareVoter) {
		d.try(writeBesideLearner, unchanged, besideLearner)
		d.try(readBesideLearner, unchanged, readWithLearner)
		d.try(electBesideLearner, unchanged, candidateWithLearner)
		d.try(timeOutLearner, "the learner campaigned, but was not elected", learnerTimedOut)
		if !operationGap(d.Subject, d.Watch().Capabilities(), opTransfer).Open() {
			d.try(transferToLearner, unchanged, learnerAsSuccessor)
		}
		d.try(electWithUnawareVoter, "the promotion did not commit without its node", unawareVoter)
	}
	if supports(d, opJoin, afterJoin) {
		d.try(checkGrownCluster, unchanged, afterJoin)
	}
	if supports(d, opRemove, duringOwnRemoval, leaderRemoved, afterRemoval) {
		if d.Watch().Capabilities().Waives(stepsDown) {
			d.cannot("the subject waives "+stepsDown, leaderRemoved)
		}
		trial := removeLeader
		if limitedToThree(d, duringOwnRemoval) {
			trial = removeLeaderOfThree
		}
		d.try(trial, unchanged, duringOwnRemoval, leaderRemoved, afterRemoval)
	}
}

func writeBesideLearner(d *tester) {
	leader := settleMembers(d)
	if learnerOf(d, leader) != raft.None && checkMembers(d, leader) {
		d.saw(besideLearner, 1)
	}
}

// readBesideLearner reads at a deposed leader that would keep its majority if the learner's replies counted.
func readBesideLearner(d *tester) {
	if !d.checksReads() {
		d.cannot("the client cannot read the leader's state", readWithLearner)
		return
	}
	old := resize(d, len(d.voters())|1, readWithLearner)
	learner := learnerOf(d, old)
	if learner == raft.None || d.overwrite(d.voters()) != old {
		return
	}
	others := d.others(old)
	rest := others[d.majority()-2:]
	d.split(with(others[:d.majority()-2], old, learner), rest)
	if d.overwrite(rest) != raft.None && !d.Over() {
		d.finish(d.heartbeats(2), d.readContested(old))
		d.CheckHistory()
		d.saw(readWithLearner, 1)
	}
}

// electBesideLearner lets a candidate's requests reach a learner, and one voter less than it needs.
func electBesideLearner(d *tester) {
	leader := settleMembers(d)
	learner := learnerOf(d, leader)
	if learner == raft.None {
		return
	}
	v := openElection(d, leader, d.others(leader), 1)
	if v == nil {
		return
	}
	candidate, from := v.candidates[0], d.Trace().mark()
	asked := with(d.others(leader, candidate)[:d.majority()-2], learner)
	d.runFor(d.timeouts(1), learner) // after that, it does not protect the leader
	if v.win(d, candidate, asked) != nil {
		f := leaderFields(d.driver, candidate, with(asked, candidate))
		f.Term, f.Peer = raft.Term(v.term), learner
		d.fail(wrongElectorate, f)
		return
	}
	// Each request to the learner must have been handled, if there was one.
	request := func(e *event) bool { return e.Kind == wire.Vote && e.To == learner && e.Term == v.term }
	handled := d.Trace().first(from, func(e *event) bool { return request(e) && d.Trace().handled(e) }) != nil
	granted := d.Trace().count(from, func(e *event) bool { return e.delivered && e.grants() && e.From != learner })
	if granted >= d.majority()-2 && (handled || d.Trace().first(0, request) == nil) {
		d.sawTested(candidateWithLearner, noticesRequest(d.Trace(), candidate, wire.Append, v.wonBy(candidate)))
	}
}

// timeOutLearner isolates a learner. If it campaigns, the voters get the chance to elect it.
func timeOutLearner(d *tester) {
	leader := settleMembers(d)
	learner := learnerOf(d, leader)
	if learner == raft.None {
		return
	}
	d.split(d.voters())
	d.pace(fastClock, learner)
	campaigns := func(e *event) bool { return e.campaigns(learner) }
	if d.await(d.Trace().mark(), d.timeouts(2), campaigns) == nil {
		n := d.Trace().refresh(learner)
		due := d.World().Up(learner) && n.clock-n.contact >= d.timeouts(1)
		d.sawTested(learnerTimedOut, due && noticesRequest(d.Trace(), learner, wire.Vote, campaigns))
		return
	}
	group := with(without(d.voters(), leader), learner)
	d.split(group)
	if d.elect(learner, group) {
		d.fail(learnerLeads, leaderFields(d.driver, learner, nil))
	}
}

// transferToLearner asks for a transfer that the leader, the learner or the voters must refuse. A leader may also
// promote its successor first, so nothing follows if it appends an entry.
func transferToLearner(d *tester) {
	if !supports(d, opTransfer, learnerAsSuccessor) {
		return
	}
	leader := settleMembers(d)
	learner := learnerOf(d, leader)
	if learner == raft.None {
		return
	}
	end, transfer := d.Trace().Node(leader).led, d.ask(opTransfer, leader, learner)
	leads := func(e *event) bool { return e.leads(learner) }
	switch led := d.await(transfer.from, d.timeouts(1), leads); {
	case led == nil:
		d.sawTested(learnerAsSuccessor, noticesRequest(d.Trace(), learner, wire.Append, leads))
	case d.Trace().Node(leader).led != end:
		d.cannot("the leader may have promoted the learner first", learnerAsSuccessor)
	default:
		defer mentionHistory(d, learner, "was named as the successor in a transfer")()
		f := leaderFields(d.driver, learner, nil)
		f.Term = raft.Term(led.Term)
		d.fail(learnerLeads, f)
	}
}

// electWithUnawareVoter keeps a promotion from its node, and then needs that node's vote.
func electWithUnawareVoter(d *tester) {
	leader := resize(d, 3, unawareVoter)
	learner := learnerOf(d, leader)
	if learner == raft.None {
		return
	}
	withhold := func(after int64) *hold {
		return d.hold("new entries", just(leader), just(learner), func(m *wire.Message) bool {
			return m.Kind == wire.Snapshot || m.End() > after
		})
	}
	held, promotion := withhold(d.Trace().Node(leader).led.index), d.ask(opPromote, leader, learner)
	if !d.until(d.heartbeats(1), promotion.confirmed) { // a first entry may only record the intention
		withhold(d.Trace().Node(leader).led.index)
		d.release(held)
	}
	if !d.until(d.timeouts(2), promotion.confirmed) {
		return
	}
	unaware := d.Trace().Node(learner).acked.index < d.Trace().Node(leader).led.index
	if !unaware || d.commit(just(leader), 1) != leader || !d.followed(leader, without(d.voters(), learner)) {
		return
	}
	from, group := d.Trace().mark(), without(d.voters(), leader)
	d.split(group)
	if d.leaderAmong(group, d.timeouts(silenceTimeouts)) != raft.None {
		// A refusal matters only if the winner had this vote. The election would then have been repeated.
		events := d.Trace().Events(from)
		wrong := slices.Repeat(withRefusals(events, learner), repetitions)
		d.sawTested(unawareVoter, requestsInVain(events, learner) == 0 && requestsInVain(wrong, learner) >= repetitions)
		return
	}
	if asked := requestsInVain(d.Trace().Events(from), learner); asked >= repetitions {
		d.failAfterWait(voteWithheld, failure.Fields{
			Node: learner, Group: group, Voters: d.voters(), Count: uint64(asked), Duration: d.timeouts(silenceTimeouts),
		})
	}
}

// requestsInVain returns how often a node was asked for a vote or a pre-vote, or 0 if it has granted a vote.
func requestsInVain(events []*event, id raft.NodeID) (asked int) {
	for _, e := range events {
		switch {
		case e.From == id && e.grants():
			return 0
		case e.deliveredTo(id, wire.Vote), e.deliveredTo(id, wire.PreVote):
			asked++
		}
	}
	return asked
}

// checkGrownCluster checks the leader of a cluster whose majority a join has raised.
func checkGrownCluster(d *tester) {
	leader := resize(d, d.Cluster().Nodes/2*2+2, afterJoin)
	if leader != raft.None && checkMembers(d, leader) {
		d.saw(afterJoin, 1)
	}
}

// removeLeader has the leader of four voters remove itself while it reaches one follower. The two are a majority of
// neither configuration, unless the leader counts itself toward the new one.
func removeLeader(d *tester) {
	old := resize(d, 4, duringOwnRemoval, leaderRemoved, afterRemoval)
	if old == raft.None {
		return
	}
	follower, from, base := d.others(old)[0], d.Trace().mark(), d.Trace().Node(old).led
	f := leaderFields(d.driver, old, []raft.NodeID{old, follower})
	confine(d, old, follower)
	removal := d.ask(opRemove, old, old)
	stored := d.until(d.heartbeats(4), func() bool { return d.Trace().Node(follower).acked.index > base.index })
	awaitHandling(d, removal)
	switch {
	case removal.confirmed() && d.Trace().first(from, func(e *event) bool { return e.Term > base.term }) == nil:
		d.fail(removalWithoutQuorum, f)
	case !stored:
		d.cannot("the leader did not append its own removal", duringOwnRemoval)
	case d.await(d.Trace().mark(), d.heartbeats(4), func(e *event) bool { return e.leads(old) }) != nil:
		d.saw(duringOwnRemoval, 1) // after a commit, it would have stepped down
	}
	d.endFaults()
	awaitReplacement(d, old, removal)
}

// removeLeaderOfThree injects no fault, because the leader and one follower would be a majority of the old voters.
func removeLeaderOfThree(d *tester) {
	old := settleMembers(d)
	if old != raft.None && len(d.voters()) == 3 {
		awaitReplacement(d, old, d.ask(opRemove, old, old))
	}
}

// awaitReplacement requires a leader to step down after its removal, and checks the next one.
func awaitReplacement(d *tester, old raft.NodeID, removal *request) {
	stays := func(e *event) bool { return e.leads(old) && !d.Watch().Capabilities().Waives(stepsDown) }
	d.until(d.timeouts(1), removal.confirmed)
	if !d.resolveMembers() || d.Watch().Members.Voter(old) {
		return
	}
	leader := d.leaderAmong(d.voters(), d.timeouts(silenceTimeouts))
	if leader == raft.None {
		if d.await(d.Trace().mark(), d.timeouts(1), stays) != nil {
			f := leaderFields(d.driver, old, nil)
			f.Duration = d.timeouts(silenceTimeouts)
			d.failAfterWait(removedLeaderLeads, f)
		}
		d.stop(old) // as its operator would
		return
	}
	if d.wanted(leaderRemoved) {
		d.sawTested(leaderRemoved, noticesRequest(d.Trace(), old, wire.Append, stays))
	}
	if d.makeLeader(leader) && checkMembers(d, leader) {
		d.saw(afterRemoval, 1)
	}
}

var removalWithoutQuorum = failure.Define(failure.Kind{
	Check: "committed-entries", Code: "removal-without-majority", Rule: failure.RuleOnlyVotersCount,
	Detail: "{node}, leader of term {term}, confirmed its own removal when it could reach only [{group}] of the voters " +
		"[{voters}]; it has counted itself, or members.remove succeeds before the change is committed",
	Summary: "{node} confirms its own removal without a majority of the old or the new voters (dissertation §4.2.2)",
})
