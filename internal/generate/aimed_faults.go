package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// allFaults are the faults that a step waits out.
var allFaults = []func(*chain){
	(*chain).crashTarget, (*chain).crashAll, (*chain).pauseTarget, (*chain).isolateTarget, (*chain).delayLinks,
	(*chain).depose, (*chain).churn,
}

// backgroundFaults overlap the step's main fault.
var backgroundFaults = []func(*chain){
	(*chain).holdAcross, (*chain).holdAcross, (*chain).holdAcross, (*chain).stallDisk, (*chain).unorderDisk,
	(*chain).stallApply, (*chain).compact,
}

// crashTarget may also lose the node's last messages, as if they were still in its send buffer.
func (c *chain) crashTarget() {
	downtime := c.anyTime()
	if c.d.chance(50) {
		downtime = max(downtime, c.roundTrip/2)
		c.doFor(c.roundTrip/2, script.Cut{From: c.target(), To: one(c.d, others, c.anyFollower())})
	}
	c.powerOff(c.target(), downtime)
}

func (c *chain) crashAll() {
	c.powerOff(all, c.upTo(c.election/4))
	c.wait(c.upTo(c.election))
}

func (c *chain) powerOff(nodes script.Selector, downtime time.Duration) {
	if c.d.chance(60) {
		c.doFor(downtime, script.SetDisk{Unsynced: script.FateLost}, nodes)
	}
	c.doFor(downtime, script.Crash{Nodes: nodes})
	c.wait(downtime + c.upTo(c.roundTrip))
	c.restarted = true
}

// pauseTarget may first withhold the target's input while it still runs. Its operations then stay in flight long enough
// to be retried, and it wakes up to the replies to several attempts. Its links may also resume in any order.
func (c *chain) pauseTarget() {
	if c.d.chance(50) {
		starved := c.election/4 + c.upTo(c.election/2)
		c.doFor(starved, script.Hold{From: all, To: c.target()})
		c.wait(starved)
	}
	length := c.failoverTime()
	c.doFor(length, script.Pause{Nodes: c.target()})
	if c.d.chance(80) {
		// Input from before the hold is waiting when the target resumes, and news of a new term comes later.
		unheld := one(c.d, 0, c.upTo(c.election/2))
		c.wait(unheld)
		length -= unheld
		c.holdInbound(length)
	}
	c.wait(length + 2*c.roundTrip)
}

// holdInbound holds the messages to the target for at least the given time. It releases the links one by one, or
// all together behind the clients' requests.
func (c *chain) holdInbound(length time.Duration) {
	if c.d.chance(50) {
		c.doFor(length+c.upTo(c.roundTrip/8), script.Hold{From: all, To: c.target()})
		return
	}
	for i := range c.s.Cluster.Nodes {
		c.doFor(length+c.upTo(c.roundTrip), script.Hold{From: named(i + 1), To: c.target()})
	}
}

// delayLinks isolates the target without losing messages. Its outbound links may work for longer, so that replies to
// its retries pile up, all of which are stale when they arrive.
func (c *chain) delayLinks() {
	headStart, length := c.upTo(one(c.d, c.roundTrip, c.election)), c.failoverTime()
	c.holdInbound(headStart + length)
	c.wait(headStart)
	c.doFor(length+c.roundTrip, script.Hold{From: c.target(), To: others})
	c.wait(length + 2*c.roundTrip)
}

// isolateTarget may leave the target with the learners, which must not count as a quorum.
func (c *chain) isolateTarget() {
	length := c.failoverTime()
	withLearners := append([]script.Selector{c.target()}, c.learners...)
	c.doFor(length, one[script.Action](c.d,
		script.Partition{Groups: []script.Selector{list(c.target()), others}},
		script.Partition{Groups: []script.Selector{list(withLearners...), others}},
		script.Cut{From: c.target(), To: others},
		script.Cut{From: all, To: c.target()}))
	if c.d.chance(40) {
		c.do(script.FireTimeout{Nodes: c.anyFollower()})
	}
	c.wait(length)
}

// depose starts a new term.
func (c *chain) depose() {
	c.campaign(c.anyFollower())
	c.wait(c.upTo(4 * c.roundTrip))
}

// churn starts several terms in quick succession.
func (c *chain) churn() {
	for range c.d.between(2, 4) {
		c.depose()
	}
}

// holdAcross delivers the messages of this step in the next one, after a new term, a restart or a membership change.
func (c *chain) holdAcross() {
	hold := script.Hold{From: named(c.d.between(1, c.s.Cluster.Nodes)), To: c.target()}
	if c.d.chance(50) {
		hold.From = all
		hold.Messages = []string{one(c.d, kinds...).String()}
	}
	if c.d.chance(40) {
		hold.From, hold.To = hold.To, hold.From
	}
	c.linger(hold)
}

// withhold delays the target's requests of one kind, or the replies to it, until the next critical event.
func (c *chain) withhold(kind raftdef.MessageKind) {
	hold := script.Hold{From: c.target(), To: others, Messages: []string{kind.String()}}
	if kind.Reply() {
		hold.From, hold.To = all, c.target()
	}
	c.linger(hold)
}

// straggle targets a follower that misses everything until the next critical event, and may then need a snapshot.
func (c *chain) straggle() {
	c.pick(c.anyFollower())
	c.linger(script.Cut{From: all, To: c.target()})
	c.sendRequests()
	c.wait(3 * c.roundTrip)
	if c.d.chance(60) {
		c.snapshotOften()
		c.do(script.Snapshot{Nodes: leader})
	}
}

// freeze stops the cluster until the liveness check. Only the quorum that is healed then can catch up, and that check
// compares the quorum's replicas itself.
func (c *chain) freeze() {
	c.s.Expect = slices.DeleteFunc(c.s.Expect, func(e script.Expectation) bool {
		_, everyReplica := e.Want.(script.ReplicasIdentical)
		return everyReplica
	})
	c.do(one[script.Action](c.d, script.Crash{Nodes: all}, script.Pause{Nodes: all}, script.Cut{From: all, To: all}))
}

// freezes reports whether an entry was added by [chain.freeze].
func freezes(e script.Entry) bool {
	switch e.Action.(type) {
	case script.Crash, script.Pause, script.Cut:
		return e.Trigger.After != "" && !e.Trigger.Ends()
	}
	return false
}

// stallDisk makes the target's syncs slower than the network.
func (c *chain) stallDisk() {
	sync := span(2*c.roundTrip, 4*c.roundTrip+c.upTo(c.election))
	c.doFor(c.election, script.SetDisk{Sync: &sync}, c.target())
}

// unorderDisk lets the target's syncs overtake each other.
func (c *chain) unorderDisk() {
	sync := span(0, 2*c.roundTrip+c.upTo(4*c.roundTrip))
	c.doFor(2*c.election, script.SetDisk{Sync: &sync, AnyOrder: true}, c.target())
}

func (c *chain) stallApply() {
	c.doFor(c.failoverTime(), script.SetApply{Time: span(0, c.anyTime())}, one(c.d, c.target(), all))
}

func (c *chain) compact() { c.do(script.Snapshot{Nodes: one(c.d, c.target(), all)}) }
