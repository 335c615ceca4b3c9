package verdict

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

// selectRunning applies the rule to the running members. A removed node counts for the quorum of those members that
// still take it for a voter.
func (p *progress) selectRunning() {
	w := p.r.watch
	p.nodes, p.in = nil, make([]bool, len(w.Nodes())+1)
	p.outsiders, p.hindrance = nil, ""
	for _, n := range w.Running() {
		if p.r.play.World.Damaged(n.ID) {
			continue // it may refuse to serve, or exit at any time
		}
		p.nodes, p.in[n.ID] = append(p.nodes, n.ID), true
		if c := n.Configuration(); c != nil {
			for _, v := range slices.Concat(c.Voters, c.Outgoing) {
				p.in[v.ID] = p.in[v.ID] || w.Runs(v) && !p.r.play.World.Damaged(v.ID)
			}
		}
	}
	for _, n := range w.Nodes() { // a node that may have been added may also lead
		if p.in[n.ID] && p.r.play.InDoubt(n.ID) && !slices.Contains(p.nodes, n.ID) {
			p.nodes = append(p.nodes, n.ID)
		}
	}
}

// healthy returns the nodes that count for the quorum.
func (p *progress) healthy() []raftdef.NodeID {
	var ids []raftdef.NodeID
	for id, in := range p.in {
		if in {
			ids = append(ids, raftdef.NodeID(id))
		}
	}
	return ids
}

// quorum reports whether the healthy nodes that have their data are a quorum of a configuration. If the subject lets
// only some members vote, the missing ones must be a minority of those.
func (p *progress) quorum(c *raftdef.Configuration) bool {
	present := func(v raftdef.Member) bool { return p.in[v.ID] && p.r.watch.Node(v.ID).Keeps(v) }
	if most := p.r.opts.Subject.Capabilities().MaxVoters; most > 0 && most < len(c.Voters) {
		return len(slices.DeleteFunc(slices.Clone(c.Voters), present)) <= (most-1)/2
	}
	return observe.Reaches(c, observe.Quorums(p.r.watch).Progress, present)
}

// obstacle returns the reason why the running nodes do not meet the premise of the rule, or "".
func (p *progress) obstacle() exemption {
	if e := p.lacksQuorum(); e != "" {
		return e
	}
	ids := p.healthy()
	for _, a := range ids {
		if p.faulty(a) {
			return exemptFault
		}
		for _, b := range ids {
			if e := p.linkObstacle(a, b); e != "" {
				return e
			}
		}
	}
	return ""
}

// lacksQuorum returns the reason why the nodes are no quorum that has its data, or "".
func (p *progress) lacksQuorum() exemption {
	if len(p.nodes) == 0 || !p.quorum(p.r.watch.Members.Configuration) {
		return exemptNoQuorum
	}
	e, _ := p.missingQuorum()
	return e
}

// faulty reports whether a node has an unhealthy disk or clock.
func (p *progress) faulty(id raftdef.NodeID) bool {
	run := p.r.play
	disk, drift := run.Disk(id), run.Drift(id)
	return disk.Failing() || disk.Crashes > 0 || run.Timers(id).Early.Max > 0 || max(drift, -drift) > maxDrift
}

// linkObstacle is like obstacle, for one link.
func (p *progress) linkObstacle(from, to raftdef.NodeID) exemption {
	switch w := p.r.play.World; {
	case from == to:
	case w.Impeded(from, to) || lossy(w.Link(from, to)):
		return exemptFault
	case !p.timely(from, to):
		return exemptTimeouts
	}
	return ""
}

// clientObstacle is like obstacle, for a check that includes a new client.
func (p *progress) clientObstacle() exemption { return cmp.Or(p.obstacle(), p.serviceObstacle()) }

