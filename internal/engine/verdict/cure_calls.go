package verdict

import (
	"time"

	"raftsim/internal/engine/workload"
	"raftsim/raft/raftdef"
)

// This file has the goals that only requests to one node can observe.

// goalCalls holds the latest requests of a [goalWatch], and the key of its write.
type goalCalls struct {
	read, write *workload.Call
	key         int
}

func (g *goalWatch) callTimeout() time.Duration {
	return 2 * g.r.scenario.Cluster.ElectionTimeout.Max
}

// answersRead counts only a follower's answers, because a node that starts or knows no leader refuses any request.
func (g *goalWatch) answersRead() bool {
	r, c := g.r, &g.calls
	clients, ok := r.play.Workload().(*workload.KeyValue)
	switch {
	case !ok || !g.leaderLasts() || g.leader() == g.Node || r.now() < g.begun+r.startup() || !g.follows():
		c.read = nil
	case c.read != nil && (c.read.OK || c.read.Refused):
		return true
	case c.read == nil || c.read.Done:
		c.read = clients.Get(g.Node, 0, g.callTimeout())
	}
	return false
}

// follows reports whether the goal's node is in touch with the leader, which must exist.
func (g *goalWatch) follows() bool {
	p, leader := g.p, g.leader()
	if p.OnWire() {
		s := p.Wire(g.Node)
		return s.Term == p.Wire(leader).Term && s.AckedAt > g.r.now()-g.callTimeout()
	}
	return g.r.watch.Node(g.Node).Seen.Term == g.r.watch.Node(leader).Seen.Term
}

// showsWrite makes one successful write, since a second might be the cure, and then keeps reading it.
func (g *goalWatch) showsWrite() bool {
	c, leader := &g.calls, g.leader()
	clients, ok := g.r.play.Workload().(*workload.KeyValue)
	switch {
	case !ok || leader == raftdef.None:
	case c.write == nil || c.write.Done && !c.write.OK:
		c.key = clients.AddKeys(1)
		c.write = clients.Put(leader, c.key, g.callTimeout())
	case c.read != nil && c.read.OK && c.read.Value == c.write.Value:
		return true
	case c.write.OK && (c.read == nil || c.read.Done):
		c.read = clients.Get(leader, c.key, g.callTimeout())
	}
	return false
}
