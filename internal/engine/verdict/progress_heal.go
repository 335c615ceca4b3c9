package verdict

import (
	"fmt"
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/failure"
	"raftsim/internal/fault"
	"raftsim/internal/model/operator"
	"raftsim/internal/model/script"
	"raftsim/raft/raftdef"
	"raftsim/scenarios/subject"
	"raftsim/sim"
)

// checkHealed heals a random quorum, or all voters, and applies the rule to them. It returns false if the run is over.
func (p *progress) checkHealed(all bool, limit time.Duration) bool {
	r := p.r
	r.freezeMeasurements()
	p.damaged = make([]bool, len(r.watch.Nodes())+1)
	for booted := false; !booted; {
		if !p.choose(all) {
			return true
		}
		r.watch.Note("liveness: only %s are healed, and any other nodes are isolated", failure.List(p.nodes))
		if p.heal(); !r.playUntil(r.Now()) {
			return false
		}
		// A node that does not boot from a healthy disk has lost its data, so another one has to take its place. A server
		// may take any time to notice a damaged file.
		booted = true
		for _, id := range p.nodes {
			if r.play.World.GaveUp(id) != nil || r.play.World.Damaged(id) {
				p.damaged[id], booted = true, false
			}
		}
	}
	if ok := p.checkService(limit); !ok || p.lack != "" {
		return ok
	}
	r.watch.Note("liveness: %s recovered within %v", failure.List(p.nodes), r.Now()-p.begun)
	var members []*observe.Node
	for _, id := range p.nodes {
		if leader := p.leader(); leader != nil && !left(id, leader) {
			members = append(members, r.watch.Node(id))
		}
	}
	if p.write.impossible && p.needsWrite() {
		r.sameAtEqualIndexes(members)
	} else {
		r.sameReplicas(members)
	}
	return r.watch.Finding() == nil
}

// choose picks the voters to heal, and reports whether they are a quorum.
func (p *progress) choose(all bool) bool {
	r := p.r
	var able, lost []raftdef.NodeID
	for _, n := range r.watch.Nodes() {
		switch v := r.watch.Members.Find(n.ID); {
		case v == nil || !r.watch.Members.Voter(n.ID):
		case n.Keeps(*v) && !p.damaged[n.ID]:
			able = append(able, n.ID)
		default:
			lost = append(lost, n.ID)
		}
	}
	if !all {
		able = p.wellLinked(able)
	}
	p.nodes, p.in = nil, make([]bool, len(r.watch.Nodes())+1)
	for k := range able {
		// The draw 0 takes them in order.
		j := k + int(r.play.World.Draw("core that is healed", uint64(len(able)-k)))
		able[k], able[j] = able[j], able[k]
		p.nodes, p.in[able[k]] = append(p.nodes, able[k]), true
		if !p.suffices() {
			continue
		}
		if k == len(able)-1 && p.unsettled() && slices.ContainsFunc(lost, r.play.World.Damaged) {
			p.giveUp(exemptDataLost, fmt.Sprintf("a server with an empty log may need every other node, "+
				"and the disk of %s is damaged", failure.List(lost)))
			return false
		}
		if k == len(able)-1 || !all && !p.unsettled() {
			slices.Sort(p.nodes)
			return true
		}
		p.exempt(exemptAllHealed)
	}
	if len(lost) == 0 {
		p.giveUp(exemptNoQuorum, "the voters are no quorum of every running member's configuration")
		return false
	}
	p.giveUp(exemptDataLost, fmt.Sprintf("no quorum of %v has its data: the disk of %s was erased or is damaged",
		r.watch.Members.Configuration, failure.List(lost)))
	return false
}

// suffices reports whether the nodes are a quorum of the committed configuration, and of that of each running member.
func (p *progress) suffices() bool {
	w := p.r.watch
	return p.quorum(w.Members.Configuration) && !slices.ContainsFunc(w.Nodes(), func(n *observe.Node) bool {
		c := n.Configuration()
		return c != nil && w.Members.Find(n.ID) != nil && c.Known() && !p.quorum(c)
	})
}

