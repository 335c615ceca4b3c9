package progress

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/capability"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/internal/model/shape"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// checkHealed heals a random quorum, or all voters, and applies the rule to them. It returns false if the run is over.
func (p *Check) checkHealed(all bool, limit time.Duration) bool {
	p.Freeze()
	p.damaged = make([]bool, len(p.Watch.Nodes())+1)
	for booted := false; !booted; {
		if !p.choose(all) {
			return true
		}
		p.Watch.Note("liveness: only %s are healed, and any other nodes are isolated", failure.List(p.Nodes))
		if p.heal(); !p.RunUntil(p.now()) {
			return false
		}
		// A node that does not boot from a healthy disk has lost its data, so another one has to take its place. A server
		// may take any time to notice a damaged file.
		booted = true
		for _, id := range p.Nodes {
			if p.Play.World.GaveUp(id) != nil || p.Play.World.Damaged(id) {
				p.damaged[id], booted = true, false
			}
		}
	}
	if ok := p.checkService(limit); !ok || p.Lack != "" {
		return ok
	}
	p.Watch.Note("liveness: %s recovered within %v", failure.List(p.Nodes), p.now()-p.begun)
	var members []*observe.Node
	for _, id := range p.Nodes {
		if leader := p.leader(); leader != nil && !left(id, leader) {
			members = append(members, p.Watch.Node(id))
		}
	}
	p.CompareReplicas(members, p.write.impossible && p.needsWrite())
	return p.Watch.Finding() == nil
}

// choose picks the voters to heal, and reports whether they are a quorum.
func (p *Check) choose(all bool) bool {
	var able, lost []raftdef.NodeID
	for _, n := range p.Watch.Nodes() {
		switch v := p.Watch.Members.Find(n.ID); {
		case v == nil || !p.Watch.Members.Voter(n.ID):
		case n.Keeps(*v) && !p.damaged[n.ID]:
			able = append(able, n.ID)
		default:
			lost = append(lost, n.ID)
		}
	}
	if !all {
		able = p.wellLinked(able)
	}
	p.Nodes, p.in = nil, make([]bool, len(p.Watch.Nodes())+1)
	for k := range able {
		// The draw 0 takes them in order.
		j := k + int(p.Play.World.Draw("core that is healed", uint64(len(able)-k)))
		able[k], able[j] = able[j], able[k]
		p.Nodes, p.in[able[k]] = append(p.Nodes, able[k]), true
		if !p.suffices() {
			continue
		}
		if k == len(able)-1 && p.unsettled() && slices.ContainsFunc(lost, p.Play.World.Damaged) {
			p.giveUp(exemptDataLost, fmt.Sprintf("a server with an empty log may need every other node, "+
				"and the disk of %s is damaged", failure.List(lost)))
			return false
		}
		if k == len(able)-1 || !all && !p.unsettled() {
			slices.Sort(p.Nodes)
			return true
		}
		p.Exempt(exemptAllHealed)
	}
	if len(lost) == 0 {
		p.giveUp(exemptNoQuorum, "the voters are no quorum of every running member's configuration")
		return false
	}
	p.giveUp(exemptDataLost, fmt.Sprintf("no quorum of %v has its data: the disk of %s was erased or is damaged",
		p.Watch.Members.Configuration, failure.List(lost)))
	return false
}

// suffices reports whether the nodes are a quorum of the committed configuration, and of that of each running member.
func (q *Quorum) suffices() bool {
	w := q.Watch
	return q.quorum(w.Members.Configuration) && !slices.ContainsFunc(w.Nodes(), func(n *observe.Node) bool {
		c := n.Configuration()
		return c != nil && w.Members.Find(n.ID) != nil && c.Known() && !q.quorum(c)
	})
}

// heal makes the chosen nodes and the links between them healthy, and nothing else.
func (p *Check) heal() { p.Play.World.Faults().As(fault.Baseline, p.restore) }

