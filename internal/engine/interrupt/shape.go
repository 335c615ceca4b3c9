package interrupt

import (
	"fmt"
	"time"

	"raftsim/internal/model/interruption"
	"raftsim/internal/model/shape"
	"raftsim/raft/raftdef"
)

// This file runs an activity with an odd node.

// cast gives the odd node the role from which the activity's preparation takes it to the scenario's.
func (x *sweepTrial) cast() bool {
	role := x.d.Play.Odd().Role
	if x.Activity == interruption.Repair { // its target is the former leader
		role = map[shape.Role]shape.Role{
			shape.Target: shape.Leader, shape.Leader: shape.Follower, shape.Follower: shape.Follower,
		}[role]
	}
	return x.d.Cast(role)
}

// steerSuccessor has a group without a leader elect one that leaves the odd node in its role.
func (x *sweepTrial) steerSuccessor(group []raftdef.NodeID) {
	odd := x.d.Play.Odd()
	if odd.Role != shape.Leader && odd.Role != shape.Follower {
		return
	}
	for _, id := range group {
		if (id == odd.Node) == (odd.Role == shape.Leader) {
			x.d.Elect(id, group)
			return
		}
	}
}

// checkRole keeps a trial from counting if the odd node does not have its role when the activity begins.
func (x *sweepTrial) checkRole() {
	odd, role := x.d.Play.Odd(), shape.Follower
	switch odd.Node {
	case x.leader:
		role = shape.Leader
	case x.target:
		role = shape.Target
	}
	if odd.Role != "" && role != odd.Role {
		x.missed(fmt.Sprintf("%v did not become the %s", odd.Node, odd.Role))
	}
}

// overOneWayLink reports whether the odd node has a link that keeps the activity from completing. That link is then the
// trial's fault, so the trial counts without the activity's end.
func (x *sweepTrial) overOneWayLink() bool { return x.d.Play.Odd().Traits.Has(shape.OneWay) }

// deposedByOddClock reports whether the odd node's timeouts may have ended the activity by an election.
func (x *sweepTrial) deposedByOddClock() bool {
	return x.d.Play.Odd().Traits.Has(shape.Timing) && (x.asked == nil || !x.keptLeader())
}

// endDisruption ends the disruptive traits before the probes require progress. A one-way link first lasts until the
// calls over it have timed out, while single writes move the logs and the snapshots apart.
func (x *sweepTrial) endDisruption(began time.Duration) {
	const writes = 6
	d := x.d
	if d.Play.ActiveTraits().Has(shape.OneWay) {
		for i := 0; i < writes && d.Leader() != raftdef.None; i++ {
			d.Finish(d.Heartbeats(1), d.Put(d.Leader()))
			d.Wait(d.Heartbeats(1))
		}
		d.Wait(max(began+longOutage-d.World().Now(), longOutage/3))
	}
	d.EndTraits(shape.Disruptive)
}
