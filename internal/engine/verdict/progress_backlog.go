package verdict

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/raft/raftdef"
)

// maxCatchUpRounds ends the wait on a link that is too narrow even for the heartbeats, whose queue only grows.
const maxCatchUpRounds = 1000 * progressRounds

// catchUp keeps a wait open while a node works off a backlog. It excuses nothing: the node must still catch up, and
// each extension must bring a further gain. Traffic is no gain, and neither is following a log that grows by itself.
type catchUp struct {
	p     *progress
	nodes []raftdef.NodeID
	// target is the end of the longest log when the wait began, and backlog the entries that the nodes lacked of it.
	target, backlog raftdef.Index
	// owed and lag are the fewest that they have since lacked of that log, and of the longest. A gain lowers either.
	owed, lag            raftdef.Index
	gainedAt, extendedAt time.Duration
}

func (p *progress) newCatchUp(nodes []raftdef.NodeID) catchUp {
	c := catchUp{p: p, nodes: nodes}
	c.target = c.longest()
	c.backlog = c.missing(c.target)
	c.owed, c.lag = c.backlog, c.backlog
	return c
}

func (c *catchUp) longest() (last raftdef.Index) {
	for _, id := range c.nodes {
		last = max(last, c.p.lastIndex(id))
	}
	return last
}

// missing returns how many entries up to an index the nodes lack in all.
func (c *catchUp) missing(last raftdef.Index) (sum raftdef.Index) {
	for _, id := range c.nodes {
		sum += last - min(c.p.lastIndex(id), last)
	}
	return sum
}

// extension is called at each look, and returns the time to add to a wait that is due to end.
func (c *catchUp) extension(due bool) time.Duration {
	p, r, now := c.p, c.p.r, c.p.r.Now()
	if owed, lag := c.missing(c.target), c.missing(c.longest()); owed < c.owed || lag < c.lag {
		c.owed, c.lag, c.gainedAt = min(owed, c.owed), min(lag, c.lag), now
	}
	if !due {
		return 0
	}
	latency := p.latency(c.nodes)
	round := p.round(c.nodes, latency)
	step, since := slowBacklogRounds*round, c.extendedAt
	if since == 0 {
		since = max(now-step, 0)
	}
	behind := slices.DeleteFunc(slices.Clone(c.nodes), func(id raftdef.NodeID) bool {
		return r.watch.Node(id).Seen.Commit >= c.target
	})
	// The settings account for a round trip and a heartbeat per entry. A slower pace needs another reason: a narrow
	// link, or the unknown timers of a server.
	narrow := slices.ContainsFunc(c.nodes, c.hasNarrowLink)
	keepsPace := time.Duration(c.backlog-c.owed)*p.timePerEntry(latency) >= now-p.begun || narrow || p.onWire()
	gains := c.gainedAt > since && keepsPace || observe.Repairing(r.watch, behind, since)
	// One message may occupy a narrow link for longer than the bound, so the first gain may be yet to come.
	if queue := r.play.World.HeldUp(c.nodes) - now; narrow && queue > latency {
		gains, step = gains || c.extendedAt == 0, queue+progressRounds*round
	}
	if !gains || now+step-p.begun > maxCatchUpRounds*round {
		return 0
	}
	c.extendedAt = now
	p.exempt(exemptBacklog)
	return step
}

// hasNarrowLink reports whether a node's bandwidth to any of the others is limited.
func (c *catchUp) hasNarrowLink(from raftdef.NodeID) bool {
	return slices.ContainsFunc(c.nodes, func(to raftdef.NodeID) bool { return c.p.r.play.Link(from, to).Bandwidth != 0 })
}
