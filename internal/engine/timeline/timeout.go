package timeline

import (
	"raftsim/raft/nodeenv"
	"raftsim/raft/raftdef"
)

// fireTimeouts fires the election timers of an entry's nodes, and counts those that can start an election.
func (t *timeline) fireTimeouts(e *entry) {
	p := t.p
	for _, id := range e.nodes {
		if !p.World.FireTimer(id, nodeenv.TimerElection) {
			continue
		}
		p.Watch.TimerFired(id)
		p.setUnforced(nil) // a forced timeout can spoil the election in progress
		n := p.Watch.Node(id)
		own := n.Configuration()
		switch {
		case p.Watch.Hidden():
			e.fault.Effects++
		case n.Seen.Role == raftdef.Leader:
			e.fault.Futile = "a leader has no election timer"
		case !p.Watch.Members.Voter(id) && (own == nil || !own.Voter(id)):
			e.fault.Futile = "a node without a vote has no election timer"
		default:
			e.fault.Effects++
		}
	}
}