// heal makes the chosen nodes and the links between them healthy, and nothing else.
func (p *progress) heal() { p.r.play.World.Faults().As(fault.Baseline, p.restore) }

func (p *progress) restore() {
	r, w := p.r, p.r.play.World
	r.play.ForgetChanges() // a membership change in progress is for the quorum to finish
	p.healed, p.outsiders, p.hindrance = true, nil, ""
	if p.tightSettings() != "" {
		p.hindrance = exemptTimeouts
	}
	p.isolate()
	for _, id := range p.nodes {
		drift, timeouts := r.play.Drift(id), r.play.Timeouts(id)
		disk, timers := r.play.Disk(id), r.play.Timers(id)
		r.play.Healed(id)
		if now := r.play.Disk(id); now != disk {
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
		if now := r.play.Timeouts(id); now != timeouts {
			w.SetTimeouts(id, now)
		}
		for _, other := range p.nodes {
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
	if r.play.Link(raftdef.None, raftdef.None) != link {
		w.SetClientLink(link)
	}
	r.watch.LinksChanged()
	r.watch.UpdateRoles()
}

// healLink returns the settings of a healed link, and records if it loses fewer messages than the scenario's network.
func (p *progress) healLink(from, to raftdef.NodeID) sim.Link {
	if lossy(timeline.ConfiguredLink(p.r.play, from, to)) {
		p.exempt(exemptLinks)
	}
	return timeline.HealedLink(p.r.play, from, to)
}

// isolate connects the chosen nodes, and keeps their messages from the others, so that those cannot help.
func (p *progress) isolate() {
	r, w := p.r, p.r.play.World
	p.reconnect()
	type link struct{ from, to raftdef.NodeID }
	var severed, added []link
	for _, a := range r.watch.Nodes() {
		for _, b := range r.watch.Nodes() {
			switch from, to := a.ID, b.ID; {
			case from == to || p.in[from] && p.in[to]:
			case !w.Connected(from, to):
				severed = append(severed, link{from, to})
			case p.in[from]:
				added = append(added, link{from, to})
			case p.in[to] && !p.tolerates(from):
				added = append(added, link{from, to})
				if a.Up {
					p.exempt(exemptMuted)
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
func (p *progress) reconnect() {
	for _, id := range p.cuts {
		p.r.play.World.Undo(id)
	}
	p.cuts = nil
}

// tolerates reports whether a quorum has to tolerate the messages of an outside node that hears nothing from it. Such
// a node deposes every leader unless it keeps time and has PreVote and CheckQuorum (Raft dissertation §4.2.3, §9.6).
func (p *progress) tolerates(id raftdef.NodeID) bool {
	r, c := p.r, &p.r.scenario.Cluster
	drift := r.play.Drift(id)
	latest := r.play.Timeouts(id).ElectionMax + r.play.Timers(id).Late.Max
	return p.preVote() && r.scenario.Everywhere(script.HasCheckQuorum) && r.opts.Subject.Has(subject.CheckQuorum) &&
		max(drift, -drift) <= maxDrift && latest <= 2*c.ElectionTimeout.Max
}

// preVote reports whether all nodes use PreVote.
func (p *progress) preVote() bool {
	return p.r.scenario.Everywhere(script.HasPreVote) && p.r.opts.Subject.Has(subject.PreVote)
}

// restartAborted kills and restarts the nodes that have tried to stop after a disk error, but whose process lives on.
// It reports whether there were any.
func (p *progress) restartAborted() (restarted bool) {
	r, w := p.r, p.r.play.World
	for _, id := range p.nodes {
		if node, ok := w.Process(id).(operator.Aborter); !ok || !node.AbortedAfterDiskError() {
			continue
		}
		r.watch.Note("liveness: %v panicked after a disk error without exiting, so it is restarted", id)
		w.Faults().Apply(w.Faults().Open(&fault.Fault{Origin: fault.Liveness, Kind: "crash"}), func() {
			timeline.CrashWith(r.play, id, sim.FateKept)
		})
		w.Restart(id)
		p.exempt(exemptAborted)
		restarted = true
	}
	return restarted
}