func (p *Check) restore() {
	w := p.Play.World
	p.Play.ForgetChanges() // a membership change in progress is for the quorum to finish
	p.healed, p.outsiders, p.hindrance = true, nil, ""
	if p.TightSettings() != "" {
		p.hindrance = exemptTimeouts
	}
	p.isolate()
	for _, id := range p.Nodes {
		drift, timeouts := p.Play.Drift(id), p.Play.Timeouts(id)
		disk, timers := p.Play.Disk(id), p.Play.Timers(id)
		p.Play.Healed(id)
		if now := p.Play.Disk(id); now != disk {
			w.SetDisk(id, now)
		}
		if timers != (sim.Timers{}) {
			w.SetTimers(id, sim.Timers{})
		}
		w.Restart(id)
		w.Resume(id) // first, because it applies the settings that changed during the pause
		if drift != 0 {
			w.SetClock(id, sim.Clock{})
		}
		w.Wake(id)
		if now := p.Play.Timeouts(id); now != timeouts {
			w.SetTimeouts(id, now)
		}
		for _, other := range p.Nodes {
			if other == id {
				continue
			}
			link := p.healLink(id, other)
			if w.Link(id, other) != link {
				w.SetLink(id, other, link)
			}
		}
	}
	link := p.healLink(raftdef.None, raftdef.None)
	if p.Play.Link(raftdef.None, raftdef.None) != link {
		w.SetClientLink(link)
	}
	p.Watch.LinksChanged()
	p.Watch.UpdateRoles()
}

// healLink returns the settings of a healed link, and records if it loses fewer messages than the scenario's network.
func (p *Check) healLink(from, to raftdef.NodeID) sim.Link {
	if lossy(timeline.ConfiguredLink(p.Play, from, to)) {
		p.Exempt(exemptLinks)
	}
	return timeline.HealedLink(p.Play, from, to)
}

// isolate connects the chosen nodes, and keeps their messages from the others, so that those cannot help.
func (p *Check) isolate() {
	w := p.Play.World
	p.reconnect()
	type link struct{ from, to raftdef.NodeID }
	var severed, added []link
	for _, a := range p.Watch.Nodes() {
		for _, b := range p.Watch.Nodes() {
			switch from, to := a.ID, b.ID; {
			case from == to || p.in[from] && p.in[to]:
			case !w.Connected(from, to):
				severed = append(severed, link{from, to})
			case p.in[from]:
				added = append(added, link{from, to})
			case p.in[to] && !p.tolerates(from):
				added = append(added, link{from, to})
				if a.Up {
					p.Exempt(exemptMuted)
				}
			}
		}
	}
	w.Heal()
	if len(severed)+len(added) == 0 {
		return
	}
	w.Faults().Apply(w.Faults().Open(&fault.Fault{Origin: fault.Liveness, Kind: "cut"}), func() {
		for _, l := range severed {
			w.Cut(l.from, l.to)
		}
		for _, l := range added {
			p.cuts = append(p.cuts, w.Cut(l.from, l.to))
		}
	})
}

// reconnect undoes the cuts that isolate added.
func (p *Check) reconnect() {
	for _, id := range p.cuts {
		p.Play.World.Undo(id)
	}
	p.cuts = nil
}

// tolerates reports whether a quorum has to tolerate the messages of an outside node that hears nothing from it. Such
// a node deposes every leader unless it keeps time and has PreVote and CheckQuorum (Raft dissertation §4.2.3, §9.6).
func (env *Env) tolerates(id raftdef.NodeID) bool {
	c := &env.Scenario.Cluster
	drift := env.Play.Drift(id)
	latest := env.Play.Timeouts(id).ElectionMax + env.Play.Timers(id).Late.Max
	return env.preVote() && env.Scenario.Everywhere(script.HasCheckQuorum) && env.Subject.Has(subject.CheckQuorum) &&
		max(drift, -drift) <= maxDrift && latest <= 2*c.ElectionTimeout.Max
}

