package generate

import (
	"strconv"
	"time"

	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
)

// Aimed generates a scenario whose faults react to the cluster. nodes is the initial cluster size, or 0 to pick one.
//
// The timeline is a chain of steps. Each step provokes a situation, awaits its critical event, and injects a fault at
// the node where the event happened. The next step often repeats the situation on that node or makes it the leader,
// because state left over from an interrupted operation matters only when the operation runs again. Some chains end by
// freezing the cluster at a critical event, and the liveness check then has one random quorum recover from that state.
func Aimed(seed uint64, nodes int) *script.Scenario {
	w := begin(seed, "fuzz-aimed")
	c := w.beginChain(nodes)
	// Like swarm testing, each run concentrates on a few kinds of situation.
	themes := [...]theme{one(c.d, allThemes...), one(c.d, allThemes...)}
	if c.d.chance(15) {
		c.addLearner()
		c.wait(c.election / 2)
	}
	// Later elections and restarts can repair a stuck node, so some chains are short.
	for limit := c.length + one(c.d, 0, 4*c.election, 4*c.election); c.length < limit; {
		c.episode(one(c.d, themes[:]...))
	}
	one(c.d, c.episode, c.finale)(one(c.d, themes[:]...))
	w.s.Duration = max(c.length+c.election, shortest).Round(time.Millisecond) // the noise below needs that much time
	if d := w.roll("noise"); d.chance(25) {
		one(d, faults...).add(w, d)
	}
	return finish(w.s)
}

var (
	leader   = script.Selector{Kind: script.SelLeader}
	follower = script.Selector{Kind: script.SelFollower}
	others   = script.Selector{Kind: script.SelRest}
)

// aimedCluster configures a small and mostly quiet cluster, so that noise does not derail the chain.
func (w *world) aimedCluster(nodes int) {
	w.cluster()
	d, c := w.roll("aimed cluster"), &w.s.Cluster
	c.Nodes = one(d, 3, 3, 3, 3, 3, 3, 3, 5, 5, 4)
	if nodes > 0 {
		c.Nodes = nodes
	}
	if c.Reads == script.ReadsLog && d.chance(50) {
		c.Reads = script.ReadsIndex
	}
	if c.Reads != script.ReadsLease && d.chance(30) {
		c.PreVote, c.CheckQuorum = false, false // both suppress many of the elections that a chain starts
	}
	w.loss = (c.Nodes - 1) / 2
	w.network()
	if d.chance(70) {
		w.s.Network = script.Network{Latency: w.s.Network.Latency}
	}
	w.clients()
	clients := &w.s.Clients
	clients.Count = min(clients.Count, 3)
	clients.Every = max(clients.Every, 50*time.Millisecond)
	clients.ReadsAnywhere = d.chance(60)
	clients.ProbeStale = d.chance(85)
	if clients.ProbeStale && d.chance(15) {
		clients.Mix = script.Mix{Get: percent(100)} // only probes write, so an old leader stays idle
	}
}

// chain builds a timeline in which every entry is relative to an earlier await.
type chain struct {
	*world
	d dice
	// election and roundTrip are upper bounds, and the units of all times.
	election, roundTrip time.Duration
	// The next entry starts delay after the await called anchor. That await's node is the target.
	anchor string
	delay  time.Duration
	// length estimates when the next entry starts.
	length time.Duration
	awaits int
	// restarted is true if the target has crashed since the last await.
	restarted bool
	// lingering lists the timeline indexes of faults that the next critical event ends.
	lingering []int
	// learners lists the nodes that were asked to join as learners, and not to be promoted.
	learners []script.Selector
}

// beginChain configures the cluster, and returns a chain whose target is the first leader.
func (w *world) beginChain(nodes int) *chain {
	w.aimedCluster(nodes)
	c := &chain{
		world: w, d: w.roll("chain"),
		election: w.s.Cluster.ElectionTimeout.Max, roundTrip: 2*w.s.Network.Latency.Max + time.Millisecond,
	}
	c.length = c.election + c.upTo(c.election)
	c.anchor = c.newName()
	w.add(script.Trigger{Kind: script.At, From: c.length}, script.Await{Name: c.anchor, Nodes: leader})
	return c
}

