package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// SlowTimers names the activity in which no timer is due for an hour. Only the built-in Raft has it.
const SlowTimers = "slow-timers"

var slowTimers = activity{SlowTimers, (*tour).outpaceTimers, (*tour).keepsDeadlines}

const (
	// patience is the deadline of each step, and the clients' timeout. A step takes some round trips, but a client that
	// is turned away pauses for up to a tenth of its timeout.
	patience = time.Minute
	// burstWithWrite is a number of requests among which one is a write, in all but one of 16 million bursts.
	burstWithWrite = 24
)

// outpaceTimers overlaps requests, snapshots, transfers and membership changes without any fault, long before the first
// heartbeat. A step that waits for any timer misses its deadline, so no threshold decides the result.
func (t *tour) outpaceTimers() {
	t.slowDownTimers()
	t.wait(patience) // a node that has just started honors any lease
	voters := firstNodes(t.s.Cluster.Nodes)
	head := one(t.d, voters...)
	t.do(script.FireTimeout{Nodes: named(int(head))})
	t.await(script.EventElected, all, 0)
	t.wait(time.Second)
	for range t.d.between(2, 5) {
		known := names(t.s)
		voters = t.changeSomething(voters, head)
		if t.canTransfer() && t.d.chance(50) {
			head = t.anotherOf(voters[:t.s.Cluster.Nodes], head)
			t.handOver(head, names(t.s) > known)
		}
		t.wait(2 * patience)
	}
	t.requireAnswers(t.delay, patience)
	if t.canRemove() && t.d.chance(50) { // this comes last, since a removed node leaves its clients waiting
		t.removeVoter(voters, t.anotherOf(voters, head))
	}
	t.wait(time.Second) // the estimate of the length has left out the election
}

// slowDownTimers replaces the timeouts, and draws small limits, so that each activity takes many steps.
func (t *tour) slowDownTimers() {
	c, clients, d := &t.s.Cluster, &t.s.Clients, t.d
	c.Heartbeat, c.ElectionTimeout, c.SessionTTL = time.Hour, span(3*time.Hour, 6*time.Hour), 0
	if c.Reads == script.ReadsLease {
		c.Lease = patience / 2
	}
	c.SnapshotEvery, c.SnapshotKeep, c.SnapshotChunk = one(d, 0, 5, 20), one(d, 0, 0, 5), one(d, 0, 64, 256)
	c.MaxInflight, c.MaxInflightBytes = one(d, 0, 1, 2, 4), one(d, 0, 0, 512)
	c.MaxAppendBytes, c.MaxEntries, c.MaxApply = one(d, 0, 64, 256), one(d, 0, 0, 2, 7), one(d, 0, 0, 1, 3)
	c.SnapshotWrite = one(d, 0, 0, 256)
	t.s.Network = script.Network{Latency: span(time.Millisecond, one[time.Duration](d, 1, 2, 10)*time.Millisecond)}
	t.roundTrip = roundTripOf(t.s)
	clients.Every, clients.Timeout, clients.ProbeStale = 0, patience, false
	clients.Mix = script.Mix{Get: percent(50), Put: percent(50)}
}

// askOnce has the leader asked for the latest change only once. Otherwise the next change would wait for the retry.
func (t *tour) askOnce() { t.s.Timeline[len(t.s.Timeline)-1].OnceAt = new(leader) }

func (t *tour) anotherOf(ids []raftdef.NodeID, than raftdef.NodeID) raftdef.NodeID {
	return one(t.d, slices.DeleteFunc(slices.Clone(ids), func(id raftdef.NodeID) bool { return id == than })...)
}

// changeSomething sends requests, perhaps during a snapshot or a membership change. It returns the voters.
func (t *tour) changeSomething(voters []raftdef.NodeID, head raftdef.NodeID) []raftdef.NodeID {
	requests := one(t.d, 1, 2, 6, 12, 30)
	switch choice := t.d.below(4); {
	case choice <= 1 && len(t.learners) > 0:
		voters = append(voters, t.learners[0].Node)
		t.promoteLearner()
		t.askOnce()
		t.require(t.anchor, script.Members{By: script.Deadline{At: t.delay + patience}, Nodes: voters})
	case choice <= 1 && t.canJoin():
		t.addLearner()
		t.askOnce()
		// A leader first contacts a new member with its next entry, so the deadline counts from a write.
		t.wait(time.Second)
		written := t.newName()
		t.do(script.Await{Name: written, Event: script.EventWriteAck, Nodes: all})
		t.require(written, caughtUp(t.learners[0], patience*3/4))
		requests = burstWithWrite
	case choice == 2:
		t.do(script.Snapshot{Nodes: one(t.d, named(int(head)), all)})
	}
	t.requests(requests, one(t.d, 0, t.upTo(8*t.roundTrip)))
	return voters
}

// handOver transfers the leadership, during the latest requests if it can. joined is set if they accompany a join.
//
// A read that a follower forwards during a transfer has two known waits. A node without a configuration ignores the
// answer of its former leader. A leader that has yet to commit announces that commit only with its next append.
func (t *tour) handOver(to raftdef.NodeID, joined bool) {
	forwards := t.s.Cluster.Reads != script.ReadsLog
	overlaps := !forwards || (!joined && t.d.chance(60))
	if overlaps {
		t.wait(t.upTo(8 * t.roundTrip))
	} else {
		t.wait(patience)
	}
	t.do(script.Transfer{To: named(int(to))})
	t.wait(patience / 4)
	t.require(t.anchor, script.LeaderIs{Node: to, By: script.Deadline{At: t.delay}})
	if overlaps && forwards {
		t.wait(time.Second)
		t.requests(burstWithWrite, 0)
	}
}

// removeVoter removes a follower, or swaps it for the learner in a joint configuration.
func (t *tour) removeVoter(voters []raftdef.NodeID, id raftdef.NodeID) {
	voters = slices.DeleteFunc(slices.Clone(voters), func(v raftdef.NodeID) bool { return v == id })
	if len(t.learners) > 0 {
		voters = append(voters, t.learners[0].Node)
		t.do(script.Join{Nodes: t.learners[0], InsteadOf: new(named(int(id)))})
	} else {
		t.do(script.Remove{Nodes: named(int(id))})
	}
	t.wait(patience)
	t.require(t.anchor, script.Members{By: script.Deadline{At: t.delay}, Nodes: voters})
}
