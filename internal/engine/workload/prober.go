package workload

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/raft/kv"
	"raftsim/raft/raftdef"
)

const (
	// maxProbes bounds the probes in flight to one node.
	maxProbes = 4
	// probePatience is how long a probe waits for a read, in election timeouts. It outlasts a pause of the node.
	probePatience = 8
)

// prober looks for stale reads. Ordinary clients rarely see one, because they leave a node that does not answer.
//
// A node is suspect while it is paused, cut off or deposed, and for an election timeout after that or after a restart.
// While any node is suspect, the prober writes at a healthy node. When a write is acknowledged, it reads that key at
// each suspect node. It writes only a key of its own, because overwriting another could hide a lost write. Probes are
// part of the history, but not of the measurements.
type prober struct {
	w     *KeyValue
	nodes []probedNode // by node ID
	idle  []*client
	// leader is the most recent leader, and term its term.
	leader raftdef.NodeID
	term   raftdef.Term
	// clientKey is the key of the ordinary clients' most recently acknowledged write.
	clientKey uint64
	// writers counts the writes in flight.
	writers int
	// exercised is true once a read has been sent.
	exercised bool
}

type probedNode struct {
	suspectUntil time.Duration
	// reads counts the reads in flight. The last one was sent at lastRead, when the leader was lastLeader.
	reads      int
	lastRead   time.Duration
	lastLeader raftdef.NodeID
}

// probeTask is the operation that a client performs for the prober, or as a [Call]. The zero value marks an
// ordinary client.
type probeTask struct {
	node raftdef.NodeID
	op   kv.Op
	key  uint64
	call *Call
	// counter is set if key is the number of a counter. size, unless it is 0, replaces the scenario's value_size.
	counter bool
	size    int
	// repeat is set for the progress probe's repetitions, and final for the final reads. Neither count as operations
	// of the scenario.
	repeat, final bool
}

func (t probeTask) active() bool { return t.node != raftdef.None }

func newProber(w *KeyValue) *prober {
	w.keys = append(w.keys, "")
	w.seen = append(w.seen, "")
	pr := &prober{w: w, nodes: make([]probedNode, len(w.Watch.Nodes())+1)}
	w.World.At(pr.interval(), pr.tick)
	return pr
}

func (pr *prober) now() time.Duration      { return pr.w.World.Now() }
func (pr *prober) election() time.Duration { return pr.w.Scenario.Cluster.ElectionTimeout.Max }
func (pr *prober) interval() time.Duration { return pr.election() / 3 }

func (pr *prober) ownKey() uint64 { return uint64(pr.w.spec.Keys) }

func (pr *prober) suspect(id raftdef.NodeID) bool { return pr.now() < pr.nodes[id].suspectUntil }

// disturbed reports whether a node may be missing writes right now.
func (pr *prober) disturbed(n *observe.Node) bool {
	w := pr.w
	if !n.Up || w.World.Paused(n.ID) {
		return n.Boot > 0
	}
	if n.Seen.Role == raftdef.Leader && n.ID != w.Watch.Leader() {
		return true
	}
	return !w.Watch.Members.Quorum(func(v raftdef.Member) bool {
		return v.ID == n.ID || w.Delivers(v.ID, n.ID) && w.Delivers(n.ID, v.ID)
	})
}

// survey updates the suspects and reports whether one of them is up.
func (pr *prober) survey() bool {
	found := false
	for _, n := range pr.w.Watch.Nodes() {
		if pr.disturbed(n) || pr.w.AppliesSlowly(n.ID) {
			pr.nodes[n.ID].suspectUntil = pr.now() + pr.election()
		}
		found = found || n.Up && pr.suspect(n.ID)
	}
	return found
}

func (pr *prober) tick() {
	if pr.w.stopped {
		return
	}
	if pr.survey() && pr.writers == 0 {
		pr.write()
	}
	pr.w.World.At(pr.now()+pr.interval(), pr.tick)
}

