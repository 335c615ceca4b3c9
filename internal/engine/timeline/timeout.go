package timeline

import (
	"raftsim/raft"
	"raftsim/raft/replica"
)

// fireTimeouts fires the election timers of an entry's nodes, and counts those that can start an election.
func (t *timeline) fireTimeouts(e *entry) {
	p := t.p
	for _, id := range e.nodes {
		if !p.World.FireTimer(id, replica.TimerElection) {
			continue
		}
		p.Watch.TimerFired(id)
		n := p.Watch.Node(id)
		own := n.Configuration()
		switch {
		case p.Watch.Hidden():
			e.effects++
		case n.Seen.Role == raft.Leader:
			e.futile = "a leader has no election timer"
		case !p.Watch.Members.Voter(id) && (own == nil || !own.Voter(id)):
			e.futile = "a node without a vote has no election timer"
		default:
			e.effects++
		}
	}
}
