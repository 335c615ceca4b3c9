package verdict

import (
	"raftsim/internal/failure"
	"raftsim/raft"
)

// classify returns the class of a stall, and the leader under which it has occurred or [raft.None]. A code does not
// determine either: a follower's conflict may be why there is no leader, and never-worked replaces any code.
func (p *progress) classify(s stall) (failure.StallClass, raft.NodeID) {
	switch s.kind {
	case stuckDown:
		return failure.StallNodeDown, raft.None
	case stuckNoCampaign:
		return failure.StallNoCampaign, raft.None
	case stuckNoWinner, stuckRemoved, stuckLearner, stuckUnknown, stuckStaleLeader:
		return failure.StallNoWinner, raft.None
	case stuckDeposed, stuckMixed:
		return failure.StallTermIgnored, s.fields.Peer
	case stuckUncommitted, stuckJoint:
		return failure.StallUncommitted, s.fields.Peer
	}
	switch leader := p.leader(); {
	case s.symptom == noLeader:
		return failure.StallUnstable, raft.None
	case s.fields.Node != raft.None:
		return failure.StallBehind, s.fields.Peer
	case p.onWire():
		return failure.StallUnserved, p.wireLeader()
	case leader != nil:
		return failure.StallUnserved, leader.ID
	}
	return failure.StallUnserved, raft.None
}
