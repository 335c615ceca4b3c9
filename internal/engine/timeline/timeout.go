package timeline

import (
	"raftsim/internal/engine/observe"
	"raftsim/internal/model/inspect"
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
	"raftsim/sim"
)

// fireTimeouts fires the election timers of an entry's nodes, and counts those that can start an election.
func (t *timeline) fireTimeouts(e *entry) {
	p := t.p
	for _, id := range e.nodes {
		n := p.Watch.Node(id)
		futile := p.lacksElectionTimer(n)
		observeEffect := func(fire func()) {
			if ignored := p.fireAndCompare(n, fire); ignored && futile == "" {
				e.fault.Effects--
				e.fault.Refused, e.fault.Futile = true, ignoredTimeout(n) // a fix may be to ignore it
			}
		}
		if !sim.ForceTimer(p.World, id, nodeenv.TimerElection, observeEffect) {
			continue
		}
		p.Watch.TimerFired(id)
		p.setUnforced(nil) // a forced timeout can spoil the election in progress
		if futile == "" {
			e.fault.Effects++
		} else {
			e.fault.Futile = futile
		}
	}
}

// lacksElectionTimer returns the reason why a node is known to have no election timer, or "".
func (p *Play) lacksElectionTimer(n *observe.Node) string {
	switch own := n.Configuration(); {
	case p.Watch.Hidden():
	case n.Seen.Role == raftdef.Leader:
		return "a leader has no election timer"
	case !p.Watch.Members.Voter(n.ID) && (own == nil || !own.Voter(n.ID)):
		return "a node without a vote has no election timer"
	}
	return ""
}

// fireAndCompare fires a node's election timer, and reports whether the node has ignored it: it has kept its role and
// term, and sent nothing. That is evidence only for a core in this process, since a program may act in a later event.
func (p *Play) fireAndCompare(n *observe.Node, fire func()) (ignored bool) {
	process := p.World.Process(n.ID)
	_, stepped := process.(inspect.Batcher)
	actsAtOnce := stepped || inspect.CoreOf(process) != nil
	was, sent := n.Seen, p.World.Counters().Messages
	fire()
	unchanged := n.Seen.Role == was.Role && n.Seen.Term == was.Term
	return actsAtOnce && unchanged && p.World.Counters().Messages == sent
}

func ignoredTimeout(n *observe.Node) string {
	if n.Options.Lease > 0 {
		return "the node started no election; under a lease, it ignores timeouts after its boot or a leader's message"
	}
	return "the node started no election"
}
