package progress

import (
	"cmp"
	"fmt"
	"slices"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// Quorum is the set of nodes of which progress is required.
type Quorum struct {
	*Env
	// Nodes are the members that must make progress, in order. in marks, by ID, the nodes that count for their quorum.
	Nodes []raftdef.NodeID
	in    []bool
	// outsiders are the running nodes that a lasting fault keeps out of the quorum.
	outsiders []raftdef.NodeID
	// hindrance is the exemption for a stall of the nodes' elections, or "" if nothing hinders them.
	hindrance Exemption
	// healed reports whether the check has healed the nodes.
	healed bool
}

// RunningNodes returns the running members, whether or not they meet the premise.
func (env *Env) RunningNodes() *Quorum {
	q := &Quorum{Env: env}
	q.SelectRunning()
	return q
}

// SelectRunning applies the rule to the running members. A removed node counts for the quorum of those members that
// still take it for a voter.
func (q *Quorum) SelectRunning() {
	w := q.Watch
	q.Nodes, q.in = nil, make([]bool, len(w.Nodes())+1)
	q.outsiders, q.hindrance = nil, ""
	for _, n := range w.Running() {
		if q.Play.World.Damaged(n.ID) {
			continue // it may refuse to serve, or exit at any time
		}
		q.Nodes, q.in[n.ID] = append(q.Nodes, n.ID), true
		if c := n.Configuration(); c != nil {
			for _, v := range slices.Concat(c.Voters, c.Outgoing) {
				q.in[v.ID] = q.in[v.ID] || w.Runs(v) && !q.Play.World.Damaged(v.ID)
			}
		}
	}
	for _, n := range w.Nodes() { // a node that may have been added may also lead
		if q.in[n.ID] && q.Play.InDoubt(n.ID) && !slices.Contains(q.Nodes, n.ID) {
			q.Nodes = append(q.Nodes, n.ID)
		}
	}
}

// healthy returns the nodes that count for the quorum.
func (q *Quorum) healthy() []raftdef.NodeID {
	var ids []raftdef.NodeID
	for id, in := range q.in {
		if in {
			ids = append(ids, raftdef.NodeID(id))
		}
	}
	return ids
}

// quorum reports whether the healthy nodes that have their data are a quorum of a configuration. If the subject lets
// only some members vote, the missing ones must be a minority of those.
func (q *Quorum) quorum(c *raftdef.Configuration) bool {
	present := func(v raftdef.Member) bool { return q.in[v.ID] && q.Watch.Node(v.ID).Keeps(v) }
	if most := q.Subject.Capabilities().MaxVoters; most > 0 && most < len(c.Voters) {
		return len(slices.DeleteFunc(slices.Clone(c.Voters), present)) <= (most-1)/2
	}
	return observe.Reaches(c, observe.Quorums(q.Watch).Progress, present)
}

// Obstacle returns the reason why the running nodes do not meet the premise of the rule, or "".
func (q *Quorum) Obstacle() Exemption {
	if q.lacksQuorum() {
		return exemptNoQuorum
	}
	ids := q.healthy()
	for _, a := range ids {
		if q.faulty(a) {
			return FaultInEffect
		}
		for _, b := range ids {
			if e := q.linkObstacle(a, b); e != "" {
				return e
			}
		}
	}
	return ""
}

// lacksQuorum reports whether the nodes are no quorum that has its data.
func (q *Quorum) lacksQuorum() bool {
	return len(q.Nodes) == 0 || !q.quorum(q.Watch.Members.Configuration) || q.missingQuorum() != ""
}

// faulty reports whether a node has an unhealthy disk or clock.
func (env *Env) faulty(id raftdef.NodeID) bool {
	run := env.Play
	disk, drift := run.Disk(id), run.Drift(id)
	return disk.Failing() || disk.Crashes > 0 || run.Timers(id).Early.Max > 0 || max(drift, -drift) > maxDrift
}

// linkObstacle is like [Quorum.Obstacle], for one link.
func (env *Env) linkObstacle(from, to raftdef.NodeID) Exemption {
	switch w := env.Play.World; {
	case from == to:
	case w.Impeded(from, to) || lossy(w.Link(from, to)):
		return FaultInEffect
	case !env.timely(from, to):
		return exemptTimeouts
	}
	return ""
}

// ClientObstacle is like [Quorum.Obstacle], for a check that includes a new client.
func (q *Quorum) ClientObstacle() Exemption { return cmp.Or(q.Obstacle(), q.serviceObstacle()) }

// serviceObstacle returns the reason why healthy nodes may be unable to serve a client, or "".
func (q *Quorum) serviceObstacle() Exemption {
	cut := func(id raftdef.NodeID) bool {
		return q.Play.World.Impeded(raftdef.None, id) || q.Play.World.Impeded(id, raftdef.None)
	}
	absent := func(v raftdef.Member) bool { return !q.in[v.ID] }
	switch {
	case lossy(q.Play.Link(raftdef.None, raftdef.None)) || slices.ContainsFunc(q.Nodes, cut):
		return FaultInEffect
	case slices.ContainsFunc(q.Watch.Members.Configuration.Voters, absent) && q.unsettled():
		return exemptNoQuorum
	}
	return ""
}

func lossy(l sim.Link) bool { return max(l.Loss, l.Reorder, l.Some.Loss, l.Some.Reorder) > maxLoss }

// timely reports whether a node's timeouts allow for its link to another: a heartbeat must be answered before the
// election timer fires, and timers must be far enough apart for one candidate to be ahead (Raft paper §5.2).
func (env *Env) timely(from, to raftdef.NodeID) bool {
	run := env.Play
	t, link, sync := run.Timeouts(from), run.World.Link(from, to), run.Disk(from).SyncLatency.Max
	latency := usualDelay(link)
	if env.exceedsDeadlines(latency) {
		return false
	}
	// A candidate may sync its own vote before it asks for others, so a slow disk counts like latency.
	spread, announce := t.ElectionMax-t.ElectionMin, latency+max(sync-timeline.SyncMax, 0)
	return t.Heartbeat+2*latency+2*sync+run.Timers(from).Late.Max < t.ElectionMin && spread > 0 && spread >= 2*announce
}

// missingQuorum proves from the nodes' own configurations that they are no quorum, or returns "".
func (q *Quorum) missingQuorum() string {
	w, names := q.Watch, "the quorum "+failure.List(q.Nodes)
	best := q.mostUpToDate(q.Nodes)
	// A node must vote for a voter with a better log, even if it does not know it (Raft dissertation §4.1).
	electable := best.Configuration() != nil && best.Configuration().Voter(best.ID)
	for _, id := range q.Nodes {
		n := w.Node(id)
		c := n.Configuration()
		outdated := electable && n.Seen.ConfigurationIndex < best.Seen.ConfigurationIndex
		if c != nil && !q.quorum(c) && !outdated {
			return fmt.Sprintf("entry %d of %v's log makes the members %v, of whom %s is not a quorum",
				n.Seen.ConfigurationIndex, id, c, names)
		}
	}
	return ""
}

// mostUpToDate returns the node whose log the others have to vote for.
func (env *Env) mostUpToDate(ids []raftdef.NodeID) *observe.Node {
	w := env.Watch
	return w.Node(slices.MaxFunc(ids, func(a, b raftdef.NodeID) int { return compareLogs(w.Node(a), w.Node(b)) }))
}

func compareLogs(a, b *observe.Node) int {
	return cmp.Or(cmp.Compare(a.Seen.LastTerm, b.Seen.LastTerm), cmp.Compare(a.Seen.LastIndex, b.Seen.LastIndex))
}

// unsettled reports whether the nodes may be no quorum for one of them that hides its log. With an empty log, a server
// cannot tell whether it has lost data, and may need every other node. Or it may have missed a membership change.
func (q *Quorum) unsettled() bool {
	clients := q.Play.Workload().Counts().Started > 0
	return slices.ContainsFunc(q.Nodes, func(id raftdef.NodeID) bool {
		if !q.Play.Unsettled(id) || q.Watch.Node(id).Shows() == subject.ShowsAll {
			return false
		}
		s, onWire := q.Watch.Wire(id)
		return clients || onWire && (!s.Settled || q.Play.Changing())
	})
}

const (
	// maxLoss and maxDrift are the limits of a healthy link and clock, in parts per million.
	maxLoss  = timeline.MaxLoss
	maxDrift = 50_000
)

// giveUp records that the premise of the rule cannot be met.
func (p *Check) giveUp(e Exemption, why string) {
	p.Exempt(e)
	p.Lack, p.Hopeless = why, e != exemptTimeouts
	p.Watch.Note("liveness: %s", why)
}