// serviceObstacle returns the reason why healthy nodes may be unable to serve a client, or "".
func (p *progress) serviceObstacle() exemption {
	r := p.r
	cut := func(id raftdef.NodeID) bool {
		return r.play.World.Impeded(raftdef.None, id) || r.play.World.Impeded(id, raftdef.None)
	}
	absent := func(v raftdef.Member) bool { return !p.in[v.ID] }
	switch {
	case lossy(r.play.Link(raftdef.None, raftdef.None)) || slices.ContainsFunc(p.nodes, cut):
		return exemptFault
	case slices.ContainsFunc(r.watch.Members.Configuration.Voters, absent) && p.unsettled():
		return exemptNoQuorum
	}
	return ""
}

func lossy(l sim.Link) bool { return max(l.Loss, l.Reorder, l.Some.Loss, l.Some.Reorder) > maxLoss }

// timely reports whether a node's timeouts allow for its link to another: a heartbeat must be answered before the
// election timer fires, and timers must be far enough apart for one candidate to be ahead (Raft paper §5.2).
func (p *progress) timely(from, to raftdef.NodeID) bool {
	run := p.r.play
	t, link, sync := run.Timeouts(from), run.World.Link(from, to), run.Disk(from).SyncLatency.Max
	latency := usualDelay(link)
	if p.exceedsDeadlines(latency) {
		return false
	}
	// A candidate may sync its own vote before it asks for others, so a slow disk counts like latency.
	spread, announce := t.ElectionMax-t.ElectionMin, latency+max(sync-timeline.SyncMax, 0)
	return t.Heartbeat+2*latency+2*sync+run.Timers(from).Late.Max < t.ElectionMin && spread > 0 && spread >= 2*announce
}

// missingQuorum proves from the nodes' own state that they cannot make progress, or returns "".
func (p *progress) missingQuorum() (exemption, string) {
	w, names := p.r.watch, "the quorum "+failure.List(p.nodes)
	best := p.mostUpToDate(p.nodes)
	// A node must vote for a voter with a better log, even if it does not know it (Raft dissertation §4.1).
	electable := best.Configuration() != nil && best.Configuration().Voter(best.ID)
	last := raftdef.Index(0)
	for _, id := range p.nodes {
		n := w.Node(id)
		c := n.Configuration()
		if last = max(last, n.Seen.LastIndex); n.Up && (c == nil || n.Shows() != subject.ShowsAll) {
			last = max(last, w.Commit) // nothing shows that it lacks an entry
		}
		outdated := electable && n.Seen.ConfigurationIndex < best.Seen.ConfigurationIndex
		if c != nil && !p.quorum(c) && !outdated {
			return exemptNoQuorum, fmt.Sprintf("entry %d of %v's log makes the members %v, of whom %s is not a quorum",
				n.Seen.ConfigurationIndex, id, c, names)
		}
	}
	if last < w.Commit {
		return exemptDataLost, fmt.Sprintf("no quorum has its data: entry %d was committed, and the logs of %s end at %d",
			w.Commit, names, last)
	}
	return "", ""
}

// mostUpToDate returns the node whose log the others have to vote for.
func (p *progress) mostUpToDate(ids []raftdef.NodeID) *observe.Node {
	w := p.r.watch
	return w.Node(slices.MaxFunc(ids, func(a, b raftdef.NodeID) int { return compareLogs(w.Node(a), w.Node(b)) }))
}

func compareLogs(a, b *observe.Node) int {
	return cmp.Or(cmp.Compare(a.Seen.LastTerm, b.Seen.LastTerm), cmp.Compare(a.Seen.LastIndex, b.Seen.LastIndex))
}

// unsettled reports whether the nodes may be no quorum for one of them that hides its log. With an empty log, a server
// cannot tell whether it has lost data, and may need every other node. Or it may have missed a membership change.
func (p *progress) unsettled() bool {
	r := p.r
	clients := r.play.Workload().Counts().Started > 0
	return slices.ContainsFunc(p.nodes, func(id raftdef.NodeID) bool {
		if !r.play.Unsettled(id) || r.watch.Node(id).Shows() == subject.ShowsAll {
			return false
		}
		s, onWire := r.watch.Wire(id)
		return clients || onWire && (!s.Settled || r.play.Changing())
	})
}
