package generate

import (
	"slices"
	"time"

	"raftsim/internal/model/script"
)

var bottleneck = activity{"bottleneck", (*tour).crawl, (*tour).canCrawl}

const (
	// slowValue is the size of the values, appends and snapshot chunks on a thin link.
	slowValue = 1 << 10
	// servedRequests is the number of requests before the catch-up.
	servedRequests = 8
)

var (
	followers   = script.Selector{Kind: script.SelFollowers}
	failingDisk = script.SetDisk{FailSyncs: true}
)

// crawl is a run in which one resource is slow, so that activities advance for longer than their timers run.
type crawl struct {
	*tour
	// slow makes one step take up to half of the shortest election timeout: a round trip, a message, an entry to apply,
	// or two syncs. A correct Raft keeps its leader at that pace.
	slow script.Action
	// backlog is the number of requests that a node has to catch up on, and every the interval of the load meanwhile.
	backlog int
	every   time.Duration
	// timed is set if the activities have deadlines.
	timed bool
}

// slowResources returns the slow links, state machines and disks that the subject and the faults allow.
func (t *tour) slowResources() []script.Action {
	const heartbeatBytes = 64
	step, size := t.shortest/2, time.Duration(max(t.s.Clients.ValueSize, slowValue))
	bandwidth := size*time.Second/(step*4/5) + heartbeatBytes*time.Second/t.heartbeat
	thin := script.SetNetwork{Change: script.NetworkChange{Bandwidth: new(max(int(bandwidth), 1))}}
	distant := script.SetNetwork{Change: script.NetworkChange{Latency: new(span(step*2/5, step/2))}}
	apply, disk := script.SetApply{Time: span(step/2, step)}, script.SetDisk{Sync: new(span(step/4, step/2))}
	resources := []script.Action{distant, distant, thin, thin, apply, disk, failingDisk}
	return slices.DeleteFunc(resources, func(a script.Action) bool { return !t.fitter.supports(a) })
}

func (t *tour) canCrawl() bool { return t.survivesLoss() && len(t.slowResources()) > 0 }

// crawl serves requests, brings a node up to date and changes the leader, each with the same slow resource.
func (t *tour) crawl() {
	c := crawl{tour: t, slow: one(t.d, t.slowResources()...)}
	joins, overlaps := t.canJoin() && t.d.chance(50), t.d.chance(20)
	c.configure(joins)
	t.pick(leader)
	t.wait(2 * t.round()) // until no candidate is left
	if c.slow == failingDisk {
		c.failSnapshot(c.returnNode(joins))
		return
	}
	c.serve()
	c.timed = c.timed && !overlaps
	length := c.catchUp(c.returnNode(joins), joins)
	t.wait(length / 8)
	t.do(script.Snapshot{Nodes: leader}) // the catch-up must survive a later snapshot
	if overlaps {
		length = t.upTo(length / 2)
	}
	t.wait(length * 7 / 8)
	c.changeLeader()
}

// configure fits the load to the resource, as far as the user has left that open. A joiner gets only writes, so that
// each round of its catch-up finds new entries.
func (c *crawl) configure(joins bool) {
	u, cluster, clients := c.setup, &c.s.Cluster, &c.s.Clients
	c.timed = c.keepsDeadlines()
	c.backlog, c.every = 8, 2*c.shortest
	snapshotEvery, reads := one(c.d, 5, 10, 20), 40
	switch network, _ := c.slow.(script.SetNetwork); {
	case network.Change.Bandwidth != nil:
		c.backlog, snapshotEvery = one(c.d, 16, 72, 72), 200 // large snapshots cost CPU time, so they are requested
		choose(u, "clients.value_size", &clients.ValueSize, slowValue)
		choose(u, "clients.keys", &clients.Keys, 256)
		choose(u, "cluster.snapshot_chunk", &cluster.SnapshotChunk, slowValue)
		choose(u, "cluster.max_append_bytes", &cluster.MaxAppendBytes, slowValue)
		choose(u, "cluster.max_inflight", &cluster.MaxInflight, 0) // or else a step would also take a round trip
	case network.Change.Latency != nil:
		c.every = c.shortest / 4
	}
	if joins {
		reads = 0
	}
	choose(u, "cluster.snapshot_every", &cluster.SnapshotEvery, snapshotEvery)
	choose(u, "cluster.session_ttl", &cluster.SessionTTL, 0)
	choose(u, "network", &c.s.Network, script.Network{Latency: c.s.Network.Latency})
	choose(u, "clients.rate", &clients.Every, 0)
	choose(u, "clients.mix", &clients.Mix, script.Mix{Get: percent(reads), Put: percent(100 - reads)})
	if c.timed { // a retry would add to the load, and hide a request that was dropped
		clients.Timeout, clients.ProbeStale = 2*c.allowance(c.backlog), false
	}
}

