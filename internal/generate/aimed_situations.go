package generate

import (
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

var allThemes = []theme{
	{
		(*chain).duringElection,
		[]func(*chain){(*chain).crashTarget, (*chain).depose, (*chain).delayLinks, (*chain).isolateTarget},
		[]raftdef.MessageKind{raftdef.MsgRequestVote, raftdef.MsgVoteReply, raftdef.MsgPreVoteReply},
	},
	{(*chain).beforeSync, []func(*chain){(*chain).crashTarget}, replication},
	{
		(*chain).duringRead,
		[]func(*chain){(*chain).pauseTarget, (*chain).delayLinks, (*chain).isolateTarget},
		[]raftdef.MessageKind{raftdef.MsgAppendReply},
	},
	{
		(*chain).duringWrite,
		[]func(*chain){(*chain).crashAll, (*chain).crashTarget, (*chain).isolateTarget},
		replication,
	},
	{
		(*chain).duringTransfer,
		[]func(*chain){(*chain).depose, (*chain).isolateTarget, (*chain).delayLinks},
		[]raftdef.MessageKind{raftdef.MsgTimeoutNow},
	},
	{(*chain).duringSnapshot, []func(*chain){(*chain).churn, (*chain).churn, (*chain).crashTarget}, replication},
	{
		(*chain).duringReconfiguration,
		[]func(*chain){(*chain).isolateTarget, (*chain).crashTarget, (*chain).depose},
		replication,
	},
	{(*chain).duringRecovery, []func(*chain){(*chain).crashTarget, (*chain).churn}, replication},
}

var replication = []raftdef.MessageKind{raftdef.MsgAppendEntries, raftdef.MsgAppendReply}

// promote tries to make the target the leader. Losing the leader is the only way that works with every subject.
func (c *chain) promote() {
	if c.d.chance(15) {
		early := span(c.election/4, c.election/2)
		c.doFor(c.election, script.SetTimers{Early: &early}, c.target())
		c.doFor(c.election, script.Cut{From: leader, To: others})
		return
	}
	c.campaign(c.target())
}

// campaign starts an election. With CheckQuorum, followers of a live leader vote only after a transfer.
func (c *chain) campaign(node script.Selector) {
	transfers := 20
	if c.s.Cluster.CheckQuorum {
		transfers = 80
	}
	if !c.restarted && c.d.chance(transfers) {
		c.do(script.Transfer{To: node})
	} else {
		c.do(script.FireTimeout{Nodes: node})
	}
}

func (c *chain) sendRequests() { c.do(script.Burst{Requests: one(c.d, 3, 6, 12)}) }

func (c *chain) duringElection() {
	c.pickCandidate()
	c.promote()
	event := one(c.d, script.EventElected, script.EventCampaign, script.EventVote, script.EventStepDown)
	c.await(event, all, c.election)
	if event == script.EventElected && c.d.chance(30) {
		c.await(script.EventCommit, c.target(), 2*c.roundTrip)
	}
}

// beforeSync catches a node that has sent something while its disk is behind, and may let the replies arrive.
func (c *chain) beforeSync() {
	outcome := script.EventCommit
	if c.d.chance(60) {
		outcome = script.EventElected
		c.pickCandidate()
		c.stallDisk()
		c.promote()
	} else {
		c.stallDisk()
		one(c.d, (*chain).sendRequests, (*chain).depose)(c)
	}
	c.await(script.EventUnsyncedSend, c.target(), c.election)
	if c.d.chance(70) {
		c.await(outcome, c.target(), 3*c.roundTrip)
	}
}

// pickCandidate targets a follower. A target that has just restarted is one already.
func (c *chain) pickCandidate() {
	if !c.restarted {
		c.pick(c.anyFollower())
	}
}

// duringRead catches the leader while it confirms a read, which may have come through a follower.
func (c *chain) duringRead() {
	c.pick(leader)
	target := c.target()
	if c.d.chance(40) || c.s.Cluster.Nodes == 1 {
		c.sendRequests()
		c.await(script.EventRead, target, c.election/2)
		return
	}
	clients := &c.s.Clients
	clients.ReadsAnywhere = true
	if c.d.chance(30) {
		c.sendRequests()
	} else if clients.ProbeStale && c.d.chance(70) {
		// With one patient reader, this read is the only request in flight. The probes do the writing.
		clients.Count, clients.Timeout, clients.Mix = 1, 4*c.election, script.Mix{Get: percent(100)}
	}
	c.await(script.EventRead, script.Selector{Kind: script.SelFollowers}, 2*c.election)
	// The leader stays silent until the read has reached it, so it cannot confirm the read before the fault.
	forwarding := c.roundTrip / 2
	c.doFor(forwarding, script.Hold{From: target, To: others})
	c.wait(forwarding)
	c.pick(target)
}

func (c *chain) duringWrite() {
	c.pick(leader)
	c.sendRequests()
	c.await(one(c.d, script.EventWriteAck, script.EventWriteAck, script.EventWrite, script.EventCommit), all, c.election)
}

// duringTransfer targets the old leader. A successor that has to catch up first keeps the transfer open for longer,
// and the request may then be retried, as an operator would.
func (c *chain) duringTransfer() {
	c.pick(leader)
	old := c.target()
	c.pick(c.anyFollower())
	successor := c.target()
	if c.d.chance(70) {
		lag, retries := c.anyTime(), time.Duration(c.d.below(3))
		interval := c.election/2 + c.upTo(c.election/2)
		c.doFor(lag+retries*interval+c.upTo(c.election), one[script.Action](c.d,
			script.Hold{From: old, To: successor}, script.Cut{From: successor, To: old}, script.Pause{Nodes: successor}))
		c.sendRequests()
		c.wait(lag)
		for range retries {
			c.do(script.Transfer{To: successor})
			c.wait(interval)
		}
	}
	c.do(script.Transfer{To: successor})
	c.pick(old)
}

// fallBehind isolates the target while the others continue. A leader also collects entries that will conflict. Its
// log ends up the longest only if the clients are too patient to retry at its successor.
func (c *chain) fallBehind() {
	length := c.failoverTime()
	if c.d.chance(60) {
		c.pick(leader)
		c.s.Clients.Timeout = 4 * c.election
	}
	c.doFor(length, script.Partition{Groups: []script.Selector{list(c.target()), others}})
	c.do(script.Burst{Requests: one(c.d, 4, 15, 30)})
	c.wait(length - 3*c.roundTrip)
	c.sendRequests()
	c.wait(3 * c.roundTrip)
}

func (c *chain) snapshotOften() {
	if cluster := &c.s.Cluster; cluster.SnapshotEvery == 0 || cluster.SnapshotEvery > 10 {
		cluster.SnapshotEvery = one(c.d, 3, 5, 10)
		cluster.SnapshotKeep = one(c.d, 0, 0, 1, 3)
	}
}

func (c *chain) duringSnapshot() {
	c.snapshotOften()
	c.fallBehind()
	c.do(script.Snapshot{Nodes: leader})
	if c.d.chance(70) {
		c.unorderDisk()
	}
	event := one(c.d, script.EventSnapshotReceived, script.EventSnapshotReceived, script.EventCompact)
	c.await(event, c.target(), c.election)
}

// duringRecovery catches a node that is returning from a crash or a partition.
func (c *chain) duringRecovery() {
	if c.d.chance(40) {
		c.crashTarget()
		c.await(one(c.d, script.EventCommit, script.EventUnsyncedSend), c.target(), c.election/2)
		return
	}
	c.fallBehind()
	if c.d.chance(50) {
		c.stallDisk()
	}
	c.await(one(c.d, script.EventStepDown, script.EventTruncate, script.EventCommit), c.target(), c.election/2)
}
