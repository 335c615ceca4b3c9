package generate

import (
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// The activities that test the election timer, in each role and after each change of role.
var (
	silence       = activity{"silence", (*tour).silence, (*tour).hasPeers}
	lostElection  = activity{"lost-election", (*tour).loseElection, (*tour).hasPeers}
	lateVote      = activity{"late-vote", (*tour).voteLate, (*tour).hasPeers}
	staleLog      = activity{"stale-candidate", (*tour).campaignWithStaleLog, (*tour).survivesLoss}
	deposedLeader = activity{"deposed-leader", (*tour).hearDeposedLeader, (*tour).survivesLoss}
	failover      = activity{"failover", (*tour).failOver, (*tour).survivesLoss}
	restart       = activity{"restart", (*tour).restartNodes, nil}
	stall         = activity{"stall", (*tour).stallNode, nil}
	clockChange   = activity{"clock-change", (*tour).changeClock, (*tour).mayStepClocks}
)

// silence keeps the leader's messages from one follower or from all. The others may still hear a lone candidate.
func (t *tour) silence() {
	old, node := t.choose(leader), t.choose(follower)
	t.block(one(t.d, old, old, all), one(t.d, node, node, all))
	t.expire(node, t.electionTime())
}

// loseElection withholds one kind of message of an election or a pre-vote, until its candidates time out.
func (t *tour) loseElection() {
	old, node := t.choose(leader), t.choose(follower)
	kind := one(t.d, raftdef.MsgVoteReply, raftdef.MsgRequestVote)
	preVote := t.s.Cluster.PreVote && t.d.chance(40)
	if preVote {
		kind = one(t.d, raftdef.MsgPreVoteReply, raftdef.MsgRequestPreVote)
	}
	t.block(all, all, kind)
	t.block(old, others, raftdef.MsgAppendEntries)
	if preVote {
		t.wait(t.election)
	} else {
		node = t.expect(script.EventCampaign, all, t.shortest)
	}
	t.expire(node, t.electionTime())
}

// voteLate lets a node vote when its own timer has nearly run out, and then keeps the outcome from it.
func (t *tour) voteLate() {
	t.pick(leader)
	t.block(all, all, raftdef.MsgAppendEntries)
	event := one(t.d, script.EventVote, script.EventVote, script.EventStepDown, script.EventElected)
	node := t.expect(event, all, t.shortest+t.roundTrip)
	if t.d.chance(50) {
		t.block(all, node)
	}
	t.expire(node, t.electionTime())
}

// lag makes a follower miss some entries, and returns it. It stays cut off until [tour.release].
func (t *tour) lag(requests int) script.Selector {
	t.pick(leader)
	node := t.choose(follower)
	t.keep(script.Cut{From: all, To: node})
	t.requests(requests, 0)
	t.wait(time.Duration(2+requests) * t.roundTrip)
	return node
}

// campaignWithStaleLog has a node that cannot win ask for votes. The refusals must not delay the nodes that can.
func (t *tour) campaignWithStaleLog() {
	old := t.choose(leader)
	t.lag(4)
	t.wait(t.upTo(t.shortest))
	if t.d.chance(50) {
		t.release()
	}
	t.remove(old)
	t.expire(all, t.election)
}

// hearDeposedLeader leaves a follower with only the messages of an earlier term, which must not restart its timer.
func (t *tour) hearDeposedLeader() {
	old := t.choose(leader)
	t.keep(script.Hold{From: old, To: others})
	outbound := t.lingering
	t.lingering = nil
	t.block(all, old)
	successor := t.expect(script.EventElected, all, t.shortest+2*t.roundTrip)
	t.wait(t.upTo(2 * t.roundTrip))
	t.block(successor, others)
	t.wait(t.upTo(t.shortest))
	remaining := t.lingering
	t.lingering = outbound
	t.release()
	t.lingering = remaining
	t.expire(all, t.election)
}

// failOver takes the leader away, and perhaps so many followers that the election needs every other node.
func (t *tour) failOver() {
	t.remove(t.choose(leader))
	if t.s.Cluster.Nodes >= 5 && t.d.chance(50) {
		t.remove(t.choose(follower))
	}
	t.await(script.EventElected, all, 6*t.election)
	t.length -= 3 * t.election
	t.requests(2, 0)
	t.wait(t.upTo(t.shortest))
}

// restartNodes has nodes start their timers again, together or without a leader to hear from.
func (t *tour) restartNodes() {
	node := t.choose(one(t.d, t.anyFollower(), leader))
	nodes := one(t.d, node, node, all, script.Selector{Kind: script.SelMajority})
	t.reboot(nodes, t.upTo(one(t.d, t.roundTrip, t.roundTrip, t.election)))
	if t.d.chance(60) {
		t.block(all, node)
	}
	t.expire(node, t.electionTime())
}

// stallNode lets a node's timers expire while it is paused, or while it waits for its disk or its state machine.
func (t *tour) stallNode() {
	node := t.choose(one(t.d, leader, t.anyFollower()))
	slow := span(t.heartbeat, t.d.within(t.heartbeat, t.election))
	switch t.d.below(4) {
	case 0:
		t.keep(script.SetDisk{Sync: &slow}, one(t.d, node, all))
		if t.d.chance(50) {
			t.block(leader, others)
		}
	case 1:
		t.keep(script.SetApply{Time: slow}, node)
	default:
		t.keep(script.Pause{Nodes: node})
	}
	t.requests(3, t.shortest)
	t.expire(all, t.electionTime())
	if t.d.chance(50) { // it acts on its timers before it hears any news
		t.release()
		t.block(all, node)
		t.requests(3, 0)
		t.wait(t.upTo(2 * t.election))
	}
}

// mayStepClocks reports whether the subject has no leases of its own, for which it bounds the drift of clocks.
func (t *tour) mayStepClocks() bool { return t.setup.Subject.Capabilities().Cluster.ClockDrift == nil }

// clocksAreFree reports whether no lease depends on the clocks.
func (t *tour) clocksAreFree() bool {
	return t.s.Cluster.Reads != script.ReadsLease && t.mayStepClocks()
}

// changeClock steps a clock or changes the timeouts while timers run, and then needs those timers.
func (t *tour) changeClock() {
	old := t.choose(leader)
	nodes := one(t.d, old, all, t.anyFollower())
	retimes := t.setup.free("cluster.election_timeout") && !t.setup.Subject.Capabilities().Has(capability.RestartsToRetime)
	switch {
	case !t.clocksAreFree() && !t.hasPeers():
	case !t.clocksAreFree(): // a follower whose clock goes back only honors a lease for longer
		t.doFor(0, script.SetClock{Jump: -one(t.d, farBack, t.election)}, script.Selector{Kind: script.SelFollowers})
	case t.setup.turn != nil && t.aim == aimRepeated: // a deadline on the wall clock is now far away
		t.doFor(0, script.SetClock{Jump: -farBack}, all)
	case t.setup.turn != nil && t.aim == aimBeyond: // or has passed, although the leader is alive
		t.doFor(0, script.SetClock{Jump: 2 * t.election}, all)
		t.wait(t.shortest)
	case retimes && t.d.chance(30):
		t.keep(script.SetTimeouts{Election: new(span(3*t.shortest, 3*t.election))}, nodes)
		t.wait(t.upTo(t.election))
		t.release()
	default:
		t.doFor(0, script.SetClock{Jump: one(t.d, -t.election, t.election, -farBack, t.upTo(t.election))}, nodes)
		t.wait(one(t.d, 0, t.upTo(t.election)))
	}
	t.remove(old)
	t.expire(all, t.election)
}