// theme is a situation together with the faults and messages that are most likely to matter in it.
type theme struct {
	provoke  func(*chain)
	faults   []func(*chain)
	messages []raftdef.MessageKind
}

// episode runs up to three steps.
func (c *chain) episode(t theme) {
	c.pickAny()
	for steps := c.d.between(1, 3); steps > 0; steps-- {
		c.reach(t)
		if c.d.chance(10) { // another operation overtakes this one
			c.withhold(one(c.d, t.messages...))
			c.pickAny()
			t = one(c.d, allThemes...)
			c.reach(t)
		}
		one(c.d, one(c.d, t.faults, t.faults, allFaults)...)(c)
		switch c.d.below(4) {
		case 0, 1:
			c.promote()
			c.await(script.EventElected, c.target(), c.election)
			c.endLingering()
			c.wait(c.upTo(c.election / 2))
		case 2:
			t = one(c.d, allThemes...)
		}
	}
	c.wait(c.upTo(c.election))
}

// finale runs a step whose fault lasts until the end of the scenario.
func (c *chain) finale(t theme) {
	c.pickAny()
	c.reach(t)
	c.freeze()
}

// reach takes the cluster to the moment of a step's main fault.
func (c *chain) reach(t theme) {
	if c.d.chance(15) {
		c.straggle()
	}
	t.provoke(c)
	if len(c.lingering) > 0 && c.d.chance(30) { // the news of the event spreads first
		c.wait(c.upTo(2 * c.roundTrip))
		c.pick(c.target())
	}
	c.endLingering()
	if c.d.chance(35) {
		c.wait(c.upTo(c.roundTrip))
	}
	if c.d.chance(20) {
		one(c.d, backgroundFaults...)(c)
	}
}

func (c *chain) target() script.Selector {
	return script.Selector{Kind: script.SelAwaited, Name: c.anchor}
}

func (c *chain) anyFollower() script.Selector {
	if c.s.Cluster.Nodes == 1 {
		return named(1)
	}
	return follower
}

func (c *chain) upTo(limit time.Duration) time.Duration { return c.d.within(time.Microsecond, limit) }

// anyTime picks a time scale, then a time within it.
func (c *chain) anyTime() time.Duration {
	return c.upTo(one(c.d, c.roundTrip, 4*c.roundTrip, c.election, 2*c.election))
}

// failoverTime is long enough for the other nodes to elect a leader and commit a write.
func (c *chain) failoverTime() time.Duration { return c.election + 3*c.roundTrip + c.upTo(c.election) }

func (c *chain) wait(d time.Duration) {
	c.delay += d
	c.length += d
}

// do adds an action that has no end.
func (c *chain) do(a script.Action) { c.doFor(0, a) }

// doFor adds an action that is undone after a time. The chain does not wait for that.
func (c *chain) doFor(length time.Duration, a script.Action, on ...script.Selector) {
	switch a.(type) {
	case script.Partition, script.Cut, script.Hold:
		if c.s.Cluster.Nodes == 1 {
			return
		}
	}
	c.add(script.Trigger{Kind: script.When, After: c.anchor, Delay: c.delay, For: length}, a, on...)
}

// linger adds a fault that lasts until the next step's critical event.
func (c *chain) linger(a script.Action) {
	index := len(c.s.Timeline)
	c.doFor(4*c.election, a)
	if index < len(c.s.Timeline) {
		c.lingering = append(c.lingering, index)
	}
}

func (c *chain) endLingering() {
	for _, i := range c.lingering {
		c.s.Timeline[i].Trigger.Until = c.anchor
	}
	c.lingering = nil
}

func (c *chain) newName() string {
	c.awaits++
	return "step-" + strconv.Itoa(c.awaits)
}

// await continues the chain at an event, and makes its node the target. The limit keeps the chain going if the event
// does not happen or the subject does not expose it.
func (c *chain) await(event script.Event, nodes script.Selector, limit time.Duration) {
	name := c.newName()
	c.do(script.Await{Name: name, Event: event, Nodes: nodes, Within: limit})
	c.anchor, c.delay = name, 0
	c.restarted = false
	c.length += limit * 2 / 3
}

// pick changes the target.
func (c *chain) pick(node script.Selector) { c.await("", node, 0) }

func (c *chain) pickAny() { c.pick(one(c.d, leader, c.anyFollower())) }
