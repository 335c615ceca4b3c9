package progress

import (
	"math"
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// maxCatchUpRounds ends the wait on a link that is too narrow even for the heartbeats, whose queue only grows.
const maxCatchUpRounds = 1000 * Rounds

// catchUp keeps a wait open while a node works off a backlog. It excuses nothing: the node must still catch up, and
// each extension must bring a further gain. Traffic is no gain, and neither is following a log that grows by itself.
type catchUp struct {
	p     *Check
	nodes []raftdef.NodeID
	// target is the end of the longest log when the wait began, and backlog the entries that the nodes lacked of it.
	target, backlog raftdef.Index
	// owed and lag are the fewest that they have since lacked of that log, and of the longest. A gain lowers either.
	owed, lag            raftdef.Index
	gainedAt, extendedAt time.Duration
}

func (p *Check) newCatchUp(nodes []raftdef.NodeID) catchUp {
	c := catchUp{p: p, nodes: nodes}
	c.target = c.longest()
	c.backlog = c.missing(c.target)
	c.owed, c.lag = c.backlog, c.backlog
	return c
}

func (c *catchUp) longest() (last raftdef.Index) {
	for _, id := range c.nodes {
		last = max(last, c.p.LastIndex(id))
	}
	return last
}

// missing returns how many entries up to an index the nodes lack in all.
func (c *catchUp) missing(last raftdef.Index) (sum raftdef.Index) {
	for _, id := range c.nodes {
		sum += last - min(c.p.LastIndex(id), last)
	}
	return sum
}

// extension is called at each look, and returns the time to add to a wait that is due to end.
func (c *catchUp) extension(due bool) time.Duration {
	p, now := c.p, c.p.now()
	if owed, lag := c.missing(c.target), c.missing(c.longest()); owed < c.owed || lag < c.lag {
		c.owed, c.lag, c.gainedAt = min(owed, c.owed), min(lag, c.lag), now
	}
	if !due {
		return 0
	}
	latency := p.Latency(c.nodes)
	round := p.Round(c.nodes, latency)
	step, since := SlowBacklogRounds*round, c.extendedAt
	if since == 0 {
		since = max(now-step, 0)
	}
	behind := slices.DeleteFunc(slices.Clone(c.nodes), func(id raftdef.NodeID) bool {
		return p.Watch.Node(id).Seen.Commit >= c.target
	})
	// The settings account for a round trip and a heartbeat per entry. A slower pace needs another reason: a narrow
	// link, or the unknown timers of a server.
	narrow := slices.ContainsFunc(c.nodes, c.hasNarrowLink)
	keepsPace := time.Duration(c.backlog-c.owed)*p.timePerEntry(latency) >= now-p.begun || narrow || p.OnWire()
	gains := c.gainedAt > since && keepsPace || observe.Repairing(p.Watch, behind, since)
	// One message may occupy a narrow link for longer than the bound, so the first gain may be yet to come.
	if queue := p.Play.World.HeldUp(c.nodes) - now; narrow && queue > latency {
		gains, step = gains || c.extendedAt == 0, queue+Rounds*round
	}
	if !gains || now+step-p.begun > maxCatchUpRounds*round {
		return 0
	}
	c.extendedAt = now
	p.Exempt(Backlog)
	return step
}

// hasNarrowLink reports whether a node's bandwidth to any of the others is limited.
func (c *catchUp) hasNarrowLink(from raftdef.NodeID) bool {
	return slices.ContainsFunc(c.nodes, func(to raftdef.NodeID) bool { return c.p.Play.Link(from, to).Bandwidth != 0 })
}

// timePerEntry allows a leader to wait for the acknowledgement of each entry, and then for its next heartbeat.
func (env *Env) timePerEntry(latency time.Duration) time.Duration {
	return 2*latency + timeline.LongestSync(env.Play) + env.Scenario.Cluster.Heartbeat
}

// shortestLog returns the lowest last index among the nodes that are still members.
func (q *Quorum) shortestLog() raftdef.Index {
	leader := q.leader()
	shortest := raftdef.Index(math.MaxUint64)
	for _, id := range q.Nodes {
		if leader == nil || !left(id, leader) {
			shortest = min(shortest, q.LastIndex(id))
		}
	}
	if shortest == math.MaxUint64 { // all have been removed
		return 0
	}
	return shortest
}

// SlowBacklogRounds is how long a cluster may take for each step through a backlog, in rounds.
const SlowBacklogRounds = 4

// slowBacklog extends a wait while the messages show that a backlog is shrinking. Some servers replicate or commit one
// entry per tick of a timer that is unrelated to their heartbeat, and a leader may search for a follower's last
// matching entry one round trip at a time (Raft paper §5.3). Both are slow, but no stall.
type slowBacklog struct {
	p *Check
	// shortest is the shortest log's end, done its sum with the commit index, and limit the longest wait.
	shortest, done raftdef.Index
	limit          time.Duration
	// previous holds each node's state at the last look, by ID.
	previous [sim.MaxNodes + 1]observe.WireState
}

func (p *Check) NewSlowBacklog() slowBacklog {
	shortest := p.shortestLog()
	return slowBacklog{p: p, shortest: shortest, done: p.Watch.Commit + shortest, limit: (1 + MaxExtensions) * p.within}
}

func (b *slowBacklog) extend() {
	p := b.p
	if !p.OnWire() {
		return
	}
	shortest := p.shortestLog()
	done := p.Watch.Commit + shortest
	// Commits say nothing about a follower that rejects appends.
	catchingUp := b.SearchNarrowed() || shortest > b.shortest
	if done <= b.done && !catchingUp {
		return
	}
	b.done, b.shortest = max(b.done, done), max(b.shortest, shortest)
	needed := min(p.now()-p.begun+SlowBacklogRounds*p.Round(p.Nodes, p.Latency(p.Nodes)), b.limit)
	kind := p.stall().kind
	slow := kind == stuckUncommitted || kind == stuckBehind || kind == stuckNoSnapshot
	// Commits beyond the target are no part of the backlog. A log that grows by itself would extend every wait.
	slow = slow && (catchingUp || p.Watch.Commit <= p.target.index)
	if needed > p.within && (slow || catchingUp && kind == stuckRejecting) {
		p.within = needed
		p.Exempt(Backlog)
	}
}

// SearchNarrowed reports whether a node has rejected an earlier position of the same leader since the last call, or
// has ended the search by accepting entries.
func (b *slowBacklog) SearchNarrowed() (narrowed bool) {
	for _, id := range b.p.Nodes {
		was, is := b.previous[id], b.p.Wire(id)
		narrowed = narrowed || is.Term == was.Term && is.LowestRejected < was.LowestRejected
		b.previous[id] = is
	}
	return narrowed
}