// rolesChanged probes a new leader at once: it may have lost the last write or not applied it yet, and its predecessor
// is most likely to serve a stale read right after its first write.
func (pr *prober) rolesChanged() {
	pr.survey()
	leader, previous := pr.w.Watch.Leader(), pr.leader
	if leader == raftdef.None || leader == previous && pr.w.Watch.Node(leader).Seen.Term == pr.term {
		return
	}
	pr.leader = leader
	pr.term = pr.w.Watch.Node(leader).Seen.Term
	if previous == raftdef.None {
		return
	}
	pr.nodes[previous].suspectUntil = pr.now() + pr.election()
	pr.w.World.At(pr.now(), func() {
		pr.read(leader, pr.clientKey)
		pr.write()
	})
}

// healthy returns the first undisturbed node from id on, or [raftdef.None]. Writes avoid the others, because some Rafts
// serve stale reads only while they have no pending write.
func (pr *prober) healthy(id raftdef.NodeID) raftdef.NodeID {
	nodes := pr.w.Watch.Nodes()
	for i := range nodes {
		if n := nodes[(int(id)-1+i)%len(nodes)]; n.Up && !pr.disturbed(n) {
			return n.ID
		}
	}
	return raftdef.None
}

func (pr *prober) write() {
	target := pr.healthy(max(pr.leader, 1))
	if target != pr.leader && !pr.w.Watch.Hidden() {
		return // a follower would forward the write to the disturbed leader
	}
	if target != raftdef.None && pr.writers < maxProbes && pr.start(probeTask{node: target, op: kv.Put, key: pr.ownKey()}) {
		pr.writers++
	}
}

// acknowledged is called when any client's write has succeeded.
func (pr *prober) acknowledged(key uint64) {
	if key != pr.ownKey() {
		pr.clientKey = key
	}
	for _, n := range pr.w.Watch.Nodes() {
		probed := &pr.nodes[n.ID]
		due := probed.lastLeader != pr.leader || pr.now()-probed.lastRead >= pr.interval()/2
		if due && n.Up && pr.suspect(n.ID) {
			pr.read(n.ID, key)
		}
	}
}

func (pr *prober) read(id raftdef.NodeID, key uint64) {
	if n := &pr.nodes[id]; n.reads < maxProbes && pr.start(probeTask{node: id, op: kv.Get, key: key}) {
		pr.exercised = true
		n.reads++
		n.lastRead = pr.now()
		n.lastLeader = pr.leader
	}
}

// start gives a task to an idle client, and reports whether there was one.
func (pr *prober) start(task probeTask) bool {
	if pr.w.stopped {
		return false
	}
	var c *client
	if len(pr.idle) > 0 {
		c = pr.idle[0]
		pr.idle = slices.Delete(pr.idle, 0, 1)
	} else if c = pr.w.newClient(); c == nil {
		return false
	}
	c.oneShot = true
	c.task = task
	c.target = task.node
	// Operations whose times touch count as concurrent, so a read must begin strictly after the write has returned.
	pr.w.World.At(pr.now()+time.Microsecond, c.begin)
	return true
}

// release takes back a client whose task has ended.
func (pr *prober) release(c *client) {
	if c.task.op == kv.Get {
		pr.nodes[c.task.node].reads--
	} else {
		pr.writers--
	}
	pr.idle = append(pr.idle, c)
}

// pinned reports whether the client is asking one particular node, and so must not try another.
func (c *client) pinned() bool {
	return c.task.call != nil || c.task.active() && c.request.Op == kv.Get
}

// aim sets the target of a probe's next request, and returns its timeout.
func (c *client) aim() time.Duration {
	if call := c.task.call; call != nil {
		c.target = c.task.node
		return call.timeout
	}
	pr := c.w.prober
	if c.pinned() {
		c.target = c.task.node
		return probePatience * pr.election()
	}
	if healthy := pr.healthy(c.target); healthy != raftdef.None {
		c.target = healthy
	}
	return pr.election()
}