// allowance returns the time for some entries: one and a half steps for each, after ten for heartbeats, probes and the
// requests before them.
func (c *crawl) allowance(entries int) time.Duration {
	return time.Duration(entries+10) * c.shortest * 3 / 4
}

// serve has the clients wait for slow followers. The leader stays, so no request may be dropped.
func (c *crawl) serve() {
	length := c.allowance(0)
	c.pick(leader)
	c.doFor(length, c.slow, followers)
	c.requests(servedRequests, c.upTo(c.shortest))
	c.wait(length)
	if c.timed {
		c.requireAnswers(length, c.allowance(servedRequests))
	}
}

// returnNode starts a joiner or a follower that lacks the backlog, which the leader has compacted.
func (c *crawl) returnNode(joins bool) script.Selector {
	node := c.newcomer()
	if !joins {
		node = c.choose(follower)
		if c.timed { // a node that is cut off would campaign
			c.keep(script.Crash{Nodes: node})
		} else {
			c.remove(node)
		}
	}
	c.requests(c.backlog, 0)
	c.wait(c.election)
	c.do(script.Snapshot{Nodes: leader})
	c.wait(c.roundTrip)
	c.release()
	if joins {
		c.addVoter()
	}
	return node
}

// catchUp slows down a node that has just started, under load. It returns the time that the node may take.
func (c *crawl) catchUp(node script.Selector, joins bool) time.Duration {
	length := c.allowance(servedRequests + c.backlog)
	c.doFor(length, c.slow, node)
	load, due := length/2, script.Want(caughtUp(node, c.delay+length))
	if joins {
		load, due = length, script.Members{By: script.Deadline{At: c.delay + length}, Nodes: firstNodes(int(node.Node))}
	} else if c.d.chance(80) { // the quorum needs that follower; the others still hear the leader, and do not campaign
		further := slices.Repeat([]script.Selector{follower}, c.s.Cluster.Nodes/2-1)
		quorum := append([]script.Selector{leader, node}, further...)
		c.doFor(length/2, script.Cut{From: others, To: list(quorum...)})
	}
	c.requests(int(load/c.every), load)
	if c.timed {
		c.require(c.anchor, due)
	}
	return length
}

// failSnapshot has a node's disk fail briefly as a snapshot arrives.
func (c *crawl) failSnapshot(node script.Selector) {
	node = c.expect(script.EventSnapshotReceived, node, c.election)
	length := c.upTo(c.shortest)
	c.doFor(length, failingDisk, node)
	c.wait(length)
	c.requests(servedRequests, c.election)
	c.wait(c.election)
}

// changeLeader transfers the leadership or takes the leader away, while the followers have work to do.
func (c *crawl) changeLeader() {
	old, node := c.choose(leader), c.choose(follower)
	c.doFor(4*c.election, c.slow, followers)
	c.requests(12, 0)
	c.wait(c.heartbeat + 2*c.roundTrip + c.upTo(c.heartbeat))
	if c.canTransfer() && c.d.chance(30) {
		c.do(script.Transfer{To: node})
	} else {
		c.remove(old)
	}
	c.wait(2 * c.election)
	c.release()
}