// preVote reports whether all nodes use PreVote.
func (env *Env) preVote() bool {
	return env.Scenario.Everywhere(script.HasPreVote) && env.Subject.Has(subject.PreVote)
}

// restartAborted kills and restarts the nodes that have tried to stop after a disk error, but whose process lives on.
// It reports whether there were any.
func (p *Check) restartAborted() (restarted bool) {
	w := p.Play.World
	for _, id := range p.Nodes {
		if node, ok := w.Process(id).(operator.Aborter); !ok || !node.AbortedAfterDiskError() {
			continue
		}
		p.Watch.Note("liveness: %v panicked after a disk error without exiting, so it is restarted", id)
		w.Faults().Apply(w.Faults().Open(&fault.Fault{Origin: fault.Liveness, Kind: "crash"}), func() {
			timeline.CrashWith(p.Play, id, sim.FateKept)
		})
		w.Restart(id)
		p.Exempt(exemptAborted)
		restarted = true
	}
	return restarted
}

// HealForTest is [Check.HealVoters] for a test that has to bring about elections.
func (p *Check) HealForTest() bool {
	gap := p.TestObstacle()
	if gap.Reason == "" {
		return p.HealVoters()
	}
	p.giveUp(exemptTimeouts, gap.Reason)
	p.CannotCheck(gap, false)
	return false
}

// TestObstacle names the timeouts that keep [Check.HealForTest] from healing any node. Without them, it has no reason.
func (p *Check) TestObstacle() capability.Gap {
	if p.easyLatency() > 0 {
		return capability.Gap{}
	}
	return capability.Gap{Reason: p.TightSettings(), Remedy: settingsRemedy}
}

// HealVoters heals all voters that have their data, and reports whether they are a quorum.
func (p *Check) HealVoters() bool {
	p.damaged = make([]bool, len(p.Watch.Nodes())+1)
	for _, n := range p.Watch.Nodes() {
		p.damaged[n.ID] = p.Play.World.Damaged(n.ID)
	}
	if !p.choose(true) {
		return false
	}
	for _, n := range p.Watch.Nodes() { // a test's learners, joiners and removed nodes stay connected
		if p.Play.AskedAbout(n.ID) && !p.in[n.ID] && n.Boot > 0 && !p.Watch.Members.Voter(n.ID) {
			p.Nodes, p.in[n.ID] = append(p.Nodes, n.ID), true
		}
		p.in[n.ID] = p.in[n.ID] || int(n.ID) > script.OriginalNames(p.Scenario) // so do the nodes that have yet to join
	}
	p.heal()
	return p.RunUntil(p.now())
}

// HurryOddNode gives a slow node its full speed after a missed deadline, and reports whether there was such a node.
func (env *Env) HurryOddNode() bool {
	ended := env.Play.EndTraits(shape.Slow)
	if ended {
		env.reported.Exempt(SlowNode)
	}
	return ended
}

// EndFaults heals every member for good.
func (p *Check) EndFaults() bool { return p.endFaults("workload", nil) }

// endFaults heals the members and some further nodes, for the named check. It returns false if the run is over.
func (p *Check) endFaults(check string, further []raftdef.NodeID) bool {
	p.Freeze()
	p.Nodes, p.in = nil, make([]bool, len(p.Watch.Nodes())+1)
	for _, n := range p.Watch.Nodes() {
		if p.Watch.Members.Find(n.ID) != nil || slices.Contains(further, n.ID) {
			p.Nodes, p.in[n.ID] = append(p.Nodes, n.ID), true
		}
	}
	p.Watch.Note("%s: all faults end", check)
	exemptions := slices.Clone(p.Exemptions) // no check is weakened
	p.heal()
	p.Exemptions = exemptions
	p.Play.FaultFreeLinks()
	return p.RunUntil(p.now())
}
