package generate

import (
	"time"

	"raftsim/internal/model/capability"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// The activities that test the timers of a leader.
var (
	heartbeats    = activity{"heartbeats", (*tour).sendHeartbeats, nil}
	quorumCheck   = activity{"quorum-check", (*tour).checkQuorum, (*tour).hasPeers}
	leaseExpiry   = activity{"lease", (*tour).outliveLease, (*tour).mayLease}
	transfer      = activity{"transfer", (*tour).stallTransfer, (*tour).canTransfer}
	appendRetry   = activity{"append-retry", (*tour).retryAppend, (*tour).hasPeers}
	snapshotRetry = activity{"snapshot-retry", (*tour).retrySnapshot, (*tour).survivesLoss}
	slowJoin      = activity{"join", (*tour).stallJoin, (*tour).canJoin}
	removal       = activity{"removal", (*tour).stallRemoval, (*tour).canRemove}
	slowRequest   = activity{"slow-request", (*tour).stallRequest, (*tour).hasPeers}
)

// timedActivities lists those with many variants more than once. Schedules refer to its indexes, so it may only grow.
var timedActivities = []activity{
	silence, lostElection, lateVote, staleLog, deposedLeader, failover, restart, stall, clockChange,
	heartbeats, quorumCheck, leaseExpiry, transfer, appendRetry, snapshotRetry, slowJoin, removal, slowRequest,
	quorumCheck, leaseExpiry, leaseExpiry, leaseExpiry, transfer, slowJoin,
}

// sendHeartbeats leaves a leader in place, either idle or busy, while one follower may stop answering.
func (t *tour) sendHeartbeats() {
	old, length := t.choose(leader), t.election+t.upTo(5*t.election)
	if (t.d.chance(50) || t.setup.turn != nil && t.aim == aimRepeated) && t.survivesLoss() {
		t.block(follower, old)
	}
	if t.d.chance(50) {
		t.requests(min(int(2*length/t.heartbeat), 40), length)
	}
	t.wait(length)
}

// checkQuorum keeps the replies of a quorum from a leader, which may be new, or may still hear a minority.
func (t *tour) checkQuorum() {
	node := t.choose(leader)
	if t.d.chance(30) {
		t.block(node, others)
		node = t.expect(script.EventElected, all, t.shortest+2*t.roundTrip)
		t.release()
	}
	t.starve(node)
	t.expire(node, one(t.d, t.shortest, t.election))
}

// starve keeps a leader from hearing the acknowledgements of a quorum.
func (t *tour) starve(node script.Selector) {
	company := append([]script.Selector{node}, t.learners...)
	if len(company) == 1 && t.s.Cluster.Nodes > 3 {
		company = append(company, follower)
	}
	switch t.d.below(4) {
	case 0:
		t.block(all, node)
	case 1:
		t.block(all, node, raftdef.MsgAppendReply)
		if t.d.chance(50) { // it hears only candidates
			t.block(node, others)
		}
	default:
		t.keep(script.Partition{Groups: []script.Selector{list(company...), others}})
	}
}

// mayLease reports whether the leader may serve reads from a lease. A program does not say so.
func (t *tour) mayLease() bool {
	return t.hasPeers() && (t.s.Cluster.Reads == script.ReadsLease || !t.setup.Subject.Capabilities().Has(capability.Logs))
}

// outliveLease reads at an isolated leader, while the others elect a successor as early as they can.
func (t *tour) outliveLease() {
	old, lease := t.choose(leader), max(t.s.Cluster.Lease, t.shortest)
	if t.canTransfer() && t.d.chance(15) { // the order to campaign arrives after the transfer has been aborted
		successor := t.choose(follower)
		t.keep(script.Hold{From: old, To: successor, Messages: []string{raftdef.MsgTimeoutNow.String()}})
		t.do(script.Transfer{To: successor})
		t.wait(t.election + 2*t.heartbeat + t.upTo(t.shortest))
		t.concealSuccessor(old)
		return
	}
	variant := t.d.below(5)
	switch variant {
	case 1: // late acknowledgements must not extend the lease
		delay := lease/3 + t.upTo(lease/2)
		t.doFor(delay, script.Hold{From: all, To: old})
		t.wait(t.heartbeat)
		t.block(old, others)
		t.wait(max(delay-t.heartbeat, 0) + time.Microsecond)
	case 2, 3: // one node is already campaigning
		t.block(old, t.choose(follower))
		t.wait(t.upTo(t.election))
	}
	candidate := t.target()
	t.keep(script.Partition{Groups: []script.Selector{list(append([]script.Selector{old}, t.learners...)...), others}})
	if variant >= 3 { // the followers forget that they have heard from a leader
		t.reboot(script.Selector{Kind: script.SelFollowers}, t.upTo(t.roundTrip))
	}
	if variant >= 2 && t.d.chance(40) && t.fitter.supports(script.FireTimeout{}) {
		t.wait(t.upTo(t.roundTrip))
		t.do(script.FireTimeout{Nodes: one(t.d, candidate, follower)})
	}
	t.requests(10, lease+t.heartbeat)
	t.expire(old, one(t.d, lease, t.election))
}

// stallTransfer withholds one step of a transfer until the leader gives up, and may ask again meanwhile.
func (t *tour) stallTransfer() {
	old, successor := t.choose(leader), t.choose(follower)
	switch t.d.below(6) {
	case 0, 1:
		t.block(old, successor, raftdef.MsgTimeoutNow)
	case 2:
		t.remove(successor)
	case 3:
		t.block(successor, old)
		t.requests(3, 0)
		t.wait(2 * t.roundTrip)
	case 4:
		t.block(successor, others, raftdef.MsgRequestVote)
	default:
		t.block(all, old)
	}
	t.do(script.Transfer{To: successor})
	for range one(t.d, 0, 0, 0, 1, 3) {
		t.wait(t.upTo(t.election))
		t.do(script.Transfer{To: one(t.d, successor, successor, follower)})
	}
	t.requests(6, 2*t.election)
	t.expire(old, one(t.d, t.election, t.election, t.shortest))
	if t.d.chance(30) {
		t.concealSuccessor(old)
	}
}

// concealSuccessor lets a stalled transfer succeed after all, without the old leader hearing of it.
func (t *tour) concealSuccessor(old script.Selector) {
	t.release()
	t.block(all, old)
	t.requests(6, t.shortest)
	t.wait(t.shortest)
}

// retryAppend loses appends or their replies. It may draw out a repair, in which a follower only rejects appends.
func (t *tour) retryAppend() {
	old := t.choose(leader)
	if t.d.chance(40) && t.survivesLoss() {
		node := t.lag(4)
		t.release()
		t.block(node, old, raftdef.MsgAppendReply)
		t.expire(node, t.election)
		return
	}
	nodes := one(t.d, follower, all)
	if t.d.chance(50) {
		t.block(old, nodes, raftdef.MsgAppendEntries)
	} else {
		t.block(nodes, old, raftdef.MsgAppendReply)
	}
	t.requests(3, 0)
	t.expire(old, t.heartbeat)
}

// compactOften lets a few requests cause a snapshot, as far as the user has left that open.
func (t *tour) compactOften() {
	if c := &t.s.Cluster; c.SnapshotEvery == 0 {
		choose(t.setup, "cluster.snapshot_every", &c.SnapshotEvery, one(t.d, 5, 10, 20))
		if t.s.Clients.ValueSize == 0 {
			choose(t.setup, "cluster.snapshot_chunk", &c.SnapshotChunk, one(t.d, 0, 64))
		}
	}
}

// retrySnapshot withholds a snapshot or its acknowledgement. The follower may hear nothing else meanwhile.
func (t *tour) retrySnapshot() {
	t.compactOften()
	old, node := t.choose(leader), t.lag(8)
	t.do(script.Snapshot{Nodes: old})
	t.wait(t.roundTrip)
	t.release()
	if t.d.chance(35) {
		t.block(all, node, raftdef.MsgInstallSnapshot)
	} else {
		t.expect(script.EventSnapshotReceived, node, t.heartbeat+t.roundTrip)
		t.block(node, others, raftdef.MsgInstallReply, raftdef.MsgAppendReply)
		if t.d.chance(50) {
			t.block(all, node, raftdef.MsgAppendEntries)
		}
	}
	t.expire(one(t.d, old, node), one(t.d, t.heartbeat, t.shortest, t.election))
}

// stallJoin holds up a new node while it catches up, or takes the leader away once the configuration has changed.
func (t *tour) stallJoin() {
	old, node := t.choose(leader), t.newcomer()
	if t.d.chance(40) && t.fitter.supports(script.Join{Nodes: node, Learner: true}) {
		t.addLearner()
	} else {
		t.addVoter()
	}
	t.expect(script.EventReconfigure, old, 2*t.roundTrip)
	t.wait(t.upTo(one(t.d, 3*t.roundTrip, t.shortest)))
	switch t.d.below(4) {
	case 0:
		t.block(all, node)
	case 1:
		t.block(node, others)
	case 2:
		t.remove(old)
	default:
		t.keep(script.Partition{Groups: []script.Selector{list(old, node), others}})
	}
	t.requests(4, t.election)
	t.expire(old, t.shortest)
}

// stallRemoval lets the timers of a removed node expire, whether or not it has learned of its removal.
func (t *tour) stallRemoval() {
	old := t.choose(leader)
	node := t.choose(one(t.d, follower, old))
	if t.d.chance(50) {
		t.block(all, node)
	}
	t.removeTarget()
	t.expire(node, t.election)
}

// stallRequest holds up a read or a write, which a follower may have forwarded, until some node or its client gives up.
func (t *tour) stallRequest() {
	old := t.choose(leader)
	nodes, event := old, one(t.d, script.EventWrite, script.EventRead)
	if t.d.chance(40) {
		nodes = script.Selector{Kind: script.SelFollowers}
		choose(t.setup, "clients.reads_anywhere", &t.s.Clients.ReadsAnywhere, true)
	}
	t.requests(4, t.heartbeat)
	node := t.expect(event, nodes, t.heartbeat)
	switch t.d.below(4) {
	case 0:
		t.block(node, others)
	case 1:
		t.block(all, all, raftdef.MsgReadIndexReply, raftdef.MsgAppendReply)
	default:
		t.keep(script.Hold{From: all, To: old})
	}
	if t.setup.Subject.Capabilities().Has(capability.Logs) {
		t.expire(node, one(t.d, t.shortest, t.heartbeat, min(t.s.Clients.Timeout, 4*t.election)))
		return
	}
	// An application's timeout is unknown, but usually a round number.
	timeout := one[time.Duration](t.d, 500, 1000, 100, 200, 250, 300, 500, 800, 1000, 2000, 3000, 5000) * time.Millisecond
	t.meetDeadline(node, min(timeout, 6*t.election), one(t.d, aimAt, aimBefore, aimAfter))
}
