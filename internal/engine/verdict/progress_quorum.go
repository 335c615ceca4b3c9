package verdict

import (
	"slices"
	"time"

	"raftsim/internal/engine/observe"
	"raftsim/internal/engine/timeline"
	"raftsim/internal/model/capability"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// This file applies the rule of progress if the running nodes as a whole do not meet its premise, but a quorum of them
// is free of faults.

// selectQuorum applies the rule to such a quorum, and reports whether there is one. It prefers a quorum whose
// elections nothing hinders. Without any, the running nodes stay selected.
func (p *progress) selectQuorum() bool {
	p.selectRunning()
	members, running := p.nodes, p.healthy()
	intact := slices.DeleteFunc(slices.Clone(running), p.faulty)
	var hindered []raftdef.NodeID
	for _, tight := range []bool{false, true} {
		var tried []raftdef.NodeID
		for _, first := range intact {
			if slices.Contains(tried, first) {
				continue
			}
			group := p.groupOf(first, intact, tight)
			tried = append(tried, group...)
			p.narrow(group, members, running)
			switch leader := p.r.watch.Leader(); {
			case p.lacksQuorum() != "":
			case p.hindrance == "":
				return true
			case slices.Contains(p.outsiders, leader) && p.disturbs(leader): // the group has no reason to replace it
			case len(group) > len(hindered):
				hindered = group
			}
		}
	}
	if hindered == nil {
		p.selectRunning()
		return false
	}
	p.narrow(hindered, members, running)
	return true
}

// groupOf returns a node and further candidates, all of which have healthy links to each other. If tight is set, that
// includes links which are too slow only by their settings.
func (p *progress) groupOf(first raftdef.NodeID, candidates []raftdef.NodeID, tight bool) []raftdef.NodeID {
	works := func(from, to raftdef.NodeID) bool {
		if narrower(p.r.play.World.Link(from, to), timeline.ConfiguredLink(p.r.play, from, to)) {
			return false // a lasting fault limits its bandwidth
		}
		e := p.linkObstacle(from, to)
		return e == "" || tight && e == exemptTimeouts && p.asConfigured(from, to)
	}
	group := []raftdef.NodeID{first}
	for _, id := range candidates {
		apart := func(other raftdef.NodeID) bool { return !works(id, other) || !works(other, id) }
		if id != first && !slices.ContainsFunc(group, apart) {
			group = append(group, id)
		}
	}
	return group
}

// narrow applies the rule to the members in a group of the running nodes.
func (p *progress) narrow(group, members, running []raftdef.NodeID) {
	clear(p.in)
	for _, id := range group {
		p.in[id] = true
	}
	p.nodes = slices.DeleteFunc(slices.Clone(members), func(id raftdef.NodeID) bool { return !p.in[id] })
	p.outsiders = slices.DeleteFunc(slices.Clone(running), func(id raftdef.NodeID) bool { return p.in[id] })
	switch {
	case slices.ContainsFunc(p.outsiders, p.disturbs):
		p.hindrance = exemptFault
	case p.obstacle() == exemptTimeouts:
		p.hindrance = exemptTimeouts
	default:
		p.hindrance = ""
	}
}

// disturbs reports whether an outside node may keep a correct quorum from having a leader of its own.
func (p *progress) disturbs(outsider raftdef.NodeID) bool {
	w := p.r.play.World
	delivers := func(from, to raftdef.NodeID) bool {
		link := w.Link(from, to)
		lost := link.Loss >= sim.Certain && (link.Some == sim.Some{} || link.Some.Loss >= sim.Certain)
		return w.Connected(from, to) && !w.Holding(from, to) && !lost
	}
	heard, hears := false, false
	for _, id := range p.healthy() {
		heard, hears = heard || delivers(outsider, id), hears || delivers(id, outsider)
	}
	return heard && (hears || !p.tolerates(outsider))
}

// checkQuorum completes the check that [progress.checkState] has left pending, with a new client if the scenario's
// clients ended in an outage. It returns false if the run is over.
func (p *progress) checkQuorum() bool {
	if !p.pending {
		return true
	}
	p.pending = false
	if !p.selectQuorum() { // a faulty node has become the leader in the meantime
		p.exempt(exemptFault)
		return true
	}
	if !p.held && !p.checkFromNow(0, false) {
		return false
	}
	if !p.held || p.symptom == "" {
		return true
	}
	if e := p.serviceObstacle(); e != "" {
		p.exempt(e)
		return true
	}
	return p.checkService(0)
}

// highestTerm returns the highest term so far. It leaves out the outsiders, which may campaign in vain.
func (p *progress) highestTerm() raftdef.Term {
	if len(p.outsiders) == 0 {
		return p.r.watch.Term
	}
	return p.ownTerm()
}

func (p *progress) ownTerm() (term raftdef.Term) {
	for _, id := range p.nodes {
		term = max(term, p.r.watch.Node(id).Seen.Term, p.wire(id).Term)
	}
	return term
}

// electionWatch tells whether elections have a part in a stall. Tight timeouts and disturbing outsiders can make
// elections fail or recur. They do not account for a stall under one leader, nor for nodes that never campaign.
type electionWatch struct {
	term   raftdef.Term
	leader *observe.Node
	// since is the latest time at which the term or the leader was in dispute, or was unknown.
	since time.Duration
}

func (e *electionWatch) look(p *progress) {
	w, term, leader := p.r.watch, p.ownTerm(), p.leader()
	undisputed := leader != nil
	if leader == nil {
		other := w.Leader()
		undisputed = (other == raftdef.None || !p.disturbs(other)) && p.stall().kind == stuckNoCampaign
	}
	if !undisputed || term != e.term || leader != e.leader {
		*e = electionWatch{term, leader, p.r.Now()}
	}
}

// settled reports whether the second half of the wait has had no election.
func (e *electionWatch) settled(p *progress) bool { return e.since <= p.begun+p.within/2 }

// hindered reports whether the hindrance may account for a stall.
func (p *progress) hindered(s stall, elections *electionWatch) bool {
	if p.hindrance == "" || s.kind == stuckDown {
		return false
	}
	delay := delayOf(p.slowestLink())
	// A request takes two round trips, and a program may give up on it earlier.
	impatient := !p.r.watch.Capabilities().Has(capability.Logs) && p.probe != nil && !p.probe.Done() &&
		4*delay > p.r.scenario.Cluster.ElectionTimeout.Max
	return !elections.settled(p) || p.exceedsDeadlines(delay) || impatient
}
